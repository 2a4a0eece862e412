//! `stale-decision`: a write or an effect relies on an earlier read, whose value another holder has replaced since.

use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::monitor::{Monitor, MonitorResult};

/// Stateless: reads the decisions in the ghost state.
#[derive(Debug)]
pub(super) struct StaleDecision;

impl Monitor for StaleDecision {
    fn check(&self, ghost: &GhostState, memory: &mut [u16], input: &Input<'_>) -> MonitorResult {
        (ghost.decisions.is_stale(memory, input.seen) != 0).into()
    }

    fn add_footprint(&self, ghost: &GhostState, input: &Input<'_>, footprint: &mut Footprint) {
        let reads = ghost.decisions.is_stale(footprint, input.seen);
        footprint.reads.extend(reads.0);
    }
}
