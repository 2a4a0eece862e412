//! Executes the events between scheduled client steps: `happens` entries, deliveries and urgent actions.

use std::cmp::Reverse;

use fencepost_semantics::interpreter::Event;
use fencepost_trace::describe_next;

use super::obstacle::{Obstacle, SchedulePart, Trouble};
use super::plan::ScheduledEvent;
use super::walk::Walk;

impl Walk<'_> {
    pub(super) fn begin_tick(&mut self) {
        self.could.clear();
        // Bounded, in case the model never lets time pass.
        for _ in 0..1_000 {
            if self.happens_as_written() {
                continue;
            }
            let possible = self.possible();
            let waits = |event: &&Event| {
                let arrives = matches!(event, Event::Deliver { .. });
                !arrives || self.is_written_for_later(event)
            };
            let is_no_haste =
                |event: &Event| matches!(event, Event::Act { .. } | Event::Pause(_) | Event::Tick);
            let next = match possible.iter().find(|event| !waits(event)) {
                Some(arrival) => Some(arrival.clone()),
                None if matches!(possible.first(), Some(Event::Begin { .. })) => {
                    self.true_time(&possible)
                }
                // Urgent events fire regardless of the schedule.
                None if !possible.iter().any(is_no_haste) => possible.first().cloned(),
                None => None,
            };
            match next {
                Some(event) => self.happen(event),
                None => return,
            }
        }
    }

    /// Fires the first pending `happens` entry of this tick that is enabled. Returns whether there was one.
    pub(super) fn happens_as_written(&mut self) -> bool {
        let plan = self.plan;
        let due = plan
            .happens
            .iter()
            .enumerate()
            .filter(|(at, happening)| happening.tick == self.tick && !self.has_happened[*at]);
        let due: Vec<_> = due.collect();
        if due.is_empty() {
            return false;
        }
        let possible = self.possible_in_words();
        let found = due.into_iter().find_map(|(at, happening)| {
            let exact = possible.iter().find(|(_, told)| *told == happening.what);
            let more = || possible.iter().find(|(_, told)| happening.is(told));
            Some((at, exact.or_else(more)?.0.clone()))
        });
        let Some((at, event)) = found else {
            for (event, told) in possible {
                let what = without_outcome(&event, &told);
                if !self.could.contains(&what) {
                    self.could.push(what);
                }
            }
            return false;
        };
        self.has_happened[at] = true;
        self.happen(event);
        true
    }

    fn possible_in_words(&self) -> Vec<(Event, String)> {
        let is_no_step = |event: &Event| {
            !matches!(
                event,
                Event::Act { .. } | Event::Pause(_) | Event::Resume(_) | Event::Tick
            )
        };
        let events = self.possible().into_iter().filter(is_no_step);
        events
            .filter_map(|event| {
                let told = describe_next(&self.checked, &self.node, &event)?;
                Some((event, told))
            })
            .collect()
    }

    /// Whether the schedule delivers or loses this message in a later tick.
    fn is_written_for_later(&self, event: &Event) -> bool {
        let later = |happening: &&ScheduledEvent| happening.tick > self.tick;
        let mut later = self.plan.happens.iter().filter(later).peekable();
        if later.peek().is_none() {
            return false;
        }
        let told = describe_next(&self.checked, &self.node, event);
        told.is_some_and(|told| later.any(|happening| happening.is_about(&told)))
    }

    /// Prefers the initial state with accurate clocks and each variable's first value.
    fn true_time(&self, possible: &[Event]) -> Option<Event> {
        let is_true = |event: &&Event| {
            let told = describe_next(&self.checked, &self.node, event);
            told.is_some_and(|told| told.ends_with("all clocks show true time"))
        };
        let truth = possible.iter().find(is_true);
        truth.or(possible.first()).cloned()
    }

    pub(super) fn all_has_happened(&self) -> Result<(), Obstacle> {
        let mut happens = self.plan.happens.iter().zip(&self.has_happened);
        let missing =
            |(happening, has): (&ScheduledEvent, &bool)| happening.tick == self.tick && !has;
        let Some(at) = happens.position(missing) else {
            return Ok(());
        };
        let what = self.plan.happens[at].what.clone();
        let mut others = self.could.clone();
        others.sort_by_key(|other| Reverse(words_in_common(other, &what)));
        let trouble = Trouble::CannotHappen { what, others };
        Err(Obstacle {
            last: None,
            ..self.obstacle(0, SchedulePart::Happening(at), trouble)
        })
    }

    /// Runs server actions and secondary threads until time can pass.
    pub(super) fn by_themselves(&mut self) {
        let is_planned = |event: &Event| match event {
            Event::Act { thread, .. } => self
                .model
                .program
                .clients
                .iter()
                .any(|client| client.threads.start == *thread),
            Event::Proceed { .. } | Event::Handle { .. } | Event::Serve { .. } => false,
            _ => true,
        };
        // Bounded, in case the model never lets time pass.
        for _ in 0..1_000 {
            if self.is_possible(&Event::Tick) {
                return;
            }
            let next = self.possible().into_iter().find(|event| !is_planned(event));
            match next {
                Some(event) => self.happen(event),
                None => return,
            }
        }
    }
}

fn without_outcome(event: &Event, told: &str) -> String {
    let parts = match event {
        // These descriptions start with "actor: ".
        Event::Serve { .. } | Event::Fault { .. } | Event::Handle { .. } => 2,
        _ => 1,
    };
    told.split(": ").take(parts).collect::<Vec<_>>().join(": ")
}

fn words_in_common(one: &str, other: &str) -> usize {
    let words: Vec<&str> = other.split([' ', ',']).collect();
    let common = one.split([' ', ',']).filter(|word| words.contains(word));
    common.count()
}
