//! Translates (*lowers*) the annotations `want`, `hold`, `drop` and `under` into the intermediate representation.
//!
//! These annotations tell the *monitors*, the code that checks the properties, what a client intends. `want` asks for a lock,
//! `hold` and `drop` begin and end acting as its holder, and `under` relies on the lock that the client already has.
//!
//! A *belief* is the time during which a client or thread believes that it holds a lock, whatever the servers think. A
//! *contender* is a thread with its own `want`. It has *rivals* if other threads of its client want the same lock or a
//! conflicting lock. A contender has two variables in the state: `depth` counts its nested holds, and `mode` says what its next
//! `hold` and `drop` mean.
//!
//! `hold while TIMER` begins a belief that lasts only while the timer runs, and reports to the monitors whether the timer runs.
//! Any transition that starts or stops the timer must report it again. A slot of the state therefore says which timer limits the
//! belief, and a scratch variable, which lasts for one transition, says what the current transition has reported last.

use std::sync::Arc;

use fencepost_language::program::annotations::{Contender, Mode};
use fencepost_language::program::work::Change;
use fencepost_language::program::{ClientId, Expr as Source, LockId, Pc, Place, ThreadId};
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::interpreter::signal::{Agent, Signal};

use super::builder::{Builder, Key, Scratch};
use super::scope::Scope;
use crate::ir::{Event, Expr, FALSE, TRUE};
use crate::layout::{Belief, Believer};

/// The value of [`Belief::slot`] if no timer limits the belief.
const NO_TIMER: usize = 0;

/// The value of [`Scratch::LastReport`] until this transition reports the belief.
const UNREPORTED: usize = 0;

/// The value of [`Belief::slot`] for an index into [`Belief::timers`].
fn limited_by(timer: usize) -> usize {
    NO_TIMER + 1 + timer
}

/// The value of [`Scratch::LastReport`] after a report. Each timer has two values, which mean "expired" and "running".
fn reported(timer: usize, is_running: &Expr) -> Expr {
    is_running.plus(UNREPORTED + 1 + 2 * timer)
}

impl<'a> Builder<'a> {
    /// The executing thread and its variables, if that thread is a contender for the lock.
    fn contender(&self, scope: &Scope, lock: LockId) -> Option<(ThreadId, &'a Contender)> {
        let thread = scope.actor.agent()?.thread()?;
        Some((thread, self.program.contender(thread, lock)?))
    }

    /// The slot of a contender's variable.
    fn slot_of(&self, thread: ThreadId, variable: usize) -> u16 {
        self.layout.clients[self.program.client_of(thread)][variable].first
    }

    /// Tells the monitors whether a contender acts as holder. They are told only about contenders that have rivals.
    fn signal_acts(&mut self, thread: ThreadId, lock: LockId, acts: Expr) {
        if self.program.is_rival(thread, lock) {
            self.switch(acts, [false, true], |b, it| {
                b.signal(Signal::Acts(thread, lock, it));
            });
        }
    }

    /// Whether a contender acts as holder: it has an open `hold`, and the timer of that `hold`, if there is a timer, still runs.
    fn acts(&self, thread: ThreadId, lock: LockId, own: &Contender) -> Expr {
        let mut beliefs = self.layout.beliefs.iter();
        let belief = beliefs.find(|it| (it.of, it.lock) == (Believer::Contender(thread), lock));
        let runs = belief.map_or(TRUE, |it| {
            let timers = it.timers.iter().map(|it| self.get(*it).gt(0));
            self.get(it.slot).select([TRUE].into_iter().chain(timers))
        });
        self.get(self.slot_of(thread, own.depth)).gt(0).and(runs)
    }

    /// Whether any contender of a client acts as holder.
    fn any_acts(&self, client: ClientId, lock: LockId) -> Expr {
        let contenders = self.program.contenders(client, lock);
        contenders.fold(FALSE, |any, it| any.or(self.acts(it.0, lock, it.1)))
    }

