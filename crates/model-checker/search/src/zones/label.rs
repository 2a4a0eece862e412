//! A [`Label`] identifies the same step in different rounds of a busy loop.
//!
//! A model with real durations is searched as a *timed automaton*. Its nodes are *locations*, which
//! are states without the ages of their timers, and its *edges* are the steps between them. A *busy
//! loop* is a cycle that one thread can run alone, such as polling. Other threads can move on
//! between two rounds, so the rounds have different edges, but they have the same labels.

use fencepost_language::program::{Pc, ThreadId};
use fencepost_semantics::interpreter::Event;
use fencepost_semantics::interpreter::timed::Site;

use super::automaton::Automaton;
use super::edge::EdgeId;

/// Identifies an edge independently of what other threads are doing.
#[derive(Clone, PartialEq)]
pub(super) struct Label {
    /// `Ok` has the event, and `Err` has the site of the timer that expires. `Err` does not mean an
    /// error here.
    what: Result<Event, Site>,
    /// The thread, and its program counter before and after.
    thread: Option<(ThreadId, [Pc; 2])>,
}

impl Label {
    pub(super) fn of(automaton: &Automaton, edge: EdgeId) -> Label {
        let edge = &automaton.edges[edge];
        let what = match (edge.event.as_time(), edge.guard) {
            (Some(_), Some(timer)) => Err(automaton.timers(edge.from)[timer].site),
            _ => Ok(edge.event.clone()),
        };
        let counters = |thread| [edge.from, edge.to].map(|it| automaton.pc(it, thread));
        let thread = automaton
            .thread(edge.from, &edge.event, edge.guard)
            .map(|it| (it, counters(it)));
        Label { what, thread }
    }
}
