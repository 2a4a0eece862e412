//! Executes the events between scheduled client steps: `happens` entries, deliveries and urgent actions.
//!
//! A *schedule* is a file that fixes one execution of a model, in time units called *ticks*. Its `happens` entries name events other
//! than client steps, such as a crash, in the words of a timeline. An event can have several accepted *wordings*. An event is *enabled*
//! if the model allows it in the current state, and to *fire* it is to execute it. An *urgent* event must happen before time can pass.

use std::cmp::Reverse;

use fencepost_document::collections::OrderBy;
use fencepost_language::program::ClientId;
use fencepost_language::program::clocks::Rate;
use fencepost_semantics::interpreter::{Event, Observation, runs_action};
use fencepost_trace::event_wordings;

use crate::executor::Executor;
use crate::obstacle::{Obstacle, Reason, SchedulePart};
use crate::plan::ScheduledEvent;

impl Executor<'_> {
    /// Fires the events that precede the clients' steps in a tick: scheduled events, arrivals of messages and urgent events.
    pub(super) fn begin_tick(&mut self) {
        self.alternatives.clear();
        // Bounded, in case the model never lets time pass.
        for _ in 0..1_000 {
            if self.fire_scheduled_event() {
                continue;
            }
            let enabled = self.enabled();
            // A message arrives now, unless its receiver ignores the reply or the schedule mentions the message in a later tick.
            let waits = |event: &&Event| {
                let arrives = matches!(event, Event::Deliver { .. })
                    && !self.node.state.ignores_reply(&self.model.program, event);
                !arrives || self.is_scheduled_later(event)
            };
            let is_not_urgent =
                |event: &Event| matches!(event, Event::Act { .. } | Event::Pause(_) | Event::Tick);
            let next = match enabled.iter().find(|event| !waits(event)) {
                Some(arrival) => Some(arrival.clone()),
                None if matches!(enabled.first(), Some(Event::Begin { .. })) => {
                    self.true_time(&enabled)
                }
                // Urgent events fire regardless of the schedule.
                None if !enabled.iter().any(is_not_urgent) => enabled
                    .first()
                    .filter(|it| !runs_action(&self.model.program, it))
                    .cloned(),
                None => None,
            };
            match next {
                Some(event) => self.fire(event),
                None => return,
            }
        }
    }

    /// Fires the first pending `happens` entry of this tick that is enabled. Returns whether there was one.
    pub(super) fn fire_scheduled_event(&mut self) -> bool {
        let plan = self.plan;
        let due = plan
            .happens
            .iter()
            .enumerate()
            .filter(|(at, entry)| entry.tick == self.tick && !self.fired[*at]);
        let due: Vec<_> = due.collect();
        if due.is_empty() {
            return false;
        }
        let enabled = self.described_events();
        // An event whose wording equals the entry is preferred to an event whose wording only begins with the entry.
        let found = due.into_iter().find_map(|(at, entry)| {
            let exact = enabled
                .iter()
                .find(|(_, wordings)| wordings.contains(&entry.what));
            let more = || {
                enabled
                    .iter()
                    .find(|(_, wordings)| wordings.iter().any(|it| entry.is(it)))
            };
            Some((at, exact.or_else(more)?.0.clone()))
        });
        let Some((at, event)) = found else {
            for (event, wordings) in enabled {
                let what = without_outcome(&event, &wordings[0]);
                if !self.alternatives.contains(&what) {
                    self.alternatives.push(what);
                }
            }
            return false;
        };
        self.fired[at] = true;
        self.fire(event);
        true
    }

    fn described_events(&self) -> Vec<(Event, Vec<String>)> {
        let is_no_step = |event: &Event| {
            !matches!(
                event,
                Event::Act { .. } | Event::Pause(_) | Event::Resume(_) | Event::Tick
            ) && event.as_time().is_none()
        };
        let events = self.enabled().into_iter().filter(is_no_step);
        events
            .filter_map(|event| {
                let wordings = event_wordings(&self.product, &self.node, &event);
                (!wordings.is_empty()).then_some((event, wordings))
            })
            .collect()
    }

    /// Whether the schedule delivers or loses this message in a later tick.
    pub(super) fn is_scheduled_later(&self, event: &Event) -> bool {
        let later = |entry: &&ScheduledEvent| entry.tick > self.tick;
        let mut later = self.plan.happens.iter().filter(later).peekable();
        if later.peek().is_none() {
            return false;
        }
        let wordings = event_wordings(&self.product, &self.node, event);
        wordings
            .first()
            .is_some_and(|description| later.any(|entry| entry.is_about(description)))
    }

    /// Prefers the initial state with accurate clocks and each variable's first value.
    pub(super) fn true_time(&self, enabled: &[Event]) -> Option<Event> {
        let is_skew = |seen: &Observation| {
            matches!(*seen, Observation::ClockSet { rate, ahead, .. }
                if ahead != 0 || rate != Rate::TRUE)
        };
        let is_true = |event: &&Event| {
            let mut seen = Vec::new();
            let step = self.product.step_for_people(&self.node, event, &mut seen);
            step.is_ok() && !seen.iter().any(is_skew)
        };
        let truth = enabled.iter().find(is_true);
        truth.or(enabled.first()).cloned()
    }

    /// Fails if a `happens` entry of this tick has not fired. The error suggests the enabled events, the most similar first.
    pub(super) fn check_events_fired(&self) -> Result<(), Obstacle> {
        let mut happens = self.plan.happens.iter().zip(&self.fired);
        let missing = |(entry, has): (&ScheduledEvent, &bool)| entry.tick == self.tick && !has;
        let Some(at) = happens.position(missing) else {
            return Ok(());
        };
        let what = self.plan.happens[at].what.clone();
        let mut others = self.alternatives.clone();
        others.order_by(|other| Reverse(words_in_common(other, &what)));
        let reason = Reason::NotEnabled { what, others };
        Err(Obstacle {
            last: None,
            ..self.obstacle(ClientId(0), SchedulePart::Happening(at), reason)
        })
    }

    /// Runs rules and secondary threads until time can pass.
    pub(super) fn run_background(&mut self) {
        // Only the schedule may fire these events, which include the steps of each client's main thread.
        let is_planned = |event: &Event| match event {
            Event::Act { thread, .. } => self
                .model
                .program
                .clients
                .iter()
                .any(|client| client.threads.start == *thread),
            Event::Proceed { .. } | Event::Handle { .. } => false,
            Event::Serve { .. } => runs_action(&self.model.program, event),
            _ => true,
        };
        // Bounded, in case the model never lets time pass.
        for _ in 0..1_000 {
            if self.is_enabled(&Event::Tick) {
                return;
            }
            let next = self.enabled().into_iter().find(|event| !is_planned(event));
            match next {
                Some(event) => self.fire(event),
                None => return,
            }
        }
    }
}

/// The part of an event's description that names it.
pub fn without_outcome(event: &Event, description: &str) -> String {
    let parts = match event {
        // These descriptions start with "actor: ".
        Event::Serve { .. } | Event::Fault { .. } | Event::Handle { .. } => 2,
        _ => 1,
    };
    description
        .split(": ")
        .take(parts)
        .collect::<Vec<_>>()
        .join(": ")
}

fn words_in_common(one: &str, other: &str) -> usize {
    let words: Vec<&str> = other.split([' ', ',']).collect();
    let common = one.split([' ', ',']).filter(|word| words.contains(word));
    common.count()
}
