//! Prevents a proof of `belief-overlap` where a guessed job may outlast its hold.

use crate::interpreter::cutoff::Cutoff;
use crate::interpreter::signal::Signal;
use crate::property::ghost_state::GhostState;
use crate::property::layout::Footprint;

/// The cutoff that a signal raises, given the memory before it.
pub(crate) fn raised_by(ghost: &GhostState, memory: &[u16], signal: &Signal) -> Option<Cutoff> {
    ghost.older.checks_overlap.then_some(())?;
    if let Signal::ReliesOnHold(client, lock) = *signal {
        return (!ghost.beliefs.believes(memory, client, lock)).then_some(Cutoff::EndedSharedHold);
    }
    let (agent, lock) = ghost.older.sections.entrant(signal)?;
    let client = ghost.client_of(agent);
    let acts = |client, lock| {
        ghost.beliefs.believes(memory, client, lock)
            || ghost
                .older
                .sections
                .is_open(memory, &ghost.workers, client, lock)
                == 1
    };
    (acts(client, lock) && ghost.is_excluded(client, lock, acts)).then_some(Cutoff::EndedHold)
}

/// Adds what [`raised_by`] reads.
pub(crate) fn add_reads(ghost: &GhostState, signal: &Signal, footprint: &mut Footprint) {
    if let Signal::ReliesOnHold(client, lock) = *signal {
        ghost.beliefs.add_reads(client, lock, footprint);
    }
    if let Some((agent, lock)) = ghost.older.sections.entrant(signal) {
        let client = ghost.client_of(agent);
        for (client, lock) in ghost.conflicting(client, lock).chain([(client, lock)]) {
            ghost.beliefs.add_reads(client, lock, footprint);
            let sections = ghost
                .older
                .sections
                .is_open(footprint, &ghost.workers, client, lock);
            footprint.reads.extend(sections.0);
        }
    }
}
