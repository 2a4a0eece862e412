//! `belief-overlap`: clients or rival threads that exclude each other act as holders at the same instant.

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
            let threads = |client, lock| {
                ghost
                    .rivals
                    .holders(&*memory, client, lock)
                    .filter(|it| it.1 == 1)
                    .map(|it| it.0)
            };
            let count = |client| threads(client, lock).count().max(1);
            let others = || {
                ghost
                    .conflicting(client, lock)
                    .filter(|it| ghost.beliefs.believes(memory, it.0, it.1))
            };
            let mut siblings = ghost
                .sharing
                .conflicts(lock)
                .flat_map(|it| threads(client, it));
            others().any(|it| it.1 != lock)
                || count(client) + others().map(|it| count(it.0)).sum::<usize>()
                    > ghost.sharing.permits(lock)
                || siblings.any(|other| threads(client, lock).any(|it| it != other))
        });
        overlaps.into()
    }

    fn add_footprint(&self, ghost: &GhostState, input: &Input<'_>, footprint: &mut Footprint) {
        if let Some((client, lock)) = begins(input) {
            for (other, lock) in ghost.conflicting(client, lock) {
                ghost.beliefs.add_reads(other, lock, footprint);
                ghost.rivals.add_reads(other, lock, footprint);
            }
            for lock in ghost.sharing.family(lock) {
                ghost.rivals.add_reads(client, lock, footprint);
            }
        }
    }
}
