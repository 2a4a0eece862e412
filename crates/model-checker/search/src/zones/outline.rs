//! The *outline* of a path is the list of its events without the events that happen by themselves:
//! the expiries of timers, the ends of waits (*wake-ups*), and the runs of a service's `when`
//! rules.
//!
//! The events that are left out are *movable*: with other durations, they can happen at other
//! places in the path. An outline can therefore be replayed in the same model with other durations.

use fencepost_semantics::interpreter::{Event, runs_rule};

use super::automaton::Automaton;
use super::edge::EdgeId;
use crate::hints::{Entry, Outline};

impl Outline {
    pub(super) fn of(automaton: &Automaton, path: &[EdgeId]) -> Outline {
        let edges = path.iter().filter(|it| !is_movable(automaton, **it));
        let entries = edges.map(|it| &automaton.edges[*it]).map(|it| Entry {
            // If a wake-up is merged with the thread's next step or pause, `then` has that event.
            event: it.then.as_ref().unwrap_or(&it.event).clone(),
            code: Some(it.code),
        });
        Outline(entries.collect())
    }
}

/// Whether an edge is only an expiry, a wake-up or a run of a `when` rule.
pub(super) fn is_movable(automaton: &Automaton, edge: EdgeId) -> bool {
    let edge = &automaton.edges[edge];
    (edge.wakes.is_some() || is_automatic(automaton, &edge.event))
        && edge.then.is_none()
        && edge.faults == 0
}

/// Whether an event is about time, such as an expiry, or runs a `when` rule.
pub(super) fn is_automatic(automaton: &Automaton, event: &Event) -> bool {
    event.as_time().is_some() || runs_rule(automaton.program(), event)
}
