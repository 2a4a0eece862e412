//! Records the writes to the data, the workers' connections, and who has given up.
//!
//! A *worker* is a process that uses the lock library under test. The *store* is the server with the data that the lock protects. A
//! worker *lingers* if it stays alive after its last round. An *instant* is all that happens at one value of the virtual clock. A
//! *trigger* is an event, such as another worker's write, at which a fault can end early. A *fence* is the store's check that rejects
//! the writes of a former holder.

use super::{LINGER, Rounds};
use crate::error::{Error, Result};
use crate::fault::Trigger;
use crate::fault_kind::Kind;
use crate::runner::proxy::Request;
use crate::runner::run::Run;
use crate::server::codec::Reply;
use crate::server::node::STORE;

/// When the clock skips ahead, up to this many timers of a lingering worker's background threads may end before its own sleep does.
const MOST_LATE_TIMERS: usize = 50;

impl Run<'_, Rounds<'_>> {
    /// Records a request to the store. Any such request may have read the data or moved a fence, so a fault can end after each of them.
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
            // If this request was already a trigger as a read or a write, the search must not try it again under another name.
            let is_new_end = self.record.triggers.len() == known_ends;
            let last = self.schedule.faults.last().filter(|_| is_new_end);
            self.faults
                .count_request(Trigger::Store, worker, last, &mut self.record);
        }
        Ok(())
    }

    /// Records the changes to the data, and returns whether there were any.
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

    /// Finds the workers that have given up. An event loop shows only its next timer, so a worker that has given up and lingers can
    /// look like a worker that waits. The difference is that it exits once its clock skips past the end of its sleep.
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
