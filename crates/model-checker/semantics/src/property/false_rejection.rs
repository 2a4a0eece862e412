//! The monitor of `false-rejection`: the storage rejects a write of the newest holder, although that holder's leases are still
//! valid.
//!
//! A *grant* begins when a client's leases reach a *quorum* of the servers. A *principal* is a client, a thread or a message, and
//! each acts under some grant. Its *rank* is the position of that grant among the grants still in use, or 0 for no grant. A
//! client's *neighbours* are the clients on its node, including itself.
//!
//! The *ledger* is the part of the checker's *ghost state* that records this, in the numbered slots of `memory`. A *footprint* is
//! the set of slots that the check can read or write.

use fencepost_language::program::{LockId, ThreadId};

use super::context::Input;
use super::ghost_state::GhostState;
use super::grant_order::{GrantOrder, Principal};
use super::layout::Footprint;
use super::monitor::{Monitor, MonitorResult};
use crate::interpreter::observation::Observation;

/// This monitor does not have any state of its own. The ledger knows the newest grant, and whose leases are valid.
#[derive(Debug)]
pub(super) struct FalseRejection;

/// If the input is a rejected write, returns the lock that guards the value, the order of that lock's grants, and the thread or
/// message that writes. Returns `None` for a lock that allows several holders.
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
                // The rank 0 counts too, because a client forgets its grant once no further call can use it.
                let own = Principal::Client(client);
                (order.rank(memory, own) == 0 || order.is_newest(memory, own))
                    && ghost.ledger.holds_quorum(memory, lock, client)
            };
            // The write is made under the newest grant, and a client on the writer's node still has a quorum.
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
