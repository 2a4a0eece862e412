//! `lost-update`: an accepted write was computed from a snapshot that another accepted write had
//! replaced.

use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::{Monitor, MonitorResult};
use crate::interpreter::observation::Observation;

/// Stateless: reads the snapshot ghost state.
#[derive(Debug)]
pub(super) struct LostUpdate;

impl Monitor for LostUpdate {
    fn check(&self, ghost: &GhostState, memory: &mut [u16], input: &Input<'_>) -> MonitorResult {
        match *input.seen {
            Observation::Wrote { thread, data, from } => ghost
                .snapshots
                .is_replaced(memory, thread, data, from)
                .into(),
            _ => MonitorResult::Holds,
        }
    }

    fn add_footprint(&self, ghost: &GhostState, input: &Input<'_>, footprint: &mut Footprint) {
        if let Observation::Wrote { thread, data, .. } = *input.seen {
            ghost.snapshots.add_reads(thread, data, footprint);
        }
    }
}
