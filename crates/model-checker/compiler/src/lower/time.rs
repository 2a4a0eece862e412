//! Lowers the passing of discrete time: the tick and clock jumps.
//!
//! Every timer counts down by the same rule, in [`Builder::elapse`]. An expired timer stays expired, even if
//! its clock is set back. A drifting clock is a cycle of phases, each of which advances it by whole ticks.
//!
//! To *lower* is to translate into the compiler's intermediate representation: the methods here emit code that the search runs later.
//! A *tick* is the model's unit of time. A *belief* is a client's assumption that it holds a lock, which can end with a timer. An
//! *instant* is a stored reading of a clock. A *timed* program has real durations instead of ticks.

use fencepost_language::program::clocks::ClockOwner;
use fencepost_semantics::interpreter::{self, Choices};

use super::builder::Builder;
use super::command::Priority;
use crate::ir::{Event, Expr, Procedure, Stmt, TimerDecl};
use crate::layout::Scalar;

impl Builder<'_> {
    /// Counts a running timer down by `ticks`. If the timer expires, resets the slots in its `clears`.
    fn elapse(&mut self, declared: &TimerDecl, ticks: &Expr) {
        let remaining = Expr::Remaining(declared.timer);
        self.when(remaining.gt(0), |b| {
            let next = remaining.minus(ticks);
            b.emit(Stmt::SetTimer(
                declared.timer,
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

    fn phase(&self, clock: usize) -> Expr {
        self.layout.clocks[clock]
            .phase
            .map_or(0.into(), |it| self.get(it))
    }

    /// The updates of one tick: first the timers, then everything that depends on them.
    pub(super) fn tick(&mut self, monitor_parts: usize) -> Vec<Procedure> {
        let (layout, clocks) = (self.layout, &self.program.adversary.clocks.all);
        let deadlines = self.deadline_updates();
        let mut updates = Vec::new();
        let mut update = |body: &dyn Fn(&mut Self)| updates.push(self.procedure(body));
        if !layout.statuses.is_empty() {
            update(&|b| {
                b.check_response_deadlines();
            });
        }
        for part in 0..monitor_parts {
            update(&|b| b.event(Event::Tick(part)));
        }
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
        if let Some((_, scalar)) = layout.ordered_instants.first() {
            update(&|b| b.shrink_gaps(scalar));
        }
        for (index, clock) in clocks.iter().enumerate() {
            update(&|b| {
                b.set(
                    layout.clocks[index].phase,
                    b.phase(index).select(clock.beats.iter().map(|it| it.next)),
                );
            });
        }
        for belief in &layout.beliefs {
            update(&|b| {
                b.switch(b.get(belief.slot).minus(1), &belief.timers, |b, timer| {
                    b.when(b.get(*timer).is(0), |b| b.report_belief(belief, false));
                });
            });
        }
        for thread in &layout.threads {
            update(&|b| b.set(thread.stepped, 0));
        }
        for (_, procedure) in deadlines {
            update(&|b| b.emit(Stmt::call(procedure)));
        }
        for link in 0..layout.links.len() {
            update(&|b| b.update_urgency(link));
        }
        updates
    }

    /// Caps the distance between neighbouring past instants, newest first. Their order is preserved, and no
    /// comparison in the program can see a gap wider than `scalar.high`.
    fn shrink_gaps(&mut self, scalar: &Scalar) {
        let slots = self.layout.ordered_instants.iter().map(|(slot, _)| *slot);
        let now = 1 - scalar.low;
        let (old, new) = (self.variable(now), self.variable(now));
        self.repeat_while(old.get().gt(0), |b| {
            let older = slots
                .clone()
                .map(|it| b.get(it).lt(old).if_else(b.get(it), 0));
            let next = b.save(&older.fold(0.into(), |newest: Expr, it| newest.max(it)));
            b.assign(
                new,
                new.get().minus(old.get().minus(&next).min(scalar.high)),
            );
            b.assign(old, &next);
            for slot in slots {
                b.when(next.gt(0).and(b.get(slot).is(&next)), |b| b.set(slot, new));
            }
        });
    }

    /// A clock jumps at the start of a tick. Forward jumps are enumerated first, shortest first.
    pub(super) fn jump_commands(&mut self) {
        let clocks = &self.program.adversary.clocks;
        let rules = clocks.jumps.iter().zip(&self.layout.jump_budgets);
        for (number, (rule, budget)) in (0..).zip(rules) {
            for &clock in rule.of.iter().filter(|_| rule.times != Some(0)) {
                let label = format!("clock of {} jumps", clocks.all[usize::from(clock)].name);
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
                        b.update_beliefs();
                    },
                )
                .actor = actor;
            }
        }
    }
}
