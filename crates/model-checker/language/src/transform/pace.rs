//! The pace of threads in a program that counts ticks.
//!
//! A program is loaded in *lockstep*: each ready thread takes exactly one step per tick, so none can overtake another.
//! [`Program::without_lockstep`] gives the program in which a step takes at most one tick.
//!
//! A *tick* is the model's unit of time, and a *step* is a part of a thread that runs atomically. A thread is *due* when it must
//! take a step before the next tick can begin. A thread that runs at *any pace* can be arbitrarily slow.

use crate::program::clocks::ClockOwner;
use crate::program::properties::PropertyKind;
use crate::program::{Expr, Instruction, Literal, Program, ThreadId};

impl Program {
    /// Whether the thread's client has `pace = "lockstep"`.
    #[must_use]
    pub fn states_lockstep(&self, thread: ThreadId) -> bool {
        self.kind_of_thread(thread).is_lockstep
    }

    /// Whether a thread at this line can take another step in the same tick. A `wait` lasts at least until the next one.
    #[must_use]
    #[inline]
    pub fn can_step_again(&self, thread: ThreadId, line: Option<&Instruction>) -> bool {
        self.mode.has_fast_steps
            && !self.states_lockstep(thread)
            && !matches!(line, Some(Instruction::Wait { .. }))
    }

    /// Whether the state can omit that a thread has taken a step in this tick, because the thread cannot become due anyway. `line`
    /// is the instruction at which the thread waits, or `None` if the thread has stopped.
    #[must_use]
    #[inline]
    pub fn forgets_step(&self, thread: ThreadId, line: Option<&Instruction>) -> bool {
        self.can_step_again(thread, None)
            && match line {
                None | Some(Instruction::WaitAny) => true,
                // On a drifting clock, `wait 1` has no countdown.
                Some(Instruction::Wait { .. }) => {
                    let node = ClockOwner::Node(self.node_of(thread));
                    self.adversary.clocks.of(node).is_none()
                }
                Some(_) => self.kind_of_thread(thread).any_pace,
            }
    }

    /// The program in which a thread can take any number of steps in a tick. If nothing [measures time](Program::measures_time),
    /// threads and handlers can also be arbitrarily slow. It has every execution of the original.
    #[must_use]
    pub fn without_lockstep(&self) -> Program {
        let mut fast = self.clone();
        fast.mode.has_fast_steps = true;
        if !self.measures_time() {
            fast.kinds.iter_mut().for_each(|it| it.any_pace = true);
            fast.mode.has_slow_handlers = true;
        }
        // Faster threads can have more messages in flight. If the larger connections (links) do not fit, the old links stay. That
        // is safe, because a search that fills a link does not claim a proof.
        let _ = fast.allocate_links();
        fast
    }

    /// Whether [`Program::without_lockstep`] can have further executions, so that a proof needs it.
    #[must_use]
    pub fn could_be_faster(&self) -> bool {
        let mut threads = self.threads.keys();
        let mut kinds = self.kinds.iter();
        let has_any_pace =
            kinds.all(|kind| kind.any_pace && kind.handlers.is_empty()) && !self.measures_time();
        self.timing.is_none()
            && !self.mode.has_fast_steps
            && !has_any_pace
            && !threads.all(|thread| self.states_lockstep(thread))
    }

    /// Whether a thread can be delayed before each step for any time.
    #[must_use]
    pub fn can_stall(&self, thread: ThreadId) -> bool {
        let rules = self.adversary.pauses.iter();
        let unlimited = rules.filter(|it| it.count.is_none() && it.length != Some(0));
        let (mut targets, own) = (
            unlimited.flat_map(|it| &it.of),
            self.pauses_of_thread(thread),
        );
        self.kind_of_thread(thread).any_pace
            || targets.any(|it| own.contains(it) && self.pause_gap(*it).is_none())
    }

    /// Whether the model states a duration or reads a clock, so that the length of a step has a meaning.
    ///
    /// The length of a fault does not count: allowing one must not make any client faster.
    #[must_use]
    pub fn measures_time(&self) -> bool {
        let mut rules = self.services.iter().flat_map(|it| &it.acts);
        let mut properties = self.properties.named.iter();
        let mut reads_clock = false;
        self.each_expression(&mut |_, it| reads_clock |= *it == Expr::Now);
        reads_clock
            || self.kinds.iter().any(|kind| kind.is_lockstep)
            || self.reachable_lines().any(|it| has_duration(self, it))
            || rules.any(|it| it.within > 0)
            || self.network.delays.iter().flatten().any(|it| !it.endless)
            || properties.any(|it| matches!(it.kind, PropertyKind::Response(Some(_))))
    }

    /// The program without pauses, in which threads and handlers run at any pace. It has every execution of the original,
    /// less the pauses.
    #[must_use]
    pub fn at_any_pace(&self) -> Program {
        let mut program = self.clone();
        program.adversary.pauses.clear();
        program.kinds.iter_mut().for_each(|it| it.any_pace = true);
        program.mode.has_slow_handlers = true;
        program
    }

    /// Whether every client can be paused, with its handlers, any number of times.
    #[must_use]
    pub fn has_unlimited_pauses(&self) -> bool {
        let rules = &self.adversary.pauses;
        let mut clients = self.clients.keys();
        rules
            .iter()
            .all(|it| it.count.is_none() && it.length != Some(0))
            && clients.all(|it| self.allows_pause(&self.pauses_of_client(it)))
    }
}

fn has_duration(program: &Program, line: &Instruction) -> bool {
    match line {
        // A thread's `wait 0..any` is an optional `wait 1..any`.
        Instruction::Wait { least, most } => {
            most.is_some() || !matches!(least, Expr::Value(Literal::Number(..=1)))
        }
        Instruction::Grant {
            length, promised, ..
        } => length.is_some() || promised.is_some(),
        Instruction::StartTimer(..) => true,
        Instruction::Await { within, .. } => within.is_some(),
        Instruction::Notify { within, .. } => *within > 0,
        Instruction::Call(call) => program.can_time_out(call),
        _ => false,
    }
}
