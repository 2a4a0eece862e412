//! The states and actions of the graph that both pages of `explore` show: the timeline and
//! stateright's Explorer.
//!
//! A check can need several searches. The first search defines the graph. Every other search is
//! an *observer*, which follows the same events to show where its own property is violated. A
//! `ProductState` is a state of the model together with the monitors of a search's properties.

use std::sync::Arc;

use fencepost_semantics::interpreter::{Event, ProductState};

/// The state of each observer; `None` once the path has left the bounds of its search.
pub(super) type Observed = Vec<Option<ProductState>>;

/// A normalised state of all searches.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Position {
    /// The state in the first search.
    pub node: ProductState,
    pub observed: Observed,
}

/// An edge of the graph. It is either one event, or a *shortcut*, which combines a wait or a run of
/// repeated steps of a counterexample into a single action.
#[derive(Clone, Debug)]
pub(super) struct Action {
    pub events: Arc<[Event]>,
    /// The position that a shortcut leads to. `None` if the action is not a shortcut.
    pub target: Option<Arc<Position>>,
}

impl From<Event> for Action {
    fn from(event: Event) -> Action {
        Action {
            events: Arc::new([event]),
            target: None,
        }
    }
}
