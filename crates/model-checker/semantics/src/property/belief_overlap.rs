//! The monitor of `belief-overlap`: clients or threads that exclude each other believe at the same time that they hold the lock.
//!
//! A client *believes* that it holds a lock from its `hold` to its `drop`. A thread is *at work* while it is in the critical
//! section, which can outlast its client's belief. *Rivals* are threads of one client that compete for a lock, and they count as
//! separate holders. A lock allows as many holders as it has *permits*, and can *conflict* with other locks, as a write lock does
//! with its read lock.
//!
//! The *ghost state* remembers all this in the numbered slots of `memory`. A *footprint* is the set of slots that a check can
//! read or write.

use fencepost_language::program::{ClientId, LockId};

use super::beliefs::belief_change;
use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::monitor::{Monitor, MonitorResult};
use crate::interpreter::observation::Observation;
use crate::interpreter::signal::Signal;

/// This monitor does not have any state of its own. When a belief begins, it checks the beliefs of the other clients.
#[derive(Debug)]
pub(super) struct BeliefOverlap;

/// The client and the lock, if the observation says that a client begins to believe that it holds a lock.
fn begins(seen: &Observation) -> Option<(ClientId, LockId)> {
    belief_change(seen)
        .filter(|(_, _, now)| *now)
        .map(|(client, lock, _)| (client, lock))
}

/// Whether a client that believes that it holds the lock is one holder too many.
fn overlaps(ghost: &GhostState, memory: &[u16], (client, lock): (ClientId, LockId)) -> bool {
    let workers = &ghost.workers;
    // The client's rival threads that hold the lock separately.
    let threads = |client, lock| {
        let all = ghost.rivals.holders(memory, workers, client, lock);
        all.filter_map(|(thread, holds)| (holds == 1).then_some(thread))
    };
    // A client counts once for each such thread, and at least once.
    let count = |client| threads(client, lock).count().max(1);
    // The other clients that believe or are at work, each paired with its lock, which is this lock or a conflicting lock.
    let others = || {
        ghost.conflicting(client, lock).filter(|&(other, lock)| {
            ghost.beliefs.believes(memory, other, lock)
                || workers.any_at_work(memory, other, lock) == 1
        })
    };
    // The client's own rival threads that hold a conflicting lock.
    let mut siblings = ghost
        .sharing
        .conflicts(lock)
        .flat_map(|it| threads(client, it));
    // There is an overlap if another client holds a conflicting lock, if this lock has more holders than permits, or if two
    // different threads of this client hold conflicting locks.
    others().any(|it| it.1 != lock)
        || count(client) + others().map(|it| count(it.0)).sum::<usize>()
            > ghost.sharing.permits(lock)
        || siblings.any(|other| threads(client, lock).any(|it| it != other))
}

/// Adds the slots that [`overlaps`] reads to the footprint.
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

/// Whether a signal begins a critical section that overlaps with another holder.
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
