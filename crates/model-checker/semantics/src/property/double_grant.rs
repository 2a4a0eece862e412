//! The monitor of `double-grant`: clients that exclude each other have the lock at the same time, according to the servers.
//!
//! A *lease* is one server's promise to one client, and a *grant* begins when a client's valid leases reach a *quorum* of the
//! servers. The *ledger* is the part of the checker's *ghost state* that records the leases, in the numbered slots of `memory`. A
//! *footprint* is the set of slots that the check can read or write.

use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::monitor::{Monitor, MonitorResult};

/// This monitor does not have any state of its own. When a grant begins, it asks the ledger which other clients have a quorum.
#[derive(Debug)]
pub(super) struct DoubleGrant;

impl Monitor for DoubleGrant {
    fn check(&self, ghost: &GhostState, memory: &mut [u16], input: &Input<'_>) -> MonitorResult {
        let ledger = &ghost.ledger;
        let is_double = input.grant.is_some_and(|(lock, client)| {
            ghost.is_excluded(client, lock, |other, lock| {
                ledger.holds_quorum(memory, lock, other)
            })
        });
        is_double.into()
    }

    fn add_footprint(&self, ghost: &GhostState, input: &Input<'_>, footprint: &mut Footprint) {
        if let Some((lock, client)) = input.grant {
            for (other, lock) in ghost.conflicting(client, lock) {
                ghost.ledger.add_quorum_reads(lock, other, footprint);
            }
        }
    }
}
