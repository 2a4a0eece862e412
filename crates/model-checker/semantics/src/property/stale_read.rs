//! The monitor of `stale-read`: a client *serves* (hands out) a version of the data that is out of date. The version does not
//! include an accepted write, and this has been so ever since the client's request began.
//!
//! The *basis* of a thread is the version that it works with. The checker's *ghost state* records the bases, in the numbered
//! slots of `memory`. A *footprint* is the set of slots that the check can read or write.

use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::monitor::{Monitor, MonitorResult};
use crate::interpreter::observation::Observation;

/// This monitor does not have any state of its own, and only reads the bases in the ghost state.
#[derive(Debug)]
pub(super) struct StaleRead;

impl Monitor for StaleRead {
    fn check(&self, ghost: &GhostState, memory: &mut [u16], input: &Input<'_>) -> MonitorResult {
        let applies = matches!(input.seen, Observation::Served(..));
        (applies && ghost.bases.is_outdated(memory, input.seen) != 0).into()
    }

    fn add_footprint(&self, ghost: &GhostState, input: &Input<'_>, footprint: &mut Footprint) {
        if let Observation::Served(..) = input.seen {
            ghost.bases.add_check_footprint(input.seen, footprint);
        }
    }
}
