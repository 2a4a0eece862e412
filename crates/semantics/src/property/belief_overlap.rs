//! `belief-overlap`: clients that exclude each other act as holders at the same instant.

use fencepost_language::program::{ClientId, LockId};

use super::beliefs::belief_change;
use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::{Monitor, MonitorResult};

/// Stateless: checks the other clients' beliefs when one begins.
#[derive(Debug)]
pub(super) struct BeliefOverlap;

/// The client that begins to act as holder of a lock.
fn begins(input: &Input<'_>) -> Option<(ClientId, LockId)> {
    belief_change(input.seen)
        .filter(|(_, _, now)| *now)
        .map(|(client, lock, _)| (client, lock))
}

impl Monitor for BeliefOverlap {
    fn check(&self, ghost: &GhostState, memory: &mut [u16], input: &Input<'_>) -> MonitorResult {
        let overlaps = begins(input).is_some_and(|(client, lock)| {
            ghost.is_excluded(client, lock, |other, lock| {
                ghost.beliefs.believes(memory, other, lock)
            })
        });
        overlaps.into()
    }

    fn add_footprint(&self, ghost: &GhostState, input: &Input<'_>, footprint: &mut Footprint) {
        if let Some((client, lock)) = begins(input) {
            for (other, lock) in ghost.conflicting(client, lock) {
                ghost.beliefs.add_reads(other, lock, footprint);
            }
        }
    }
}
