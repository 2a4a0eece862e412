//! `double-grant`: clients that exclude each other hold a live quorum at the same instant.

use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::monitor::{Monitor, MonitorResult};

/// Stateless: the ledger knows who holds a quorum when another client's grant begins.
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
