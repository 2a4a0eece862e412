//! Signals where a thread begins or ceases to be [at work](fencepost_language::analysis::work).
//!
//! The monitors remember who is at work. The model's state has only the timer of each thread's own `hold while`.
//!
//! A thread is *at work* while it is in the critical section. A *signal* tells the monitors, which detect violations of the
//! properties, about such a change. The model's annotations cause the changes: `want` asks for a lock, `hold` and `drop` begin and
//! end the critical section, and `under` says that a thread relies on its client's lock. A *timed belief* comes from `hold while`,
//! with which a thread believes that it holds the lock as long as a timer runs.

use fencepost_language::program::work::Change;
use fencepost_language::program::{ClientId, LockId, Pc, Program, ThreadId};

use super::holds::Believer;
use super::run::{Fallible, Frame, Run};
use super::signal::{Agent, Signal};
use super::state::TimedBelief;

impl Run<'_> {
    /// The thread that executes this frame, if its work under the lock can differ from its client's `hold`.
    fn worker(&self, frame: &Frame, lock: LockId) -> Option<ThreadId> {
        let workers = &self.program().annotations.work.workers;
        workers.get(&(frame.code, lock))?;
        self.agent(frame)?.thread()
    }

    /// Signals the change, if any, that a `want`, an `under` or a `drop` makes to the thread's work.
    pub(super) fn change_work(&mut self, frame: &Frame, pc: Pc, lock: LockId) -> Fallible<()> {
        let change = self
            .program()
            .annotations
            .work
            .changes
            .get(&(frame.code, pc, lock));
        if let Some((thread, change)) = self.worker(frame, lock).zip(change) {
            if !change.is_under() {
                self.set_work(frame, lock, *change, None);
            } else {
                self.follow_work_timers(Some(frame), self.program().client_of(thread))?;
                self.signal(Signal::Work(Agent::Thread(thread), lock, *change));
            }
        }
        Ok(())
    }

    /// Signals a change that replaces the timer of the work.
    pub(super) fn set_work(
        &mut self,
        frame: &Frame,
        lock: LockId,
        change: Change,
        timer: Option<TimedBelief>,
    ) {
        if let Some(thread) = self.worker(frame, lock) {
            if let Some(index) = self
                .program()
                .annotations
                .work
                .beliefs
                .get(&(frame.code, lock))
            {
                *self.belief(self.program().client_of(thread), Believer::Thread(*index)) = timer;
            }
            self.signal(Signal::Work(Agent::Thread(thread), lock, change));
        }
    }

    /// Clears the timed beliefs of a thread that has ended.
    pub(super) fn forget_work_timers(&mut self, thread: ThreadId) {
        for (_, believer) in beliefs(self.program(), thread) {
            *self.belief(self.program().client_of(thread), believer) = None;
        }
    }

    /// Signals the timers that have started or stopped. A request and an `under` need that in the middle of a step.
    pub(super) fn follow_work_timers(
        &mut self,
        running: Option<&Frame>,
        client: ClientId,
    ) -> Fallible<()> {
        for thread in self.program().clients[client].threads.clone() {
            for (lock, believer) in beliefs(self.program(), thread) {
                if let Some(held) = *self.belief(client, believer)
                    && self.timer_runs(running, held)? != held.runs
                {
                    let runs = !held.runs;
                    *self.belief(client, believer) = Some(TimedBelief { runs, ..held });
                    self.signal(Signal::Work(
                        Agent::Thread(thread),
                        lock,
                        Change::Timer(runs),
                    ));
                }
            }
        }
        Ok(())
    }
}

/// The timed beliefs of a thread, each with its lock.
fn beliefs(program: &Program, thread: ThreadId) -> impl Iterator<Item = (LockId, Believer)> {
    let own = program.threads[thread].code;
    let all = program.annotations.work.beliefs.iter();
    all.filter_map(move |(&(code, lock), &index)| {
        (code == own).then_some((lock, Believer::Thread(index)))
    })
}
