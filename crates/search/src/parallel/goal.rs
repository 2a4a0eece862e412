//! When a search ends, and what it does about cycles.

use fencepost_semantics::property::CheckSet;

use crate::engine::{Pass, Until};
use crate::turn::Turn;

/// What a search is looking for.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Goal {
    /// Unless it must be complete, the search also ends with a level that refutes a speculation of the compiler.
    pub(super) until: Until,
    /// It ends with the first level after which more states are stored.
    pub(super) enough_states: Option<usize>,
    pub(super) turn: Option<Turn>,
    /// See [`Pass::urgent`].
    pub(super) urgent: (CheckSet, usize),
    pub(super) builds_paths: bool,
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
            mode: match pass.builds_lassos {
                true => LivenessMode::FindLassos,
                false => LivenessMode::RuleOut,
            },
        }
    }

    /// The part of a pass that a cluster can share.
    pub(crate) fn without_cycles(pass: &Pass) -> Goal {
        Goal {
            mode: LivenessMode::LeaveOpen,
            ..Goal::of(pass)
        }
    }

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

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LivenessMode {
    /// Find the cheapest lasso of each property.
    FindLassos,
    /// Only prove the absence of cycles; leave other properties open.
    RuleOut,
    /// Do not look for cycles.
    LeaveOpen,
}
