//! The [`stateright::Model`] behind the Explorer. It has the action indices of [`Product`].

use std::fmt;
use std::sync::{Arc, OnceLock};

use fencepost_search::memory::{self, MemoryGuard};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::Property;
use stateright::{Model, Path};

use super::failure::Failure;
use super::state::State;
use super::view;
use crate::explore::Listing;

/// stateright shows this type's name as the name of the model.
pub(super) struct Fencepost {
    initial: Arc<State>,
    /// Each safety property, with the first state that stateright found to violate it. Liveness is
    /// left out: stateright's `eventually` does not detect cycles.
    properties: Vec<(Property, OnceLock<Arc<State>>)>,
    listing: Listing,
    memory: MemoryGuard,
    failure: Failure,
}

/// An action carries its state because `format_action` is not given one.
#[derive(Clone, PartialEq)]
pub(super) struct Action {
    index: usize,
    from: Arc<State>,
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
);
const _: () = assert!(Property::ALL.len() <= CONDITIONS.len());

impl Fencepost {
    pub(super) fn new(product: Product, listing: Listing, failure: Failure) -> Fencepost {
        let safety = product
            .asked
            .iter()
            .filter(|property| !property.is_about_loops());
        Fencepost {
            properties: safety.map(|property| (property, OnceLock::new())).collect(),
            initial: State::initial(product),
            listing,
            memory: MemoryGuard::default(),
            failure,
        }
    }

    /// Reports only the first violation: stateright would replace it with each later, longer one.
    fn condition(&self, index: usize, state: &Arc<State>) -> bool {
        let (property, first) = &self.properties[index];
        let discovered = state.node.violated.contains(*property)
            && first.get_or_init(|| Arc::clone(state)) == state;
        // A `sometimes` property is discovered by `true`, an `always` property by `false`.
        discovered == property.is_note()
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

    /// Excludes nothing, but watches memory: stateright calls this for each state it generates.
    fn within_boundary(&self, _: &Arc<State>) -> bool {
        if self
            .memory
            .limit(|| memory::resident().unwrap_or(0) / 2)
            .is_some()
        {
            self.failure.raise(
                "\"Run to completion\" ran out of memory\n  run the command again and open the \
                 printed links, which do not need it",
            );
        }
        true
    }

    fn properties(&self) -> Vec<stateright::Property<Fencepost>> {
        let asked = self
            .properties
            .iter()
            .enumerate()
            .map(|(index, (property, _))| match property.is_note() {
                true => stateright::Property::sometimes(property.name(), CONDITIONS[index]),
                false => stateright::Property::always(property.name(), CONDITIONS[index]),
            });
        let no_error: Condition = |_, state| state.error.is_none();
        asked
            .chain([stateright::Property::always("no-model-error", no_error)])
            .collect()
    }

    fn format_action(&self, action: &Action) -> String {
        self.failure
            .guard(|| view::label(&action.from.successor(action.index)))
    }

    fn format_step(&self, state: &Arc<State>, action: Action) -> Option<String> {
        Some(
            self.failure
                .guard(|| view::text(&state.successor(action.index), &self.listing)),
        )
    }

    fn as_svg(&self, path: Path<Arc<State>, Action>) -> Option<String> {
        Some(
            self.failure
                .guard(|| view::drawing(path.last_state(), &self.listing)),
        )
    }
}
