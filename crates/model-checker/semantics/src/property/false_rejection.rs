//! `false-rejection`: the write of the newest holder, with a live lease, was refused.

use fencepost_language::program::{LockId, ThreadId};

use super::context::Input;
use super::ghost_state::GhostState;
use super::grant_order::{GrantOrder, Principal};
use super::layout::Footprint;
use super::monitor::{Monitor, MonitorResult};
use crate::interpreter::observation::Observation;

/// Stateless: the ledger knows the newest grant and whose leases are live.
#[derive(Debug)]
pub(super) struct FalseRejection;

/// The lock that guards the value whose write was refused, its grants, and the thread or message.
fn refused<'a>(
    ghost: &'a GhostState,
    input: &Input<'_>,
) -> Option<(LockId, &'a GrantOrder, ThreadId)> {
    match *input.seen {
        Observation::WriteRefused(thread, data) => {
            let lock = ghost.guard(data)?;
            (ghost.sharing.permits(lock) == 1).then_some((lock, ghost.ledger.order(lock)?, thread))
        }
        _ => None,
    }
}

impl Monitor for FalseRejection {
    fn check(&self, ghost: &GhostState, memory: &mut [u16], input: &Input<'_>) -> MonitorResult {
        let is_false = refused(ghost, input).is_some_and(|(lock, order, thread)| {
            let is_holder = |client| {
                // A client forgets its grant once no further call can use it.
                let own = Principal::Client(client);
                (order.rank(memory, own) == 0 || order.is_newest(memory, own))
                    && ghost.ledger.holds_quorum(memory, lock, client)
            };
            order.is_newest(memory, order.principal(memory, thread))
                && order.neighbours(ghost.client(thread)).any(is_holder)
        });
        is_false.into()
    }

    fn add_footprint(&self, ghost: &GhostState, input: &Input<'_>, footprint: &mut Footprint) {
        if let Some((lock, order, thread)) = refused(ghost, input) {
            order.add_reads(thread, footprint);
            for client in order.neighbours(ghost.client(thread)) {
                ghost.ledger.add_quorum_reads(lock, client, footprint);
            }
        }
    }
}
