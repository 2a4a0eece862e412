//! The states and actions of the graph that both pages show.

use std::sync::Arc;

use fencepost_semantics::interpreter::{Event, ProductState};

/// The state of each observer; `None` once the path has left the bounds of its search.
pub(super) type Observed = Vec<Option<ProductState>>;

/// A normalised state of all searches.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Position {
    pub node: ProductState,
    pub observed: Observed,
}

#[derive(Clone, Debug)]
pub(super) struct Action {
    pub events: Arc<[Event]>,
    /// Where a shortcut leads.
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
