//! Saves time by copying the recorded steps of a process from another run, instead of running that process again.
//!
//! A [`Segment`] is such a part of a run's record, and a `Mark` is a position in a record. The *driver* is the code that starts the
//! processes of a run, and it decides when to use a segment. The requests of each worker are numbered, and a *schedule* places its
//! faults at these numbers. An *instant* is all that happens at one value of the virtual clock.

use super::{Driver, Run};
use crate::fault::{Fault, Trigger};
use crate::runner::record::Mark;
use crate::runner::segment::Segment;

impl<D: Driver> Run<'_, D> {
    /// Whether the requests of this instant are delivered as soon as they are sent. That is not so if a worker lets the others go
    /// first, or if a worker's requests are held back because it sends too many without sleeping.
    pub(crate) fn has_usual_order(&self) -> bool {
        let mut traffic = self.traffic.iter();
        self.yielded.is_empty() && !traffic.any(|it| it.has_spun || it.must_wait(D::BURST))
    }

    /// The current position in the record of this run.
    pub(crate) fn mark(&self) -> Mark {
        let record = &self.record;
        Mark {
            steps: record.steps.len(),
            exchanges: record.exchanges.len(),
            exits: record.exits.len(),
            errors: record.errors.len(),
            facts: record.facts.len(),
            requests: self.traffic.map(|it| it.requests),
        }
    }

    /// Adds a process to the record as if it had run. `requests` says how many of its requests have a number. Returns false, and
    /// does nothing, if a fault would begin or end at one of its requests.
    pub(crate) fn append_process(
        &mut self,
        worker: usize,
        process: &Segment,
        requests: u32,
    ) -> bool {
        let (mark, count) = (self.mark(), process.exchanges.len());
        let numbers = mark.requests[worker] + 1..=mark.requests[worker] + requests;
        let is_applied = |fault: &Fault| self.record.applied.iter().any(|it| it.fault == *fault);
        // A fault of a server that is still to come also rules out the copy, because what a restart loses can depend on requests
        // that have left the data unchanged.
        let is_affected = |it: &Fault| {
            it.worker == worker && numbers.contains(&it.request)
                || it.kind.strikes_server() && !is_applied(it)
        };
        if self.schedule.faults.iter().any(is_affected) || self.faults.ends_within(worker, count) {
            return false;
        }
        process.append(&mut self.record, process.start, mark);
        self.traffic[worker].requests += requests;
        for _ in 0..count {
            self.faults
                .count_request(Trigger::Request, worker, None, &mut self.record);
        }
        true
    }
}
