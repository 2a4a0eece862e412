//! `stale-read`: a client serves a version that has lacked an accepted write ever since its request began.

use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::monitor::{Monitor, MonitorResult};
use crate::interpreter::observation::Observation;

/// Stateless: reads the bases in the ghost state.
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
