//! Generates the code that reports when a thread enters or leaves the critical section of a lock.
//!
//! A thread in the critical section is [at work](fencepost_language::analysis::work). This changes at the annotations in a
//! client's code: `want` asks for a lock, `hold` and `drop` begin and end the belief that the client holds it, and `under` relies
//! on a lock that the client already has. After `hold while TIMER`, the work also ends when that timer, the *work timer*, expires.
//!
//! The methods here emit code that the search runs later. That code sends *signals* to the monitors, which check the properties.

use fencepost_language::program::work::Change;
use fencepost_language::program::{ClientId, LockId, Pc, ThreadId};
use fencepost_semantics::interpreter::signal::{Agent, Signal};

use super::builder::Builder;
use super::scope::Scope;
use crate::ir::{Expr, TRUE};
use crate::layout::Believer;

impl Builder<'_> {
    /// Returns the thread that runs this code, if its work under the lock is tracked separately. That is the case only if the work
    /// can differ from the time in which the thread's client believes that it holds the lock.
    fn worker(&self, scope: &Scope, lock: LockId) -> Option<ThreadId> {
        let workers = &self.program.annotations.work.workers;
        workers.get(&(scope.code, lock))?;
        scope.actor.agent()?.thread()
    }

    /// Emits the signal for the `want`, `under` or `drop` at position `pc`, if that annotation changes the thread's work.
    pub(super) fn change_work(&mut self, scope: &Scope, pc: Pc, lock: LockId) {
        let change = self
            .program
            .annotations
            .work
            .changes
            .get(&(scope.code, pc, lock));
        if let Some((thread, change)) = self.worker(scope, lock).zip(change) {
            // After `want` or `drop`, the thread's timer no longer limits its work. `under` keeps the timer, so the monitors must
            // first learn whether the timer still runs.
            if !change.is_under() {
                self.set_work_timer(thread, lock, None);
            } else {
                self.follow_work_timers(self.program.client_of(thread));
            }
            self.signal(Signal::Work(Agent::Thread(thread), lock, *change));
        }
    }

    /// Emits the signal for a `hold`. `timer` is the time that is left of its `while` timer, if it has one.
    pub(super) fn begin_work(&mut self, scope: &Scope, lock: LockId, timer: Option<&Expr>) {
        if let Some(thread) = self.worker(scope, lock) {
            self.set_work_timer(thread, lock, timer);
            // A signal contains a constant, so emit one branch for an expired timer, and one for a running timer or no timer.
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

    /// Emits the code for the end of a thread, after which no timer limits its work under any lock.
    pub(super) fn forget_work_timers(&mut self, thread: ThreadId) {
        for lock in self.program.locks.keys() {
            self.set_work_timer(thread, lock, None);
        }
    }

    /// Records which timer limits the thread's work under the lock. `None` means that no timer limits it.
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
