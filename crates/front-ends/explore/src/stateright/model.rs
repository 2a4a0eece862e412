//! Presents a Fencepost model as a [`stateright::Model`], so that stateright's Explorer can browse and search it.
//!
//! The actions have the same indices as in the first search of the check, so a counterexample is also a path here. The `Allowance`
//! limits how far stateright's search runs. `Failure::guard` records a panic in the model, and ends a search that has been stopped.

use std::fmt;
use std::sync::{Arc, OnceLock};

use fencepost_search::memory::MemoryGuard;
use fencepost_semantics::property::PropertyId;
use stateright::Model;

use super::allowance::Allowance;
use super::failure::Failure;
use super::state::State;
use super::view;
use crate::content::Content;

/// stateright shows this type's name as the name of the model.
pub(super) struct Fencepost {
    pub initial: Arc<State>,
    /// Liveness is left out: stateright's `eventually` does not detect cycles.
    properties: Vec<Safety>,
    memory: MemoryGuard,
    allowance: Allowance,
    failure: Failure,
}

struct Safety {
    id: PropertyId,
    /// Whether a path to the property is an example that was looked for, and not a violation.
    has_examples: bool,
    /// The first state that stateright found to violate or reach it.
    first: OnceLock<Arc<State>>,
}

/// An action refers to its state because `format_action` is not given one.
#[derive(Clone)]
pub(super) struct Action {
    index: usize,
    from: Arc<State>,
}

/// Only actions of one state are compared.
impl PartialEq for Action {
    fn eq(&self, other: &Action) -> bool {
        self.index == other.index
    }
}

impl fmt::Debug for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.index)
    }
}

type Condition = fn(&Fencepost, &Arc<State>) -> bool;

macro_rules! conditions {
    ($($index:literal)*) => { &[$(|model, state| model.condition($index, state)),*] };
}

/// stateright takes conditions as function pointers, so each property index needs its own.
const CONDITIONS: &[Condition] = conditions!(
    0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24 25 26 27 28 29 30 31
    32 33 34 35 36 37 38 39 40 41 42 43 44 45 46 47 48 49 50 51 52 53 54 55 56 57 58 59 60 61 62 63
);
pub(super) const MAX_PROPERTIES: usize = CONDITIONS.len();

impl Fencepost {
    pub(super) fn new(content: Arc<Content>, allowance: Allowance, failure: Failure) -> Fencepost {
        let safety = content.safety_properties().map(|it| Safety {
            id: it.id,
            has_examples: it.has_examples(),
            first: OnceLock::new(),
        });
        Fencepost {
            properties: safety.collect(),
            initial: State::initial(content),
            memory: MemoryGuard::default(),
            allowance,
            failure,
        }
    }

    /// Evaluates a property for stateright. Only the first violation is reported, because stateright would replace it with each
    /// later, longer violation.
    fn condition(&self, index: usize, state: &Arc<State>) -> bool {
        let property = &self.properties[index];
        let discovered = state.violated().iter().any(|it| it.id == property.id)
            && property.first.get_or_init(|| Arc::clone(state)) == state;
        // A `sometimes` property is discovered by `true`, an `always` property by `false`.
        discovered == property.has_examples
    }
}

impl Model for Fencepost {
    type State = Arc<State>;
    type Action = Action;

    fn init_states(&self) -> Vec<Arc<State>> {
        vec![Arc::clone(&self.initial)]
    }

    fn actions(&self, state: &Arc<State>, actions: &mut Vec<Action>) {
        let count = self.failure.guard(|| state.action_count());
        actions.extend((0..count).map(|index| Action {
            index,
            from: Arc::clone(state),
        }));
    }

    fn next_state(&self, state: &Arc<State>, action: Action) -> Option<Arc<State>> {
        Some(self.failure.guard(|| state.successor(action.index)))
    }

    /// Excludes nothing, but watches the search's size: stateright calls this for each state it generates.
    fn within_boundary(&self, _: &Arc<State>) -> bool {
        self.allowance.spend_within(&self.memory, &self.failure);
        true
    }

    fn properties(&self) -> Vec<stateright::Property<Fencepost>> {
        let asked = self.properties.iter().enumerate().map(|(index, property)| {
            if property.has_examples {
                stateright::Property::sometimes(property.id.name(), CONDITIONS[index])
            } else {
                stateright::Property::always(property.id.name(), CONDITIONS[index])
            }
        });
        let no_error: Condition = |_, state| state.error.is_none();
        let all = asked.chain([stateright::Property::always("no-model-error", no_error)]);
        // The guard ends a stopped search, which would otherwise report that these hold.
        self.failure.guard(|| all.collect())
    }

    fn format_action(&self, action: &Action) -> String {
        self.failure.guard(|| {
            let Action { index, from } = action;
            view::label(from, *index, &from.successor(*index))
        })
    }

    fn format_step(&self, state: &Arc<State>, action: Action) -> Option<String> {
        Some(
            self.failure
                .guard(|| view::text(&state.successor(action.index))),
        )
    }
}
