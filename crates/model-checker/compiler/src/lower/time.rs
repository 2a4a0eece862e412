//! Generates the code for the passing of time: the tick, and jumps of clocks.
//!
//! To *lower* is to translate into the compiler's intermediate representation. The methods here do not change a state themselves.
//! They emit code that the search runs later, and `b` is the builder that collects this code. A state is a vector of integers
//! called *slots*. `b.get` and `b.set` read and write a slot, `b.when` emits an `if`, and `select` picks a list's entry by an
//! index.
//!
//! A *tick* is the model's unit of time, and also the transition in which one such unit passes. A *timed* program has real
//! durations instead of ticks.
//!
//! A *timer* is a slot with the number of ticks that are left. Every timer counts down by the same rule, in [`Builder::elapse`].
//! An expired timer stays expired, even if its clock is set back.
//!
//! A clock that runs fast or slow goes through a cycle of *phases* (`beats`), one in each tick, and each phase advances the clock
//! by a whole number of ticks. For example, a clock at 1.5 times the true rate advances by 1 and by 2 in turn.
//!
//! A *belief* is a client's assumption that it holds a lock. After `hold while TIMER`, the belief ends when that timer expires.
//! An *instant* is a stored reading of a clock. The *monitors* are the code that checks the properties.

use fencepost_language::program::clocks::ClockOwner;
use fencepost_semantics::interpreter::{self, Choices};

use super::builder::Builder;
use super::command::Priority;
use crate::ir::{Event, Expr, Procedure, Stmt, TimerDecl};
use crate::layout::Scalar;