    /// Lowers `want`. If a contender that can nest holds already acts as holder, its next `hold` opens a nested critical section.
    pub(super) fn want(&mut self, scope: &Scope, pc: Pc, lock: LockId) {
        let Some((thread, own)) = self.contender(scope, lock) else {
            return self.change_work(scope, pc, lock);
        };
        let nests = self.acts(thread, lock, own).and(own.can_nest);
        self.when(nests.not(), |b| b.change_work(scope, pc, lock));
        self.set(
            self.slot_of(thread, own.mode),
            nests.if_else(Mode::Nesting.number(), Mode::Own.number()),
        );
    }

    /// Lowers the `under` at an instruction, if there is one.
    pub(super) fn share_holds(&mut self, scope: &Scope, pc: Pc) {
        for lock in self.program.annotations.under_at(scope.code, pc) {
            if let Some((thread, own)) = self.contender(scope, lock) {
                self.set(self.slot_of(thread, own.mode), Mode::Sharing.number());
                self.signal_all(own.has_rivals.then_some(Signal::Shares(thread, lock)));
            }
            self.change_work(scope, pc, lock);
        }
    }

    /// Lowers `hold`. `timer` is the operand of `while`, and `token` is the fencing token after `with`.
    pub(super) fn hold(
        &mut self,
        scope: &Scope,
        lock: LockId,
        timer: Option<&Place>,
        token: Option<&Source>,
    ) {
        let client = self.client(scope.actor);
        // A negative number tells the monitors that there is no token.
        let token = token.map_or((-1).into(), |it| self.token(scope, lock, it));
        let timer = timer
            .map(|it| self.address(scope, it))
            .map(|it| self.cell(&it, 0));
        let runs = timer.as_ref().map_or(TRUE, |it| it.gt(0));
        self.begin_work(scope, lock, timer.as_ref());
        let own = self.contender(scope, lock);
        if let Some((thread, own)) = own {
            self.open_section(
                thread,
                own,
                self.program.thread_code(thread).max_depth(lock),
            );
            self.when(runs.and(own.has_rivals), |b| {
                b.signal(Signal::Holds(thread, lock));
            });
        }
        self.set_belief(client, Believer::Client, lock, timer.as_ref());
        for (thread, it) in self.program.contenders(client, lock) {
            // A contender's `hold` affects only that contender. A `hold` in other code renews every contender's open hold.
            let is_open = self.get(self.slot_of(thread, it.depth)).gt(0);
            self.when(own.map_or(is_open, |own| (own.0 == thread).into()), |b| {
                b.set_belief(client, Believer::Client, lock, None);
                b.set_belief(client, Believer::Contender(thread), lock, timer.as_ref());
                b.signal_acts(thread, lock, runs.clone());
            });
        }
        let now = runs.or(self.any_acts(client, lock));
        self.event(Event::Held {
            client,
            lock,
            token,
            now,
        });
    }

    /// Updates a contender's count of open holds for a `hold`. `max` is the greatest nesting depth that the state can count.
    fn open_section(&mut self, thread: ThreadId, own: &Contender, max: i32) {
        let [depth, mode] = [own.depth, own.mode].map(|it| self.slot_of(thread, it));
        self.branch(
            self.get(mode).is(Mode::Nesting.number()),
            |b| {
                b.set(mode, Mode::Own.number());
                b.branch(
                    b.get(depth).lt(max),
                    |b| b.set(depth, b.get(depth).plus(1)),
                    |b| b.signal(Signal::NestsTooDeep),
                );
            },
            |b| b.set(depth, b.get(depth).max(1)),
        );
    }

    /// Lowers `drop`.
    pub(super) fn drop_hold(&mut self, scope: &Scope, pc: Pc, lock: LockId) {
        let client = self.client(scope.actor);
        let Some((thread, own)) = self.contender(scope, lock) else {
            self.change_work(scope, pc, lock);
            return self.drop_belief(client, lock);
        };
        let [depth, mode] = [own.depth, own.mode].map(|it| self.slot_of(thread, it));
        let is_inner = self.program.thread_code(thread).is_inner_drop(pc, lock);
        let gives_up_nesting = self.get(mode).is(Mode::Nesting.number()).and(is_inner);
        let ends_inner_hold = self.get(depth).gt(1);
        let ends_shared_hold = self.get(mode).is(Mode::Sharing.number());
        // The first case that holds applies, and the `match` gets its index. If no case holds, the contender ends its outermost hold.
        let cases = [gives_up_nesting, ends_inner_hold, ends_shared_hold];
        self.first_match(&cases, &mut |b, case| match case {
            Some(0) => {}
            Some(1) => b.set(depth, b.get(depth).minus(1)),
            Some(_) => {
                b.change_work(scope, pc, lock);
                b.drop_belief(client, lock);
            }
            None => {
                b.change_work(scope, pc, lock);
                b.close_sections(thread, lock, own);
                b.set_belief(client, Believer::Client, lock, None);
                b.when(b.any_acts(client, lock).not(), |b| {
                    b.observe(Observation::Dropped(client, lock));
                });
            }
        });
        self.set(mode, Mode::Own.number());
    }

