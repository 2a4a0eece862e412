//! The options of one parallel search: when it may end, and which counterexamples it builds.
//!
//! The driver requests each search with a `Pass`. A `Goal` is the part of that request which exploration and the
//! search for cycles need.
//!
//! - A *level* is the set of states of one cost, which counts faults first and then steps. A search that meets its goal
//!   still finishes the level, so that its result does not depend on the scheduling of its threads.
//! - A *path* is the counterexample to a safety property.
//! - A *lasso* is the counterexample to a liveness property: a path to a cycle, and that cycle.

use fencepost_semantics::property::CheckSet;

use crate::engine::{Pass, Until};
use crate::turn::Turn;

/// What a search is looking for.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Goal {
    /// Which violations end the search. Unless it must be complete, it also ends with a level in which a speculative
    /// assumption of the compiler fails, because it must then be repeated without that assumption.
    pub(super) until: Until,
    /// The search ends with the first level after which more than this many states are stored.
    pub(super) enough_states: Option<usize>,
    /// The size at which the search is suspended, so that the driver can try another one.
    pub(super) turn: Option<Turn>,
    /// See [`Pass::urgent`].
    pub(super) urgent: (CheckSet, usize),
    /// Whether a violation of safety gets its path. A search that only tries to prove needs none.
    pub(super) builds_paths: bool,
    /// Whether the limit on states waits for the end of a level, so that any number of processes stop at the same point.
    pub(super) finishes_levels: bool,
    pub(super) mode: LivenessMode,
}

impl Goal {
    pub(crate) fn of(pass: &Pass) -> Goal {
        Goal {
            until: pass.until,
            enough_states: pass.enough_states,
            turn: pass.turn,
            urgent: pass.urgent,
            builds_paths: pass.builds_paths,
            finishes_levels: pass.hints.finishes_levels,
            mode: if pass.builds_lassos {
                LivenessMode::FindLassos
            } else {
                LivenessMode::RuleOut
            },
        }
    }

    /// The part of a pass that a cluster can share. Cycle detection needs all states in one process.
    pub(crate) fn without_cycles(pass: &Pass) -> Goal {
        Goal {
            mode: LivenessMode::LeaveOpen,
            ..Goal::of(pass)
        }
    }

    /// A search of all reachable states, whichever violations it finds.
    pub(super) fn complete(mode: LivenessMode) -> Goal {
        Goal {
            until: Until::Complete,
            enough_states: None,
            turn: None,
            urgent: Default::default(),
            builds_paths: true,
            finishes_levels: false,
            mode,
        }
    }
}

/// What a search does about the cycles that violate liveness properties.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LivenessMode {
    /// Find the cheapest lasso of each property.
    FindLassos,
    /// Only prove the absence of cycles; leave other properties open.
    RuleOut,
    /// Do not look for cycles.
    LeaveOpen,
}
