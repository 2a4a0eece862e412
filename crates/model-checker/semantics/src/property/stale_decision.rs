//! The monitor of `stale-decision`: a write or an external effect relies on an earlier read, and another holder of the lock has
//! replaced the value since that read.
//!
//! The checker's *ghost state* records these reads in its component `decisions`, in the numbered slots of `memory`. A *footprint*
//! is the set of slots that the check can read or write.

use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::monitor::{Monitor, MonitorResult};

/// This monitor does not have any state of its own, and only reads the decisions in the ghost state.
#[derive(Debug)]
pub(super) struct StaleDecision;

impl Monitor for StaleDecision {
    fn check(&self, ghost: &GhostState, memory: &mut [u16], input: &Input<'_>) -> MonitorResult {
        (ghost.decisions.is_stale(memory, input.seen) != 0).into()
    }

    fn add_footprint(&self, ghost: &GhostState, input: &Input<'_>, footprint: &mut Footprint) {
        // When it is evaluated on a footprint instead of `memory`, the test returns the slots on which it depends.
        let reads = ghost.decisions.is_stale(footprint, input.seen);
        footprint.reads.extend(reads.0);
    }
}