    /// Ends all holds of one contender.
    fn close_sections(&mut self, thread: ThreadId, lock: LockId, own: &Contender) {
        self.set(self.slot_of(thread, own.depth), 0);
        self.set_belief(
            self.program.client_of(thread),
            Believer::Contender(thread),
            lock,
            None,
        );
        self.signal_acts(thread, lock, FALSE);
    }

    /// Ends all holds of a client.
    pub(super) fn drop_belief(&mut self, client: ClientId, lock: LockId) {
        for (thread, it) in self.program.contenders(client, lock) {
            self.close_sections(thread, lock, it);
        }
        self.set_belief(client, Believer::Client, lock, None);
        self.observe(Observation::Dropped(client, lock));
    }

    /// Reports that the timer of a belief has started or stopped. `now` is true if the timer has started.
    pub(super) fn report_belief(&mut self, belief: &Belief, now: bool) {
        let (client, lock) = (belief.client, belief.lock);
        match belief.of {
            Believer::Client => {}
            Believer::Contender(thread) => self.signal_acts(thread, lock, now.into()),
            Believer::Worker(thread) => {
                return self.signal(Signal::Work(
                    Agent::Thread(thread),
                    lock,
                    Change::Timer(now),
                ));
            }
        }
        self.when(self.any_acts(client, lock).not().or(now), |b| {
            b.observe(Observation::Believes { client, lock, now });
        });
    }

    /// Sets the timer that limits a belief. The caller reports whether it runs.
    pub(super) fn set_belief(
        &mut self,
        client: ClientId,
        of: Believer,
        lock: LockId,
        timer: Option<&Expr>,
    ) {
        for belief in self
            .layout
            .beliefs
            .iter()
            .filter(|it| (it.client, it.of, it.lock) == (client, of, lock))
        {
            let index = belief
                .timers
                .iter()
                .position(|it| Some(&self.get(*it)) == timer);
            self.set(belief.slot, index.map_or(NO_TIMER, limited_by));
            let last_report = self.scratch(Scratch::LastReport(belief.slot));
            let report = timer
                .zip(index)
                .map(|(it, index)| reported(index, &it.gt(0)));
            self.assign(last_report, report.unwrap_or(UNREPORTED.into()));
        }
    }

    /// Reports the beliefs whose timer has started or stopped.
    pub(super) fn update_beliefs(&mut self) {
        self.shared(&Key::UpdateBeliefs, |b| {
            b.layout.beliefs.iter().for_each(|it| b.update_belief(it));
        });
    }

    /// Reports a belief if its timer has started or stopped. The timer is compared with the last report of this transition, which
    /// may be that of a `hold`. If there has been no report, the timer is compared with the state before the transition.
    pub(super) fn update_belief(&mut self, belief: &Belief) {
        let last_report = self.scratch(Scratch::LastReport(belief.slot));
        for (index, timer) in belief.timers.iter().enumerate() {
            let running = self.get(*timer).gt(0);
            let is_limit = self.get(belief.slot).is(limited_by(index));
            let is_unreported = last_report.get().is(UNREPORTED).and(is_limit);
            let changed_since_source = is_unreported.and(Expr::Changed(Arc::new(running.clone())));
            let changed_since_report = last_report.get().is(reported(index, &running.not()));
            self.when(changed_since_source.or(changed_since_report), |b| {
                b.assign(last_report, reported(index, &running));
                b.switch(running, [false, true], |b, now| {
                    b.report_belief(belief, now);
                });
            });
        }
    }
}
