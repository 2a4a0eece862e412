//! Discrete time: the tick, which counts down timers, leases and delays, and the start and end of
//! pauses.
//!
//! A *tick* is the model's unit of time. A *countdown* holds the number of ticks that are left, and is 0 once it has expired. A
//! thread is *due* if it must take a step before the tick can end. In a *timed* program, which uses real durations, a countdown
//! holds a *handle* that refers to a timer instead.

use fencepost_language::program::{ClientId, LockId, PauseTarget, Ticks, Type};

use super::Observation;
use super::run::{Fallible, Run};
use super::state::{PausedState, Value};

impl Run<'_> {
    /// A pause begins: the threads that are due lose their step.
    pub(super) fn pause(&mut self, of: PauseTarget, rule: usize) {
        for thread in self.program().threads_paused_by(of) {
            if self.state.is_due(self.program(), thread) {
                self.state.threads[thread].acted = true;
            }
        }
        let it = &self.program().adversary.pauses[rule];
        let left = &mut self.state.pauses_left[rule];
        *left = left.map(|left| left - 1);
        let paused = PausedState {
            of,
            left: it.length,
        };
        let at = self
            .state
            .paused
            .binary_search(&paused)
            .unwrap_or_else(|at| at);
        self.state.paused.insert(at, paused);
        self.output.faults += 1;
        self.emit(Observation::Paused(of));
    }

    pub(super) fn resume(&mut self, of: PauseTarget) {
        self.state.paused.retain(|paused| paused.of != of);
        let program = self.program();
        self.state.start_pause_gap(program, of);
        self.emit(Observation::Resumed(of));
    }

    /// Ends the tick: advances all countdowns and lets every thread step again.
    pub(super) fn tick(&mut self) -> Fallible<()> {
        self.emit(Observation::Ticked);
        self.tick_of_clocks();
        let program = self.program();
        self.state.shrink_gaps(program);
        let queues = self.state.clients.iter_mut().flat_map(|it| &mut it.notices);
        for pending in queues.flatten() {
            pending.late = pending.late.map(|late| late.saturating_sub(1));
        }
        for thread in &mut self.state.threads {
            thread.acted = false;
        }
        let messages = self.state.messages.iter_mut().flatten();
        messages.for_each(|message| message.way.tick());
        self.tick_of_pauses();
        self.tick_of_partition();
        Ok(())
    }

    fn tick_of_pauses(&mut self) {
        let mut resumed = Vec::new();
        for paused in &mut self.state.paused {
            match paused.left {
                Some(1) => resumed.push(paused.of),
                Some(left) => paused.left = Some(left - 1),
                None => {}
            }
        }
        for of in resumed {
            self.resume(of);
        }
        self.state.paused.sort_unstable();
    }
}

/// The time that has passed for the countdowns on one clock.
#[derive(Clone, Copy, Debug)]
pub(super) struct Elapsed {
    /// Ticks on the local clock; negative for a backward jump.
    pub(super) own: i32,
    /// Ticks of true time.
    pub(super) real: i32,
    /// In a timed program, the handle of the timer that expires. Otherwise 0.
    pub(super) ends: Ticks,
}

impl Elapsed {
    /// Advances a countdown. An expired countdown stays expired.
    pub(super) fn off(self, left: Ticks) -> Ticks {
        match left {
            0 => 0,
            left if left == self.ends => 0,
            left => u16::try_from((i32::from(left) - self.own).max(0)).unwrap_or(u16::MAX),
        }
    }
}

/// A lease that has expired: the first lock of its variable, the position of the field in that variable, and the client that had
/// the lease.
pub(super) type ExpiredField = (LockId, usize, ClientId);

/// Advances the timers within a value and collects the locks that expire.
pub(super) fn pass(
    ty: &Type,
    value: &mut Value,
    elapsed: Elapsed,
    expired: &mut Vec<ExpiredField>,
) {
    pass_in_table(ty, value, 0, elapsed, expired);
}

/// As [`pass`]; `offset` is the value's index in the enclosing tables.
fn pass_in_table(
    ty: &Type,
    value: &mut Value,
    offset: usize,
    elapsed: Elapsed,
    expired: &mut Vec<ExpiredField>,
) {
    match (ty, value) {
        (Type::Grant(lock), Value::Grant { to, left }) => {
            if let (Some(client), Some(before)) = (*to, *left) {
                *left = Some(elapsed.off(before));
                if *left == Some(0) {
                    (*to, *left) = (None, None);
                    expired.push((*lock, offset, client));
                }
            }
        }
        (Type::Timer(_), Value::Timer(left)) => *left = elapsed.off(*left),
        (Type::Instant { past, .. }, Value::Instant(at)) => {
            *at = (*at - elapsed.real).max(-i32::from(*past));
        }
        (Type::Table(_, of), Value::Table(parts)) => {
            let each = parts.len();
            for (at, part) in (0..each).zip(parts) {
                pass_in_table(of, part, offset * each + at, elapsed, expired);
            }
        }
        (Type::Record(fields), Value::Record(parts)) => {
            for ((_, of), part) in fields.iter().zip(parts) {
                pass_in_table(of, part, 0, elapsed, expired);
            }
        }
        (Type::Queue(of, _) | Type::Set(of, _), Value::List(members)) => {
            for member in members {
                pass_in_table(of, member, 0, elapsed, expired);
            }
        }
        _ => {}
    }
}
