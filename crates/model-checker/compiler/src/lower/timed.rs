//! Generates the code that only a *timed* program needs, which is a program with real durations instead of whole ticks. That code
//! handles the expiry of a timer, the bookkeeping after every event, and comparisons of `left of` with a duration.
//!
//! A *slot* is one integer of the model's state. A *countdown* is a slot that measures time. It does not hold the remaining time,
//! but 0, the code of a duration that has just started, or a reference to one of the search's timers. A thread or handler that is
//! ready must step within the model's *step time*, and a *deadline* is the timer for that. A *rule* is a server's `when` block.
//!
//! [`crate::timed`] explains how the commands and the search divide the work.

use fencepost_language::program::clocks::JumpRule;
use fencepost_language::program::timing::{Nanos, Timing};
use fencepost_language::program::{Expr as Source, Instruction, Pc, ThreadId};
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::interpreter::timed::{FIRST_HANDLE, Site, has_plain_replies, has_wakeups};

use super::builder::{Builder, Key};
use super::thread::is_unbounded;
use super::value::Value;
use crate::ir::{BinOp, Expr, FALSE, Procedure, Query, Stmt, TRUE, TimerKind};
use crate::layout::{MessageSlots, stage};

/// The parts of a [`Timed`](crate::timed::Timed) that are generated together with its commands.
pub(crate) struct TimedParts {
    pub(crate) is_rule_due: Query,
    pub(crate) due_rules: Vec<usize>,
    pub(crate) expiry: Procedure,
    pub(crate) expiring: u16,
    pub(crate) early_replies: Option<Procedure>,
    pub(crate) deadlines: Vec<(Site, u16)>,
}

