//! The timers of dead variables, in an interpreter that resets none.
//!
//! The search resets such a variable, so its paths have no event for the timer's expiry, and number the other timers
//! without it. To follow the same paths, a dead timer keeps running, comes after the others, and expires during the
//! delay that reaches its end. Code that reads it sees its true state, so a wrong dead set changes no value.

use fencepost_language::program::Program;
use fencepost_language::program::clocks::ClockOwner;

use super::countdowns::Countdowns;
use super::settle::clock_id;
use super::stamp::Reading;
use super::timer::{handle, timer_of};
use super::{Site, Timer};
use crate::interpreter::run::Run;
use crate::interpreter::{State, Value};

impl Run<'_> {
    /// Gives each running timer in a dead value a [`Site::Dead`] copy of its own, and stops tracking its instants.
    /// Does nothing in a tick program.
    pub(in crate::interpreter) fn mark_timers_dead(
        &mut self,
        value: &mut Value,
        owner: ClockOwner,
    ) {
        let program = self.program();
        let Some(timing) = &program.timing else {
            return;
        };
        match value {
            Value::Stamp(stamp) => {
                (stamp.reading, stamp.earlier) = (Reading::Untracked, Vec::new());
            }
            Value::Timer(countdown @ 1..) => {
                let timer = match timer_of(*countdown) {
                    Some(at) => Timer {
                        site: Site::Dead,
                        ..self.state.timers[at].clone()
                    },
                    None => {
                        let length = timing.duration(*countdown);
                        Timer::new(Site::Dead, length, length, clock_id(program, owner))
                    }
                };
                *countdown = handle(self.state.timers.len());
                self.state.timers.push(timer);
            }
            _ => {
                for part in value.parts_mut().into_iter().flatten() {
                    self.mark_timers_dead(part, owner);
                }
            }
        }
    }

    /// Ends the dead timers whose time is up.
    pub(super) fn expire_dead_timers(&mut self) {
        for at in 0..self.state.timers.len() {
            let timer = &self.state.timers[at];
            if timer.site == Site::Dead
                && timer.age >= timer.bounds(&self.state.rates(self.program())).1
            {
                self.state.timers[at].promises.clear();
                self.expire(at);
            }
        }
    }
}

impl State {
    /// Moves the dead timers behind the others.
    pub(super) fn move_dead_timers_last(&mut self, program: &Program) {
        let is_dead = |timer: &Timer| timer.site == Site::Dead;
        if !self.timers.iter().any(is_dead) {
            return;
        }
        let mut order: Vec<usize> = (0..self.timers.len()).collect();
        order.sort_by_key(|it| is_dead(&self.timers[*it]));
        self.timers.sort_by_key(is_dead);
        for timer in &mut self.timers {
            if let Site::Remainder { of, .. } = &mut timer.site {
                let new = (0..).zip(&order).find(|it| *it.1 == usize::from(*of));
                *of = new.expect("a remainder has a timer").0;
            }
        }
        self.each_countdown(program, |countdown| {
            let old = timer_of(*countdown.value);
            let new = order.iter().position(|it| Some(*it) == old);
            *countdown.value = handle(new.expect("every countdown has a timer"));
        });
    }
}
