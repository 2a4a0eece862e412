//! `lost-update`: an accepted write replaces a version that is neither its basis nor an ancestor of it.

use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::monitor::{Monitor, MonitorResult};
use crate::interpreter::observation::Observation;

/// Stateless: reads the bases in the ghost state.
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
