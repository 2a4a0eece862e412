//! The released form of a parallel search's [`Findings`].

use std::collections::BTreeMap;
use std::time::Duration;

use fencepost_semantics::choice::Choice;
use fencepost_semantics::property::carrier;

use crate::counterexample::Counterexample;
use crate::findings::Findings;
use crate::limits::Limit;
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

impl From<Findings> for SearchResult {
    fn from(findings: Findings) -> SearchResult {
        let (open, cut_off) = (findings.open().into(), findings.limit());
        let path = |Counterexample { choices, loop_from }| Choices { choices, loop_from };
        let violations = carrier::table(&findings.violations).into_iter();
        SearchResult {
            asked: findings.asked.into(),
            states: findings.statistics.states,
            transitions: findings.statistics.transitions,
            depth: findings.statistics.depth,
            cut_off,
            violations: violations.map(|(key, it)| (key, path(it))).collect(),
            cheapest: !findings.may_be_suboptimal,
            reduced: findings.statistics.is_reduced,
            open: cut_off.map_or(open, |_| PropertySet::EMPTY),
            time: findings.statistics.time,
        }
    }
}

/// A path from the initial state.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Choices {
    /// The index of each transition among those of its state.
    pub choices: Vec<Choice>,
    /// For a lasso, the position where the cycle starts.
    pub loop_from: Option<usize>,
}
