//! Finds the timers that clock drift has made shorter or longer, for the explanation of a counterexample.
//!
//! An actor sets a timer with a range of durations. With *drift*, the actor's clock runs fast or slow, so the timer can fire
//! outside that range. The *history* has a `Record` for each thing that happens to an actor, and the record's field `made` says
//! what happened.

use std::ops::Range;
use std::time::Duration;

use stateright::actor::model_timeout;

use super::Story;
use crate::output::history::Record;
use crate::semantics::step::Input;
use crate::semantics::value::Value;

impl Story<'_> {
    /// One sentence for each timer that has fired too early or is late. A system without a tick does not model time, and so has
    /// no drift.
    pub(super) fn drifts(&self) -> Vec<String> {
        if self.timeline.plan.machine.settings.tick.is_none() {
            return Vec::new();
        }
        let mut drifts = Vec::new();
        for (index, record) in self.timeline.history.iter().enumerate() {
            for (timer, range) in &record.timers {
                // Skip a cancellation (`None`), a `model_timeout()`, which may fire at any time, and a move in which the actor
                // crashes.
                if let Some(range) = range
                    && *range != model_timeout()
                    && record.made.crash.is_none()
                {
                    drifts.extend(self.drift(index, timer, range));
                }
            }
        }
        drifts
    }

    /// Describes the drift of the timer that the record at `index` sets. Returns `None` if the timer does not need drift to
    /// explain it.
    fn drift(&self, index: usize, timer: &Value, range: &Range<Duration>) -> Option<String> {
        let history = &self.timeline.history;
        let (actor, start) = (history[index].made.actor, history[index].time);
        let fires = |record: &Record| record.made.input == Input::Timeout(timer.clone());
        // The timer ends when it fires, when its actor crashes, or when the actor sets it again or cancels it.
        let end = history[index + 1..].iter().find(|later| {
            later.made.actor == actor
                && (fires(later)
                    || later.made.input == Input::Crash
                    || later.made.crash.is_some()
                    || later.timers.iter().any(|(other, _)| other == timer))
        });
        let length = end.map_or(self.timeline.now, |end| end.time) - start;
        let subject = format!("{}'s timer {timer:?} drifts", self.names[actor]);
        if length < range.start && end.is_some_and(fires) {
            Some(format!(
                "{subject}, and fires after {length:?} instead of {:?}",
                range.start
            ))
        } else if length > range.end && !self.is_paused_after(actor, start + range.end) {
            Some(format!(
                "{subject}, and is late when it is due{}",
                self.at(start + range.end)
            ))
        } else {
            None
        }
    }

    /// Whether the actor is paused at the end of that instant.
    fn is_paused_after(&self, actor: usize, instant: Duration) -> bool {
        let newest_first = self.timeline.history.iter().rev();
        let mut own =
            newest_first.filter(|record| record.made.actor == actor && record.time <= instant);
        own.find_map(|record| match record.made.input {
            Input::Pause(_) | Input::Hold(_) => Some(true),
            Input::Resume | Input::Crash => Some(false),
            _ => None,
        }) == Some(true)
    }
}
