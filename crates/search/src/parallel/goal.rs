//! When a search ends, and what it does about cycles.

use crate::engine::{Pass, Until};

/// What a search is looking for.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Goal {
    /// Unless it must be complete, the search also ends with a level that refutes a speculation of the compiler.
    pub(super) until: Until,
    /// It ends with the first level after which more states are stored.
    pub(super) enough_states: Option<usize>,
    pub(super) builds_paths: bool,
    pub(super) mode: LivenessMode,
}

impl Goal {
    pub(crate) fn of(pass: &Pass) -> Goal {
        Goal {
            until: pass.until,
            enough_states: pass.enough_states,
            builds_paths: pass.builds_paths,
            mode: match pass.builds_lassos {
                true => LivenessMode::FindLassos,
                false => LivenessMode::RuleOut,
            },
        }
    }

    /// Only process 0 would know that it can skip a later pass, so a cluster looks for cycles only if it builds lassos.
    pub(crate) fn in_cluster(pass: &Pass) -> Goal {
        match pass.builds_lassos {
            true => Goal::of(pass),
            false => Goal {
                mode: LivenessMode::LeaveOpen,
                ..Goal::of(pass)
            },
        }
    }

    pub(super) fn complete(mode: LivenessMode) -> Goal {
        Goal {
            until: Until::Complete,
            enough_states: None,
            builds_paths: true,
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
