//! Checks the property `work-done` on the *loop* of a counterexample, which is a sequence of steps that repeats for ever. The
//! property is violated if clients keep trying to write, but no write is ever accepted again.
//!
//! A client *acts as holder* while it believes that it holds the lock, and has a *quorum* while enough servers have leased the lock
//! to it. A *party* is a client, or one of its threads if its threads compete for the lock. An operation is identified by its
//! service and its index in that service.

use fencepost_language::failed_calls::{
    FailedWrite, counts_refused_reads, value_groups, writing_operations,
};
use fencepost_language::program::{
    ClientId, DataField, DataId, Instruction, LockId, ServiceId, ThreadId,
};
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::interpreter::signal::Signal;

use super::Cycle;
use crate::history::Position;
use crate::rivals::Party;
use crate::witness::Witness;

impl Cycle<'_> {
    /// Finds a lock whose data gets no accepted write in the loop, although a client that can write keeps asking for the lock and
    /// is not excused, or although the calls for that data keep failing.
    pub(crate) fn no_work_done(&self) -> Option<Witness> {
        let program = self.history.program;
        let is_idle = |values: &Vec<DataId>| {
            let mut seen = self.steps.iter().flat_map(|step| &step.seen);
            !seen.any(|it| matches!(it, Observation::Wrote { data, .. } if values.contains(data)))
        };
        let mut locks = self
            .locks()
            .filter(|lock| !program.sharing.is_read_lock(*lock));
        locks.find_map(|lock| {
            let all = Vec::from_iter(program.data.keys().filter(|data| self.is_work(lock, *data)));
            let can_write =
                |(client, thread): Party| program.asker_can_write(client, thread, lock, &all);
            let winners = || {
                self.winners(lock)
                    .filter_map(|(party, won)| (won == lock).then_some(party))
            };
            let goes_to_readers = winners().next().is_some() && !winners().any(can_write);
            if is_idle(&all)
                && !goes_to_readers
                && let Some(contention) = self.contention(lock, can_write)
            {
                return Some(Witness::NoWorkDone(contention));
            }
            let mut idle = value_groups(program, all).into_iter().filter(is_idle);
            idle.find_map(|values| self.failing_work(lock, &values))
        })
    }

    /// Whether a write of `data` counts as work under the lock. If the lock does not guard any data, all data counts.
    fn is_work(&self, lock: LockId, data: DataId) -> bool {
        let all = &self.history.program.data;
        let guards = |data: &DataField| self.family(lock).any(|it| data.guard == Some(it));
        guards(&all[data]) || !all.iter().any(guards)
    }

    /// Finds the reason why these values are not written: a client's writes fail, a holder waits for a write, or a holder's reads
    /// are rejected.
    fn failing_work(&self, lock: LockId, values: &[DataId]) -> Option<Witness> {
        let (history, program) = (self.history, self.history.program);
        let leader = |client| {
            let belief = |at| history.last_belief(client, lock, at);
            belief(self.begin)
                .or_else(|| belief(history.records.len()))
                .map(Witness::FailingLeader)
        };
        let mut operations = writing_operations(program, values);
        operations.retain(|called, _| self.acknowledged(*called).next().is_none());
        for (&(service, operation), failure) in &operations {
            let sender = match failure {
                FailedWrite::Refused => self.refused_writer(values),
                _ => self.caller((service, operation)),
            };
            if let Some(client) = sender {
                let stays = self.ends.iter().all(|at| self.is_holder(client, lock, *at));
                let write = Witness::FailingWrite(client, service, operation);
                return leader(client).filter(|_| stays).or(Some(write));
            }
        }
        let waits = |client: &ClientId| {
            self.suspensions(*client).any(|(at, thread, pc)| {
                let line = program.thread_code(thread).lines.get(usize::from(pc));
                matches!(line, Some(Instruction::Call(call)) if operations.contains_key(&(call.service, call.operation)))
                    && self.is_holder(*client, lock, at)
            })
        };
        let waiter = history.clients().find(waits);
        leader(waiter.or_else(|| self.refused_reader(lock, values))?)
    }

    /// A client that issues a request for this operation.
    fn caller(&self, called: (ServiceId, u8)) -> Option<ClientId> {
        self.signals().find_map(|(_, signal)| match *signal {
            Signal::Calls(agent, service, operation) if (service, operation) == called => {
                Some(agent.client(self.history.program))
            }
            _ => None,
        })
    }

    fn refused_writer(&self, values: &[DataId]) -> Option<ClientId> {
        let mut seen = self.steps.iter().flat_map(|step| &step.seen);
        seen.find_map(|seen| match *seen {
            Observation::WriteRefused(thread, data) if values.contains(&data) => {
                Some(self.history.program.client_of(thread))
            }
            _ => None,
        })
    }

    /// Whether a client acts as holder with a quorum.
    fn is_holder(&self, client: ClientId, lock: LockId, at: Position) -> bool {
        self.history.believes(client, lock, at) && self.grants.leases.holds(lock, client, at)
    }

    /// Returns the thread's client, if that client acts as holder and has a quorum.
    fn holder(&self, lock: LockId, thread: ThreadId, at: usize) -> Option<ClientId> {
        Some(self.history.program.client_of(thread))
            .filter(|client| self.is_holder(*client, lock, at))
    }

    /// The positive answers to this operation, each with its caller.
    fn acknowledged(&self, called: (ServiceId, u8)) -> impl Iterator<Item = (Position, ThreadId)> {
        self.signals().filter_map(move |(at, signal)| match signal {
            Signal::Acknowledged(call) if (call.service, call.operation) == called => {
                Some((at, call.thread))
            }
            _ => None,
        })
    }

    /// Whether a holder's call of this operation succeeds.
    fn succeeds(&self, lock: LockId, called: (ServiceId, u8)) -> bool {
        self.acknowledged(called)
            .any(|(at, thread)| self.holder(lock, thread, at).is_some())
    }

    /// A holder whose read is refused, while no holder's call to these values succeeds.
    fn refused_reader(&self, lock: LockId, values: &[DataId]) -> Option<ClientId> {
        let (history, program) = (self.history, self.history.program);
        let mut operations = values
            .iter()
            .flat_map(|data| program.operations_with(*data).into_keys());
        if operations.any(|called| self.succeeds(lock, called)) || !counts_refused_reads(program) {
            return None;
        }
        let mut repeated = history.seen().filter(|(at, _)| *at >= self.begin);
        repeated.find_map(|(at, seen)| match *seen {
            Observation::ReadRefused(thread, data) if values.contains(&data) => {
                self.holder(lock, thread, at)
            }
            _ => None,
        })
    }
}
