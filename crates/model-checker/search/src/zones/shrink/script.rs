//! A [`Script`]: the events of a path, described so that they can be recognised after others have been removed.
//!
//! Shrinking a counterexample edits its script and replays the result. A *location* is a state of the model without the ages of its
//! timers, and an *edge* is a step from one location to the next. An *action* is an event before its choices are made, and each way
//! of making them gives an edge. An *entry* of a script names an action and remembers which outcome it had. A *busy loop* is a
//! cycle that one thread can run alone, such as polling.

use std::collections::BTreeSet;

use fencepost_language::program::{Pc, ThreadId};
use fencepost_semantics::interpreter::Event;
use fencepost_semantics::interpreter::timed::Site;

use crate::hints::Clocks;
use crate::zones::automaton::Automaton;
use crate::zones::edge::{Edge, EdgeId, LocationId};

#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Script {
    pub(super) entries: Vec<Entry>,
    pub(super) clocks: Clocks,
    /// The threads whose busy loops must have no faults.
    pub(super) reliable: BTreeSet<ThreadId>,
}

#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Entry {
    /// The edge in the path that the script was made from.
    pub(super) edge: EdgeId,
    pub(super) action: ActionKey,
    /// The thread that takes the event, or to which it happens.
    pub(super) thread: Option<ThreadId>,
    /// Whether a replay takes any outcome without a fault, instead of the outcome of `edge`.
    pub(super) omits_fault: bool,
}

/// Identifies an action independently of the positions of timers and messages.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) enum ActionKey {
    Step(ThreadId, Pc),
    /// The delivery of a message, identified by the link on which it travels.
    Delivery(Option<usize>),
    Expiry(Site),
    Other(Event),
}

impl ActionKey {
    pub(super) fn of(
        automaton: &Automaton,
        at: LocationId,
        event: &Event,
        guard: Option<usize>,
    ) -> ActionKey {
        match (event, guard) {
            (&Event::Act { thread, .. }, _) => ActionKey::Step(thread, automaton.pc(at, thread)),
            (Event::Deliver { message, .. }, _) => {
                ActionKey::Delivery(automaton.program().network.link_of(*message))
            }
            (_, Some(timer)) => ActionKey::Expiry(automaton.timers(at)[timer].site),
            _ => ActionKey::Other(event.without_choices()),
        }
    }
}

impl Entry {
    pub(super) fn of(automaton: &Automaton, id: EdgeId) -> Entry {
        let edge = &automaton.edges[id];
        let thread = match edge.event {
            Event::Pause(of) | Event::Resume(of) => {
                automaton.program().threads_paused_by(of).next()
            }
            _ => automaton.thread(edge.from, &edge.event, edge.guard),
        };
        Entry {
            edge: id,
            action: ActionKey::of(automaton, edge.from, &edge.event, edge.guard),
            thread,
            omits_fault: false,
        }
    }

    /// Whether an edge of this entry's action has the entry's outcome. The executed code is compared too, because it distinguishes
    /// a granted request from a rejected request.
    pub(super) fn has_outcome(&self, automaton: &Automaton, edge: &Edge) -> bool {
        let own = &automaton.edges[self.edge];
        if self.omits_fault || matches!(self.action, ActionKey::Expiry(_)) {
            edge.faults == 0
        } else {
            (own.code, own.faults, own.event.choices())
                == (edge.code, edge.faults, edge.event.choices())
        }
    }
}

/// Whether a thread has to take a step soon.
pub(super) fn has_deadline(automaton: &Automaton, at: LocationId, thread: ThreadId) -> bool {
    let mut timers = automaton.timers(at).iter();
    timers.any(|it| it.site == Site::Step(thread))
}

/// Whether there are two threads, and they belong to one client.
pub(super) fn share_client(automaton: &Automaton, threads: [Option<ThreadId>; 2]) -> bool {
    let all = &automaton.program().threads;
    let [one, other] = threads.map(|it| Some(all.get(it?)?.client));
    one.is_some() && one == other
}
