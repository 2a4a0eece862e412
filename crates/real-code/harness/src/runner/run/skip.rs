//! Lets a driver put a [`Segment`] of another run in place of a process.

use super::{Driver, Run};
use crate::fault::{Fault, Trigger};
use crate::runner::record::Mark;
use crate::runner::segment::Segment;

impl<D: Driver> Run<'_, D> {
    /// Whether the requests of this instant are delivered as soon as they are sent.
    pub(crate) fn has_usual_order(&self) -> bool {
        let mut traffic = self.traffic.iter();
        self.yielded.is_empty() && !traffic.any(|it| it.has_spun || it.must_wait(D::BURST))
    }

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

    /// Records a process with so many numbered `requests`, as if it had run. Returns false, and does nothing, if a fault
    /// would begin or end at one of those requests.
    pub(crate) fn append_process(
        &mut self,
        worker: usize,
        process: &Segment,
        requests: u32,
    ) -> bool {
        let (mark, count) = (self.mark(), process.exchanges.len());
        let numbers = mark.requests[worker] + 1..=mark.requests[worker] + requests;
        let is_applied = |fault: &Fault| self.record.applied.iter().any(|it| it.fault == *fault);
        // What a restart of a server loses can depend on requests that have left the data unchanged.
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
