//! `belief-overlap`: clients or rival threads that exclude each other act as holders at the same instant.

use fencepost_language::program::{ClientId, LockId};

use super::beliefs::belief_change;
use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::monitor::{Monitor, MonitorResult};
use crate::interpreter::observation::Observation;
use crate::interpreter::signal::Signal;

/// Stateless: checks the other clients' beliefs when one begins.
#[derive(Debug)]
pub(super) struct BeliefOverlap;

/// The client that begins to act as holder of a lock.
fn begins(seen: &Observation) -> Option<(ClientId, LockId)> {
    belief_change(seen)
        .filter(|(_, _, now)| *now)
        .map(|(client, lock, _)| (client, lock))
}

/// Whether a client that acts as holder is one too many.
fn overlaps(ghost: &GhostState, memory: &[u16], (client, lock): (ClientId, LockId)) -> bool {
    let workers = &ghost.workers;
    let threads = |client, lock| {
        let all = ghost.rivals.holders(memory, workers, client, lock);
        all.filter_map(|(thread, holds)| (holds == 1).then_some(thread))
    };
    let count = |client| threads(client, lock).count().max(1);
    let others = || {
        ghost.conflicting(client, lock).filter(|&(other, lock)| {
            ghost.beliefs.believes(memory, other, lock)
                || workers.any_at_work(memory, other, lock) == 1
        })
    };
    let mut siblings = ghost
        .sharing
        .conflicts(lock)
        .flat_map(|it| threads(client, it));
    others().any(|it| it.1 != lock)
        || count(client) + others().map(|it| count(it.0)).sum::<usize>()
            > ghost.sharing.permits(lock)
        || siblings.any(|other| threads(client, lock).any(|it| it != other))
}

/// Adds what [`overlaps`] reads.
pub(super) fn add_reads(
    ghost: &GhostState,
    (client, lock): (ClientId, LockId),
    footprint: &mut Footprint,
) {
    for (other, lock) in ghost.conflicting(client, lock) {
        ghost.beliefs.add_reads(other, lock, footprint);
    }
    let own = ghost.sharing.family(lock).map(|it| (client, it));
    for (client, lock) in ghost.conflicting(client, lock).chain(own) {
        ghost.rivals.add_reads(client, lock, footprint);
        ghost.workers.add_reads(client, lock, footprint);
    }
}

/// Whether the work that a signal has begun overlaps another holder.
pub(super) fn work_overlaps(ghost: &GhostState, memory: &[u16], signal: &Signal) -> bool {
    let workers = &ghost.workers;
    workers.begun_by(signal).any(|(agent, client, lock)| {
        workers.is_at_work(memory, agent, lock) == 1 && overlaps(ghost, memory, (client, lock))
    })
}

impl Monitor for BeliefOverlap {
    fn check(&self, ghost: &GhostState, memory: &mut [u16], input: &Input<'_>) -> MonitorResult {
        begins(input.seen)
            .is_some_and(|it| overlaps(ghost, memory, it))
            .into()
    }

    fn add_footprint(&self, ghost: &GhostState, input: &Input<'_>, footprint: &mut Footprint) {
        if let Some(holder) = begins(input.seen) {
            add_reads(ghost, holder, footprint);
        }
    }
}
