//! The monitor of `lost-update`: an accepted write replaces a value that the writer has not taken into account.
//!
//! The *basis* of a write is the version of the data from which it was computed. An update is lost if the replaced version is
//! neither the basis nor an ancestor of the basis. The checker's *ghost state* records the bases, in the numbered slots of
//! `memory`. A *footprint* is the set of slots that the check can read or write.

use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::monitor::{Monitor, MonitorResult};
use crate::interpreter::observation::Observation;

/// This monitor does not have any state of its own, and only reads the bases in the ghost state.
#[derive(Debug)]
pub(super) struct LostUpdate;

impl Monitor for LostUpdate {
    fn check(&self, ghost: &GhostState, memory: &mut [u16], input: &Input<'_>) -> MonitorResult {
        let applies = matches!(input.seen, Observation::Wrote { .. });
        (applies && ghost.bases.is_outdated(memory, input.seen) != 0).into()
    }

    fn add_footprint(&self, ghost: &GhostState, input: &Input<'_>, footprint: &mut Footprint) {
        if let Observation::Wrote { .. } = input.seen {
            ghost.bases.add_check_footprint(input.seen, footprint);
        }
    }
}
