//! Lowers the signals of where a thread begins or ceases to be [at work](fencepost_language::analysis::work).

use fencepost_language::program::work::Change;
use fencepost_language::program::{ClientId, LockId, Pc, ThreadId};
use fencepost_semantics::interpreter::signal::{Agent, Signal};

use super::builder::Builder;
use super::scope::Scope;
use crate::ir::{Expr, TRUE};
use crate::layout::Believer;

impl Builder<'_> {
    fn worker(&self, scope: &Scope, lock: LockId) -> Option<ThreadId> {
        let workers = &self.program.annotations.work.workers;
        workers.get(&(scope.code, lock))?;
        scope.actor.agent()?.thread()
    }

    /// At a `want`, an `under` or a `drop`.
    pub(super) fn change_work(&mut self, scope: &Scope, pc: Pc, lock: LockId) {
        let change = self
            .program
            .annotations
            .work
            .changes
            .get(&(scope.code, pc, lock));
        if let Some((thread, change)) = self.worker(scope, lock).zip(change) {
            if !change.is_under() {
                self.set_work_timer(thread, lock, None);
            } else {
                self.follow_work_timers(self.program.client_of(thread));
            }
            self.signal(Signal::Work(Agent::Thread(thread), lock, *change));
        }
    }

    /// At a `hold`.
    pub(super) fn begin_work(&mut self, scope: &Scope, lock: LockId, timer: Option<&Expr>) {
        if let Some(thread) = self.worker(scope, lock) {
            self.set_work_timer(thread, lock, timer);
            self.switch(
                timer.map_or(TRUE, |it| it.gt(0)),
                [false, true],
                |b, runs| {
                    b.signal(Signal::Work(
                        Agent::Thread(thread),
                        lock,
                        Change::Holds(runs),
                    ));
                },
            );
        }
    }

    /// At the end of a thread.
    pub(super) fn forget_work_timers(&mut self, thread: ThreadId) {
        for lock in self.program.locks.keys() {
            self.set_work_timer(thread, lock, None);
        }
    }

    fn set_work_timer(&mut self, thread: ThreadId, lock: LockId, timer: Option<&Expr>) {
        self.set_belief(
            self.program.client_of(thread),
            Believer::Worker(thread),
            lock,
            timer,
        );
    }

    /// Signals the timers that have started or stopped so far in this step.
    pub(super) fn follow_work_timers(&mut self, client: ClientId) {
        for belief in &self.layout.beliefs {
            if belief.client == client && matches!(belief.of, Believer::Worker(_)) {
                self.update_belief(belief);
            }
        }
    }
}
