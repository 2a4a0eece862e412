//! Finds the violations of one run, and says who could have prevented each.
//!
//! The audit's checker judges the history. Only what needs the end of the run, or has no event, is judged here.

use fencepost_audit::{History, Op, Property as Audited, Verdict};

use super::record::Record;
use crate::error::{Error, Result};
use crate::findings::Traits;
use crate::options::Options;
use crate::property::{Cause, Property};
use crate::schedule::{Kind, Schedule, Work, worker_name};

#[derive(Clone, Debug)]
pub(super) struct Violation {
    pub(super) property: Property,
    pub(super) cause: Cause,
    pub(super) message: String,
    /// The number of steps up to it.
    pub(super) steps: usize,
}

pub(super) struct Judge<'a> {
    pub(super) options: &'a Options,
    pub(super) traits: &'a Traits,
    pub(super) schedule: &'a Schedule,
    pub(super) record: &'a Record,
}

impl Judge<'_> {
    /// The first violation of each property.
    pub(super) fn violations(&self) -> Result<Vec<Violation>> {
        // An audit knows only exclusive locks. So it sees one reader at a time, which must exclude the writers.
        let readers: Vec<_> = self
            .workers()
            .filter(|it| self.record.workers[*it].is_shared)
            .collect();
        let mut found = Vec::new();
        for kept in 0..readers.len().max(1) {
            let hidden = readers.iter().enumerate().filter(|it| it.0 != kept);
            found.extend(self.audit(&hidden.map(|it| worker_name(*it.1)).collect::<Vec<_>>())?);
        }
        if let Some((message, steps)) = self.record.foreign_renewal.clone() {
            found.push((
                Property::Audited(Audited::RegrantWhileHolding),
                message,
                steps,
            ));
        }
        if !self.record.is_cut_short {
            found.extend(
                [
                    self.belief_without_end(),
                    self.stuck_lock(),
                    self.work_done(),
                ]
                .into_iter()
                .flatten(),
            );
        }
        found.retain(|it| self.traits.obstacle(it.0).is_none());
        found.sort_by_key(|it| (it.0, it.2));
        found.dedup_by_key(|it| it.0);
        let violation = |(property, message, steps): &(Property, String, usize)| Violation {
            property: *property,
            cause: self.cause(*property, *steps, &found),
            message: message.clone(),
            steps: *steps,
        };
        Ok(found.iter().map(violation).collect())
    }

    fn workers(&self) -> impl Iterator<Item = usize> + use<> {
        0..self.schedule.workload.0.len()
    }

    fn audit(&self, hidden: &[&str]) -> Result<Vec<(Property, String, usize)>> {
        let events = self
            .record
            .events
            .iter()
            .cloned()
            .zip(&self.record.event_steps);
        let (events, steps): (Vec<_>, Vec<usize>) = events
            .filter(|(it, _)| it.op == Op::Write || !hidden.contains(&&*it.client))
            .unzip();
        let options = fencepost_audit::Options {
            explicit_holds: true,
            examples: 1,
            ..Default::default()
        };
        let report = History::of(&events).and_then(|it| fencepost_audit::check(&it, &options));
        let results = report.map_err(Error::new)?.properties.into_iter();
        let violations = results
            .filter(|it| it.verdict == Verdict::Violated)
            .filter_map(|result| {
                let finding = result.findings.into_iter().next()?;
                Some((
                    Property::Audited(result.property),
                    finding.message,
                    steps[finding.culprit],
                ))
            });
        Ok(violations.collect())
    }

    fn has_fault(&self, worker: usize, is_wanted: impl Fn(Kind) -> bool) -> bool {
        self.schedule
            .faults
            .iter()
            .any(|it| it.worker == worker && is_wanted(it.kind))
    }

    fn belief_without_end(&self) -> Option<(Property, String, usize)> {
        self.workers().find_map(|worker| {
            let conduct = &self.record.workers[worker];
            let lapse = self.record.now - conduct.lapsed_since.filter(|_| conduct.holds)?;
            let leases =
                Some(lapse / self.options.lease).filter(|it| *it >= self.options.horizon / 2)?;
            let message = format!(
                "{} still acts as holder {leases} leases after it lost the lock",
                worker_name(worker)
            );
            Some((Property::BeliefWithoutEnd, message, self.record.steps.len()))
        })
    }

    fn stuck_lock(&self) -> Option<(Property, String, usize)> {
        let workers = &self.record.workers;
        if workers.iter().any(|it| it.holds) {
            return None;
        }
        let waiter = self.workers().find(|&worker| {
            let conduct = &workers[worker];
            let is_waiting = conduct.status.is_none() && !conduct.has_held && !conduct.has_dropped;
            is_waiting && !self.has_fault(worker, |it| it == Kind::Isolate)
        })?;
        let (name, horizon) = (worker_name(waiter), self.options.horizon);
        let message =
            format!("{name} still waits after {horizon} leases without a fault, and nobody holds");
        Some((Property::StuckLock, message, self.record.steps.len()))
    }

    /// A worker that no fault has touched, and whose work fits in a lease, must get its write done once it holds.
    fn work_done(&self) -> Option<(Property, String, usize)> {
        let worker = self.workers().find(|&worker| {
            let conduct = &self.record.workers[worker];
            let is_spared =
                !self.has_fault(worker, |_| true) && !self.schedule.has(Kind::is_restart);
            let should_write = self.traits.writers.contains(&worker)
                && self.schedule.workload.0[worker] == Work::Short;
            is_spared && should_write && conduct.has_held && !conduct.holds && !conduct.has_written
        })?;
        let message = format!(
            "{} holds and suffers no fault, but no write of it is accepted",
            worker_name(worker)
        );
        Some((
            Property::WorkDone,
            message,
            self.record.workers[worker].drop_step,
        ))
    }

    fn cause(
        &self,
        property: Property,
        steps: usize,
        found: &[(Property, String, usize)],
    ) -> Cause {
        use Audited::{
            ForeignRelease, GrantOverlap, HoldAfterExpiry, RegrantWhileHolding, TokenOrder,
        };
        let has_forgotten = self.schedule.has(|it| it == Kind::RestartEmpty);
        let is_inevitable = match property {
            Property::Audited(GrantOverlap | TokenOrder) => {
                has_forgotten && self.options.nodes == 1
            }
            Property::Audited(ForeignRelease | RegrantWhileHolding)
            | Property::StuckLock
            | Property::WorkDone => false,
            // The library can check the time after the reply, but the worker can pause just after that check.
            Property::Audited(HoldAfterExpiry) => self.schedule.has(Kind::is_pause),
            Property::BeliefWithoutEnd => !self.traits.renews,
            Property::Audited(_) => {
                // An update is bound to be lost once both writers have read.
                let decided = match property {
                    Property::Audited(Audited::LostUpdate) => {
                        self.last_read(steps).unwrap_or(steps)
                    }
                    _ => steps,
                };
                let breaks_lock = |it: &(Property, String, usize)| {
                    matches!(
                        it.0,
                        Property::Audited(ForeignRelease | RegrantWhileHolding)
                    ) && it.2 <= decided
                };
                // A library that stops its holder in time cannot recall a write that is in flight.
                let is_late_write = self.has_delayed_data()
                    && property != Property::Audited(Audited::BeliefOverlap);
                !found.iter().any(breaks_lock)
                    && (has_forgotten && self.options.nodes == 1
                        || is_late_write
                        || self.has_lapsed_unnoticed(steps))
            }
        };
        if is_inevitable {
            Cause::Lease
        } else {
            Cause::Library
        }
    }

    /// The step of the last read by a worker that has written within these steps.
    fn last_read(&self, steps: usize) -> Option<usize> {
        let has_written = |worker: usize| {
            let mut events = self.record.events.iter().zip(&self.record.event_steps);
            events.any(|(it, step)| {
                it.op == Op::Write && it.client == worker_name(worker) && *step <= steps
            })
        };
        let mut reads = self.record.reads.iter();
        reads
            .rfind(|it| it.1 <= steps && has_written(it.0))
            .map(|it| it.1)
    }

    /// Whether a request to the store was delayed.
    fn has_delayed_data(&self) -> bool {
        self.record.applied.iter().any(|it| it.is_data) && self.schedule.has(|it| it == Kind::Delay)
    }

    /// Whether a lease had ended under a worker that its library could not stop.
    fn has_lapsed_unnoticed(&self, steps: usize) -> bool {
        let outlasts_lease = self.schedule.workload.0.iter().any(|it| *it != Work::Short);
        let may_lapse = !self.schedule.faults.is_empty() || outlasts_lease;
        if !may_lapse || self.traits.lock_key.is_none() {
            return may_lapse;
        }
        // A library that renews is running, and can warn its holder in time, unless the holder or its write is held up.
        let is_held_up = self.schedule.has(Kind::is_pause) || self.has_delayed_data();
        self.record.first_lapse.is_some_and(|it| it <= steps) && (is_held_up || !self.traits.renews)
    }
}
