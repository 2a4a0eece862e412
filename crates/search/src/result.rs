//! What a search over slots and groups found.

use std::collections::BTreeMap;
use std::time::Duration;

use super::Limit;
pub use fencepost_semantics::property::{Property, PropertySet};

/// What a search found, and how much of the space it has seen.
#[derive(Clone, Debug)]
pub struct SearchResult {
    /// The properties that were asked.
    pub asked: PropertySet,
    /// Distinct states.
    pub states: usize,
    /// Transitions taken, those into states already seen included.
    pub transitions: usize,
    /// The most transitions that the cheapest path to any state has.
    pub depth: usize,
    /// What cut the search off; `None` if the whole space was explored. In a search that was cut off
    /// counterexamples are real, but there may be others that come first.
    pub cut_off: Option<Limit>,
    /// A counterexample of each violated property.
    pub violations: BTreeMap<Property, Choices>,
    /// Whether these counterexamples are the cheapest there are.
    pub cheapest: bool,
    /// Whether states that differ only in names were explored once.
    pub reduced: bool,
    /// Properties that were left open: an infinite execution may violate them, but only states in which
    /// clients keep their names tell, or nobody wants to know more.
    pub open: PropertySet,
    /// How long the search took.
    pub time: Duration,
}

impl SearchResult {
    /// Nothing was seen.
    pub(crate) fn nothing(asked: PropertySet) -> SearchResult {
        SearchResult {
            asked,
            states: 0,
            transitions: 0,
            depth: 0,
            cut_off: None,
            violations: BTreeMap::new(),
            cheapest: true,
            reduced: false,
            open: PropertySet::EMPTY,
            time: Duration::ZERO,
        }
    }
}

/// An execution from the initial state, as what is chosen in each state.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Choices {
    /// For each transition its position among those of its state.
    pub choices: Vec<usize>,
    /// For an infinite execution: the transitions from this position on are repeated for ever.
    pub loop_from: Option<usize>,
}