impl Builder<'_> {
    /// Ends every command of a timed program. It updates the deadlines of rules, cancels the timeouts of calls that have
    /// their result, and reports which threads and handlers must take a step.
    pub(super) fn finish_timed_event(&mut self) {
        if !self.is_timed() {
            return;
        }
        self.shared(&Key::FinishEvent, |b| {
            for (_, update) in b.deadline_updates() {
                b.emit(Stmt::call(update));
            }
            for (site, slot) in b.deadline_slots() {
                // The slot says whether the thread or handler has just stepped. If it must step next, adding 1 turns that into an
                // index into `DEADLINES`. The index 0 means that it has no deadline.
                let report = |b: &mut Self, is_due: Expr| {
                    b.branch(
                        is_due,
                        |b| b.set(slot, b.get(slot).plus(1)),
                        |b| b.set(slot, 0),
                    );
                };
                match site {
                    Site::Step(thread) => {
                        let locations = b.program.thread_code(thread).rests.iter();
                        let lines = locations.map(|it| Some(it.pc)).chain([None]);
                        b.switch(b.location(thread), lines, |b, pc| {
                            let is_due = pc.map_or(FALSE, |it| b.finish_wait(thread, it));
                            report(b, is_due);
                        });
                    }
                    _ => report(b, b.is_handler_due(site)),
                }
            }
        });
    }

    /// Cancels the timeout of a call that has its result. Returns whether the thread must take a step within the step time.
    fn finish_wait(&mut self, thread: ThreadId, pc: Pc) -> Expr {
        let (line, wait) = (self.line_of(thread, pc), self.slots_of(thread).wait);
        let has_deadline = !self.has_any_pace(thread) && !is_unbounded(line);
        let may_step = self.all_hold(&self.unpaused(thread)).and(has_deadline);
        match line {
            Instruction::Call(_) if self.has_timeout(line) => {
                // The result is computed only once: afterwards the thread can leave exactly if no timeout runs.
                let has_result = self.is_zero(wait).not().and(self.has_result(thread, pc));
                self.when(has_result, |b| b.set(wait, 0));
                may_step.and(self.is_zero(wait))
            }
            _ => self.and_then(may_step, |b| b.can_leave(thread, pc)),
        }
    }

    /// The slot that reports the deadline of each thread and of each mailbox.
    pub(super) fn deadline_slots(&self) -> Vec<(Site, u16)> {
        let threads = self.layout.threads.iter_enumerated();
        let mut slots = Vec::from_iter(threads.map(|(id, it)| (Site::Step(id), it.stepped)));
        for client in self.clients() {
            // The timers are in the order of the handlers. The other mailboxes are listed only so that their slots are reset.
            let handled = Vec::from_iter(self.kind_of(client).handlers.iter().map(|it| it.notice));
            let notices = (0..=u8::MAX).take(self.program.notices.len());
            for notice in
                (handled.iter().copied()).chain(notices.filter(|it| !handled.contains(it)))
            {
                let slot = self.mailbox(client, notice).and_then(|it| it.stepped);
                slots.extend(slot.map(|it| (Site::Handler(client, notice), it)));
            }
        }
        slots
    }

    /// Whether the handler of a mailbox must run within the step time.
    fn is_handler_due(&self, site: Site) -> Expr {
        match site {
            Site::Handler(client, notice) if !self.program.mode.has_slow_handlers => {
                let mut handlers = self.kind_of(client).handlers.iter();
                let handler = handlers.find(|it| it.notice == notice);
                handler.map_or(FALSE, |it| self.can_handle(client, it))
            }
            _ => FALSE,
        }
    }

    /// Whether a rule must run before any other command.
    pub(super) fn is_rule_due(&mut self) -> Query {
        self.query(|b| {
            b.and_then(
                b.is_zero(b.layout.uninitialised),
                Self::is_any_action_urgent,
            )
        })
    }

    /// Ends every countdown that equals the slot `expiring`.
    pub(super) fn expiry(&mut self, expiring: u16) -> Procedure {
        self.procedure(|b| {
            let ends = |b: &Self, slot| b.get(slot).is(b.get(expiring));
            for field in &b.layout.grants {
                let Some(lease) = field.lease else { continue };
                b.when(ends(b, lease), |b| {
                    b.switch(b.get(field.holder).minus(1), b.clients(), |b, client| {
                        let (lock, server) = (field.lock, field.server);
                        b.observe(Observation::Expired {
                            lock,
                            server,
                            client,
                        });
                    });
                    b.reset([field.holder, lease]);
                });
            }
            // No other kind of countdown can share a timer that expires.
            for (slot, declared) in &b.layout.timers {
                if matches!(declared.kind, TimerKind::Variable | TimerKind::Wait) {
                    b.when(ends(b, *slot), |b| b.set(*slot, 0));
                }
            }
            b.update_beliefs();
            b.finish_timed_event();
        })
    }

    /// Reports a jump by the rule's whole distance, forwards or backwards. The search then shifts the clock's timers.
    pub(super) fn report_jump(&mut self, rule: &JumpRule, clock: u8) {
        let distances = [i32::from(rule.ahead), -i32::from(rule.back)];
        let distances = Vec::from_iter(distances.into_iter().filter(|it| *it != 0));
        let choice = self.choose(distances.len());
        self.switch(choice, distances, |b, by| {
            b.observe(Observation::Jumped { clock, by });
        });
    }

    /// A procedure that delivers the replies whose arrival does not determine whether their call succeeds, as the interpreter's
    /// `deliver_early_replies` does. It is `None` if no call has such replies.
    pub(super) fn early_replies(&mut self) -> Option<Procedure> {
        let procedure = self.procedure(|b| {
            for thread in b.program.threads.keys() {
                let locations = &b.program.thread_code(thread).rests;
                b.switch(b.location(thread), locations, |b, it| {
                    b.deliver_early(thread, it.pc);
                });
            }
        });
        Some(procedure).filter(|it| it.blocks.iter().any(|block| !block.is_empty()))
    }

    fn deliver_early(&mut self, thread: ThreadId, pc: Pc) {
        let line = self.line_of(thread, pc);
        let Instruction::Call(call) = line else {
            return;
        };
        if !has_plain_replies(self.program, call) || !has_wakeups(self.program, thread, Some(line))
        {
            return;
        }
        let is_own = |it: &&MessageSlots| self.link_of(it).from.thread == thread;
        for message in Vec::from_iter(self.layout.messages.iter().filter(is_own)) {
            let has_timer = self.get(message.delay).gt(0);
            self.when(self.is_reply(message).and(has_timer), |b| {
                // Deliver the reply tentatively, and undo the delivery if it changes whether the call is decided.
                let was_decided = b.save(&b.is_decided(thread, call));
                let in_flight = b.save(&b.get(message.stage));
                b.set(
                    message.stage,
                    in_flight
                        .is(stage::YES_IN_FLIGHT)
                        .if_else(stage::YES, stage::NO),
                );
                b.branch(
                    b.is_decided(thread, call).is(was_decided),
                    |b| b.set(message.delay, 0),
                    |b| b.set(message.stage, in_flight),
                );
            });
        }
    }

    /// In a timed program, whether `one` is less than `other`, if they are a `left of` and a duration. The result is `None` for all
    /// other operands. Each operand is given as its source expression and its lowered value.
    pub(super) fn is_less_in_time(
        &self,
        one: (&Source, &Value),
        other: (&Source, &Value),
    ) -> Option<Expr> {
        let timing = self.program.timing.as_ref()?;
        let (low, high) = (&one.1.as_number()?.expr, &other.1.as_number()?.expr);
        let outlasts = |countdown: &Expr, duration: &Expr, less: Nanos| {
            let times = timing.durations.iter();
            duration.select(times.map(|it| self.outlasts(timing, countdown, it - less)))
        };
        // Less than a duration is left exactly if no more than that duration minus one nanosecond is left.
        match (one.0, other.0) {
            (Source::LeftOf(_), _) => Some(outlasts(low, high, 1).not()),
            (_, Source::LeftOf(_)) => Some(outlasts(high, low, 0)),
            _ => None,
        }
    }

    /// Whether a countdown has more than this time left.
    ///
    /// A countdown that has just started holds its duration, which is compared directly. For a running timer, the search provides the
    /// answer: each time that the program compares with (a *remainder*) has a 16-bit slot, with one bit for each timer.
    fn outlasts(&self, timing: &Timing, countdown: &Expr, time: Nanos) -> Expr {
        let has_just_started = countdown.lt(FIRST_HANDLE);
        let is_longer = countdown.select(timing.durations.iter().map(|it| *it > time));
        let timer = countdown.minus(FIRST_HANDLE);
        let remainder = timing.stamps.remainders.iter().position(|it| *it == time);
        let has_more = match remainder {
            _ if time <= 0 => TRUE,
            Some(at) => (timer.lt(16)).and(
                self.get(self.layout.remainders[at])
                    .binary(BinOp::Bit, &timer),
            ),
            None => FALSE,
        };
        has_just_started.if_else(is_longer, has_more)
    }
}