impl Builder<'_> {
    /// Counts a running timer down by `ticks`, which is negative if the clock jumps back. If the timer expires, resets the slots
    /// in its `clears`.
    fn elapse(&mut self, declared: &TimerDecl, ticks: &Expr) {
        let remaining = Expr::Remaining(declared.timer);
        self.when(remaining.gt(0), |b| {
            let next = remaining.minus(ticks);
            b.emit(Stmt::SetTimer(
                declared.timer,
                // A running timer is at least 1, so subtracting 1 cannot make it negative.
                if ticks.constant() == Some(1) {
                    next
                } else {
                    next.max(0)
                },
            ));
            b.when(remaining.is(0), |b| {
                declared.clears.iter().for_each(|it| b.set(*it, 0));
            });
        });
    }

    /// The current phase of the clock with this index. A clock that does not have a slot for its phase is always in phase 0.
    fn phase(&self, clock: usize) -> Expr {
        self.layout.clocks[clock]
            .phase
            .map_or(0.into(), |it| self.get(it))
    }

    /// Returns the updates that together make one tick pass, in the order in which they run.
    ///
    /// The timers count down before the updates that depend on their new values. Each update is a procedure of its own, so that
    /// the compiler can later split the tick into parts that use disjoint slots.
    ///
    /// `monitor_parts` is the number of independent updates that the monitors need in a tick: one for each lease that can expire.
    pub(super) fn tick(&mut self, monitor_parts: usize) -> Vec<Procedure> {
        let (layout, clocks) = (self.layout, &self.program.adversary.clocks.all);
        let deadlines = self.deadline_updates();
        let mut updates = Vec::new();
        // Appends one update, which consists of the code that `body` emits.
        let mut update = |body: &dyn Fn(&mut Self)| updates.push(self.procedure(body));
        // A user's property can require a response within a deadline. It is violated if the tick starts with no time left, so this
        // is tested before the timers change. `statuses` is empty unless a user's property is being checked.
        if !layout.statuses.is_empty() {
            update(&|b| {
                b.check_response_deadlines();
            });
        }
        // The monitors keep their own record of the time that is left of each lease. Tell them that a tick passes.
        for part in 0..monitor_parts {
            update(&|b| b.event(Event::Tick(part)));
        }
        // Count each timer down by as many ticks as its clock advances in the current phase. A timer without a clock follows true
        // time, and counts down by 1.
        for timer in layout.timers.values() {
            update(&|b| {
                let advance = |it: usize| {
                    b.phase(it)
                        .select(clocks[it].beats.iter().map(|it| it.moves))
                };
                b.elapse(
                    timer,
                    &timer.clock.map(usize::from).map_or(1.into(), advance),
                );
            });
        }
        // Some instants must keep their order however old they are. Limit the gaps between them, so that the number of states
        // stays finite.
        if let Some((_, scalar)) = layout.ordered_instants.first() {
            update(&|b| b.shrink_gaps(scalar));
        }
        // Move each clock to its next phase. This must follow the timers, which have used the old phase.
        for (index, clock) in clocks.iter().enumerate() {
            update(&|b| {
                b.set(
                    layout.clocks[index].phase,
                    b.phase(index).select(clock.beats.iter().map(|it| it.next)),
                );
            });
        }
        // Report the end of each belief whose timer has expired (`false` means that the timer no longer runs). `belief.slot` is
        // the position of that timer in `belief.timers`, counted from 1. If it is 0, no timer limits the belief, and `switch` does
        // nothing.
        for belief in &layout.beliefs {
            update(&|b| {
                b.switch(b.get(belief.slot).minus(1), &belief.timers, |b, timer| {
                    b.when(b.get(*timer).is(0), |b| b.report_belief(belief, false));
                });
            });
        }
        // A new tick begins, in which no thread has taken a step yet.
        for thread in &layout.threads {
            update(&|b| b.set(thread.stepped, 0));
        }
        // A server's `when … within` rule must run within a deadline once its condition holds. The tick may have changed the
        // condition, so start or cancel each deadline.
        for (_, procedure) in deadlines {
            update(&|b| b.emit(Stmt::call(procedure)));
        }
        // A link holds the messages in flight on one connection. Record whether the delay of one of its messages has run out,
        // because that message must arrive before the next tick.
        for link in 0..layout.links.len() {
            update(&|b| b.update_urgency(link));
        }
        updates
    }

    /// Limits the distance between neighbouring past instants to `scalar.high`, going from the newest instant to the oldest. This
    /// preserves their order, and no comparison in the program can measure a wider gap.
    ///
    /// `scalar` describes how an instant is stored. Its slot holds 0 for `none`, and otherwise the time relative to now, shifted
    /// so that the oldest possible time, `scalar.low`, is stored as 1.
    fn shrink_gaps(&mut self, scalar: &Scalar) {
        let slots = self.layout.ordered_instants.iter().map(|(slot, _)| *slot);
        // The stored value that stands for the present.
        let now = 1 - scalar.low;
        // The value of the instant that was handled last, before and after it was moved. The loop starts from the present.
        let (old, new) = (self.variable(now), self.variable(now));
        self.repeat_while(old.get().gt(0), |b| {
            // `next` becomes the newest instant that is older than `old`. It is 0 if there is none, which ends the loop.
            let older = slots
                .clone()
                .map(|it| b.get(it).lt(old).if_else(b.get(it), 0));
            let next = b.save(&older.fold(0.into(), |newest: Expr, it| newest.max(it)));
            b.assign(
                new,
                new.get().minus(old.get().minus(&next).min(scalar.high)),
            );
            b.assign(old, &next);
            // Move every instant that has this value, so that equal instants stay equal.
            for slot in slots {
                b.when(next.gt(0).and(b.get(slot).is(&next)), |b| b.set(slot, new));
            }
        });
    }

    /// Declares a command, which is a transition that the search may take, for each clock that a rule of the model allows to jump.
    ///
    /// A clock can jump only at the start of a tick, before any thread has taken a step, and only while the rule's *budget*, its
    /// number of remaining jumps, is not used up. Forward jumps are enumerated first, starting with the shortest.
    pub(super) fn jump_commands(&mut self) {
        let clocks = &self.program.adversary.clocks;
        let rules = clocks.jumps.iter().zip(&self.layout.jump_budgets);
        for (number, (rule, budget)) in (0..).zip(rules) {
            for &clock in rule.of.iter().filter(|_| rule.times != Some(0)) {
                let label = format!("clock of {} jumps", clocks.all[usize::from(clock)].name);
                // The jump of a node's clock is attributed to the first client that runs on that node.
                let actor = match clocks.all[usize::from(clock)].of {
                    ClockOwner::Node(node) => self.program.inhabitants(node).next(),
                    ClockOwner::Server(..) | ClockOwner::Shared(_) => None,
                };
                let guard =
                    |b: &mut Self| b.has_budget(*budget).and(b.all_hold(&b.start_of_tick()));
                let event = interpreter::Event::Jump {
                    rule: number,
                    clock,
                    choices: Choices::new(),
                };
                self.command(
                    label,
                    event,
                    Priority::Environment,
                    Vec::new(),
                    guard,
                    |b| {
                        // In a timed program, the command only counts the fault and reports the jump. The search moves the timers.
                        if b.is_timed() {
                            b.charge(*budget);
                            return b.report_jump(rule, clock);
                        }
                        // The choices from 1 to `rule.ahead` jump forward by that many ticks. The higher choices jump back.
                        let choice = b
                            .choose(i32::from(rule.ahead) + i32::from(rule.back))
                            .plus(1);
                        let ticks = b.save(
                            &choice
                                .gt(rule.ahead)
                                .if_else(Expr::from(rule.ahead).minus(&choice), &choice),
                        );
                        b.charge(*budget);
                        // The clock's offset from true time is stored only if the model reads the clock.
                        if let Some(offset) = b.layout.clocks[usize::from(clock)].offset {
                            b.set(offset, b.get(offset).plus(&ticks));
                        }
                        for timer in b
                            .layout
                            .timers
                            .values()
                            .filter(|it| it.clock == Some(clock))
                        {
                            b.elapse(timer, &ticks);
                        }
                        // A forward jump may have made the timer of a belief expire.
                        b.update_beliefs();
                    },
                )
                .actor = actor;
            }
        }
    }
}
