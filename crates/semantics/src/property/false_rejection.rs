//! `false-rejection`: the write of the newest holder, with a live lease, was refused.

use fencepost_language::program::{LockId, ThreadId};

use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::{Monitor, MonitorResult};
use crate::interpreter::observation::Observation;

/// Stateless: the ledger knows the newest grant and whose leases are live.
#[derive(Debug)]
pub(super) struct FalseRejection;

/// The lock that guards the value whose write was refused, and by which thread or message.
fn refused(ghost: &GhostState, input: &Input<'_>) -> Option<(LockId, ThreadId)> {
    match *input.seen {
        Observation::WriteRefused(thread, data) => {
            let lock = ghost.guard(data)?;
            (ghost.sharing.permits(lock) == 1).then_some((lock, thread))
        }
        _ => None,
    }
}

impl Monitor for FalseRejection {
    fn check(&self, ghost: &GhostState, memory: &mut [u16], input: &Input<'_>) -> MonitorResult {
        let ledger = &ghost.ledger;
        let is_false = refused(ghost, input).is_some_and(|(lock, thread)| {
            ledger.is_newest(memory, lock, ghost.principal(thread))
                && ledger.holds_quorum(memory, lock, ghost.client(thread))
        });
        is_false.into()
    }

    fn add_footprint(&self, ghost: &GhostState, input: &Input<'_>, footprint: &mut Footprint) {
        if let Some((lock, thread)) = refused(ghost, input) {
            ghost.ledger.add_order_reads(lock, footprint);
            ghost
                .ledger
                .add_quorum_reads(lock, ghost.client(thread), footprint);
        }
    }
}
