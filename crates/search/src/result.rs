//! The result of a parallel or symbolic search, before the engine adds coverage and bounds.

use std::collections::BTreeMap;
use std::time::Duration;

use super::Limit;
pub use fencepost_semantics::property::{Property, PropertySet};

/// The violations and statistics of a search.
#[derive(Clone, Debug)]
pub struct SearchResult {
    /// The properties checked.
    pub asked: PropertySet,
    /// Distinct states.
    pub states: usize,
    /// Transitions taken, including those to visited states.
    pub transitions: usize,
    /// Length of the longest cheapest path.
    pub depth: usize,
    /// The limit that stopped the search, if any. Counterexamples are then real but may not be
    /// minimal.
    pub cut_off: Option<Limit>,
    /// A counterexample for each violated property.
    pub violations: BTreeMap<Property, Choices>,
    /// Whether the counterexamples are minimal: fewest faults, then fewest steps.
    pub cheapest: bool,
    /// Whether symmetry reduction was on.
    pub reduced: bool,
    /// Undecided liveness properties: they need a search without client symmetry, or no lasso was
    /// requested.
    pub open: PropertySet,
    /// How long the search took.
    pub time: Duration,
}

impl SearchResult {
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

/// A path from the initial state.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Choices {
    /// The index of each transition among those of its state.
    pub choices: Vec<usize>,
    /// For a lasso, the position where the cycle starts.
    pub loop_from: Option<usize>,
}
