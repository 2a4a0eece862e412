//! Finds the violations of one run, and says who could have prevented each.

mod blame;
mod progress;
mod safety;
#[cfg(test)]
mod tests;

use super::record::{Applied, Moment, Record};
use crate::error::Result;
use crate::findings::Traits;
use crate::options::Options;
use crate::property::{Cause, Property};
use crate::schedule::{Kind, Schedule};

#[derive(Clone, Debug)]
pub(super) struct Violation {
    pub(super) property: Property,
    pub(super) cause: Cause,
    pub(super) message: String,
    /// The number of steps up to it.
    pub(super) steps: usize,
}

impl Violation {
    fn new(property: impl Into<Property>, cause: Cause, message: String, at: Moment) -> Violation {
        Violation {
            property: property.into(),
            cause,
            message,
            steps: at.step,
        }
    }
}

pub(super) struct Judge<'a> {
    pub(super) options: &'a Options,
    pub(super) traits: &'a Traits,
    pub(super) schedule: &'a Schedule,
    pub(super) record: &'a Record,
}

impl Judge<'_> {
    /// The first violation of each property for each cause, so that one with an excuse hides no later one.
    pub(super) fn violations(&self) -> Result<Vec<Violation>> {
        let mut found = self.safety_violations()?;
        if !self.record.is_cut_short {
            found.extend(self.progress_violations());
        }
        found.retain(|it| self.traits.obstacle(it.property).is_none());
        found.sort_by_key(|it| (it.property, it.cause, it.steps));
        found.dedup_by_key(|it| (it.property, it.cause));
        Ok(found)
    }

    fn workers(&self) -> impl Iterator<Item = usize> + use<> {
        0..self.schedule.workload.0.len()
    }

    fn sees_grants(&self) -> bool {
        self.traits.lock_key.is_some()
    }

    /// The faults of a worker, and those of the servers.
    fn faults_of(&self, worker: usize) -> impl Iterator<Item = &Applied> {
        let faults = self
            .record
            .applied
            .iter()
            .filter(|it| it.fault.kind != Kind::Yield);
        faults.filter(move |it| it.fault.worker == worker || it.fault.kind.strikes_server())
    }
}
