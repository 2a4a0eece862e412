//! Records the writes to the data, the workers' connections, and who has given up.

use super::{LINGER, Rounds};
use crate::error::{Error, Result};
use crate::fault::Trigger;
use crate::fault_kind::Kind;
use crate::runner::proxy::Request;
use crate::runner::run::Run;
use crate::server::codec::Reply;
use crate::server::node::STORE;

/// A lingering worker's background threads can have this many waits end before its own.
const MOST_LATE_TIMERS: usize = 50;

impl Run<'_, Rounds<'_>> {
    /// Any request to the store may have read the data or moved a fence, so a fault can end after each.
    pub(super) fn observe_store_request(
        &mut self,
        worker: usize,
        node: usize,
        request: &Request,
        reply: &Reply,
    ) -> Result<()> {
        self.driver.store_user = worker;
        self.driver.store_holds[worker] = request.hold;
        let known_ends = self.record.triggers.len();
        if !self.observe_writes()? && request.reads_data() && !reply.is_error {
            self.trigger(Trigger::Read, worker);
        }
        // If one server has both the lock and the data, a holder can reach the data through either port.
        let uses_store = node == STORE || self.record.is_holding(worker);
        if uses_store && request.number.is_some() && !reply.asks_to_resend {
            // The search must not try the same end under two names.
            let is_new_end = self.record.triggers.len() == known_ends;
            let last = self.schedule.faults.last().filter(|_| is_new_end);
            self.faults
                .count_request(Trigger::Store, worker, last, &mut self.record);
        }
        Ok(())
    }

    /// Takes in the changes to the data, and returns whether there were any.
    pub(super) fn observe_writes(&mut self) -> Result<bool> {
        let (store, mut has_changed) = (&mut self.lane.nodes[STORE], false);
        for (value, session) in store.service.data(&store.keys)? {
            let driver = &mut self.driver;
            let writer = session.and_then(|it| driver.ledger.sessions.get(&it).copied());
            let worker = writer.unwrap_or(driver.store_user);
            let (ledger, hold) = (&mut driver.ledger, driver.store_holds[worker]);
            if ledger.observe_data(value, worker, hold, &mut self.record) {
                has_changed = true;
                self.trigger(Trigger::Write, worker);
            }
        }
        Ok(has_changed)
    }

    pub(super) fn trigger(&mut self, trigger: Trigger, worker: usize) {
        let last = self.schedule.faults.last();
        self.faults.trigger(trigger, worker, last, &mut self.record);
    }

    /// Records how many connections each worker has at the end of an instant.
    pub(super) fn count_connections(&mut self) {
        let now = self.record.moment();
        for &worker in &self.workers {
            let open = self.lock_server_connections(worker).count();
            let counts = &mut self.record.workers[worker].connections;
            if counts.last().map_or(0, |it| it.1) != open {
                counts.push((now, open));
            }
        }
    }

    /// An event loop shows only its next timer, so a worker that has given up and lingers can look like one that waits.
    /// But it exits once its clock skips ahead.
    pub(super) fn find_lingering_workers(&mut self) -> Result<()> {
        let later = self.record.now + LINGER + 1;
        for &worker in &self.workers {
            // Nothing depends on whether an isolated worker waits.
            if self.record.fault_count(worker, Kind::Isolate) > 0
                || !self.driver.setup.lingers
                || !self.record.is_waiting(worker, self.driver.setup.rounds)
            {
                continue;
            }
            let process = &mut self.lane.workers[worker];
            process.clock.set(later)?;
            for _ in 0..MOST_LATE_TIMERS {
                if process.clock.expire_if_due(process.next_timer, later)? {
                    // A timer that makes up for every missed tick, as Netty's does, can exceed the limits of a step.
                    match process.settle() {
                        Err(Error::Failed(_)) => break,
                        other => other?,
                    }
                }
            }
            self.record.workers[worker].has_given_up =
                process.status.is_some_and(|it| it.success());
        }
        Ok(())
    }
}
