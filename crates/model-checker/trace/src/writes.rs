//! Lists the writes of a counterexample, whether accepted or rejected, each with its client, its lease and its values.
//!
//! A *protected value* is data whose reads and writes are checked. The writer's *grant* is the period of holding the lock on
//! which the write relies, and it consists of one *lease* from each server that agreed. A *position* is the index of a step.

use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::property::CheckSet;

use super::narrate::refusal;
use super::{Grant, Trace, phrase, time};

/// A write that reached a protected value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Write {
    /// The tick at which the write arrives.
    pub tick: u64,
    /// The writer.
    pub client: String,
    /// The token of the writer's grant, if any.
    pub token: Option<u16>,
    /// The lease of the writer's grant, and whether that lease had ended.
    pub lease: String,
    /// The value the writer had read.
    pub read: String,
    /// The value written.
    pub wrote: String,
    /// The previous value.
    pub before: String,
    /// The reason why the write was rejected, which is empty if it is not known. It is `None` if the write was accepted.
    pub refused: Option<String>,
    /// The properties that the step of this write violates.
    pub violated: CheckSet,
}

impl Trace {
    /// The writes, in order of arrival.
    pub fn writes(&self) -> Vec<Write> {
        self.writes_at(0..self.steps.len())
    }

    /// The writes of these steps.
    pub fn writes_at(&self, positions: impl Iterator<Item = usize>) -> Vec<Write> {
        let of_step = |position: usize| {
            let mut seen = self.steps[position].seen.iter();
            seen.find_map(move |seen| self.write(position, seen))
        };
        positions.filter_map(of_step).collect()
    }

    /// The write that an observation of the step at `position` reports. Returns `None` for any other observation.
    fn write(&self, position: usize, seen: &Observation) -> Option<Write> {
        let (thread, data, refused) = match seen {
            Observation::Wrote { thread, data, .. } => (*thread, *data, None),
            Observation::WriteRefused(thread, data) => {
                let service = self.program().data[*data].service;
                let reason = refusal::reason(self, position, service);
                (*thread, *data, Some(reason.unwrap_or_default()))
            }
            _ => return None,
        };
        let step = &self.steps[position];
        let client = self.client_of(thread);
        let wrote = match refused {
            None => step.after.values[usize::from(data)].clone(),
            Some(_) => self.written(position, thread, data),
        };
        let grant = self.grant_behind(thread, position);
        let lease = grant.and_then(|it| self.lease_at(it, position));
        Some(Write {
            tick: step.tick,
            client: phrase::name(self.program(), client),
            token: grant.and_then(|it| it.token),
            lease: lease.unwrap_or_else(|| "none".to_string()),
            read: self
                .memory_before(position, thread, data)
                .map_or("nothing".to_string(), |value| self.show(value)),
            wrote: self.show(&wrote),
            before: self.show(self.value_before(position, data)),
            refused,
            violated: step.violated,
        })
    }

    /// Describes the writer's lease at this step, as in "`[0, 10)`, ended at 10". Of the grant's leases, it takes the lease that
    /// was promised for the longest.
    fn lease_at(&self, grant: &Grant, position: usize) -> Option<String> {
        let leases = self.leases_of(grant);
        let lease = leases.iter().max_by_key(|lease| lease.promised)?;
        let program = self.program();
        let interval = time::interval(program, lease.start, lease.promised);
        let end = lease.end.filter(|end| *end <= self.steps[position].tick);
        Some(match end {
            Some(end) => format!("{interval}, ended at {}", time::short(program, end)),
            None => format!("{interval}, still valid"),
        })
    }
}
