//! [`TimeEvent::Repeat`], which stands for many rounds of polling, so that a path does not grow with a lease.
//!
//! A *round* is a sequence of events that ends in the state in which it began, except that all timers but the step
//! deadlines have run on. Only those timers can keep it from happening again. So if a round has just ended, it can
//! repeat any number of times before the first of them ends.

use fencepost_language::program::Program;
use fencepost_language::program::timing::Nanos;

use super::{Site, Timer};
use crate::interpreter::{Event, Product, State, TimeEvent};

impl State {
    /// Whether no timer ends during a repetition. That a round has just ended is up to [`Product::ends_with_round`].
    pub(super) fn has_time_to_repeat(&self, program: &Program, time: Nanos) -> bool {
        let rates = self.rates(program);
        let mut running = self
            .timers
            .iter()
            .filter(|it| !it.site.is_step() && it.site != Site::Dead);
        time > 0
            && self.timers.iter().any(|it| it.site.is_step())
            && running.all(|it| time < it.bounds(&rates).1 - it.age)
    }

    /// Whether the timers are those of an earlier state after a round of this length.
    pub fn is_round_after(&self, earlier: &State, period: Nanos) -> bool {
        let aged = earlier.timers.iter().map(|it| Timer {
            age: it.age + if it.site.is_step() { 0 } else { period },
            ..it.clone()
        });
        // A timer without an age could have been started again.
        period > 0
            && earlier
                .timers
                .iter()
                .all(|it| it.site.is_step() || it.age > 0)
            && aged.eq(self.timers.iter().cloned())
    }
}

impl Product {
    /// Whether a path ends with a round that fits a whole number of times into `time`.
    pub fn ends_with_round(&self, path: &[Event], time: Nanos) -> bool {
        let (mut node, mut states) = (self.initial(), Vec::new());
        for event in path {
            let Ok(next) = self.step(&node, event) else {
                return false;
            };
            states.push(std::mem::replace(&mut node, next).state);
        }
        let mut period = 0;
        states
            .into_iter()
            .zip(path)
            .rev()
            .any(|(mut earlier, event)| {
                period += event.duration().cast_signed();
                node.state.is_round_after(&earlier, period) && time % period == 0 && {
                    earlier.timers.clone_from(&node.state.timers);
                    earlier == node.state
                }
            })
    }
}

impl Event {
    /// The length of a [`TimeEvent::Repeat`].
    pub fn as_repetition(&self) -> Option<Nanos> {
        match self.as_time()? {
            TimeEvent::Repeat(time) => Some(time),
            _ => None,
        }
    }
}
