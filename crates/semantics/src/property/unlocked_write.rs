//! `unlocked-write`: a write is accepted from a client that holds no live quorum.
//!
//! A note and not a failure: study guide, 6.6, has a run in which it happens harmlessly.

use fencepost_language::program::{ClientId, LockId};

use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::monitor::{Monitor, MonitorResult};
use crate::interpreter::observation::Observation;

/// Stateless: the ledger knows whose leases are live.
#[derive(Debug)]
pub(super) struct UnlockedWrite;

/// The lock that guards the value that was written, and whose write it was.
fn wrote(ghost: &GhostState, input: &Input<'_>) -> Option<(LockId, ClientId)> {
    match *input.seen {
        Observation::Wrote { thread, data, .. } => Some((ghost.guard(data)?, ghost.client(thread))),
        _ => None,
    }
}

impl Monitor for UnlockedWrite {
    fn check(&self, ghost: &GhostState, memory: &mut [u16], input: &Input<'_>) -> MonitorResult {
        let ledger = &ghost.ledger;
        let is_locked = |(lock, client)| ledger.holds_quorum(memory, lock, client);
        wrote(ghost, input)
            .is_some_and(|wrote| !is_locked(wrote))
            .into()
    }

    fn add_footprint(&self, ghost: &GhostState, input: &Input<'_>, footprint: &mut Footprint) {
        if let Some((lock, client)) = wrote(ghost, input) {
            ghost.ledger.add_quorum_reads(lock, client, footprint);
        }
    }
}
