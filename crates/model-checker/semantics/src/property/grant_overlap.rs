//! `grant-overlap`: conflicting leases of one server overlap as half-open intervals.

use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::monitor::{Monitor, MonitorResult};
use crate::interpreter::observation::Observation;

/// Stateless: checks the live leases of the same server to other clients.
///
/// A lease granted and released at `t` is empty and overlaps nothing (study guide, 5.5).
#[derive(Debug)]
pub(super) struct GrantOverlap;

impl Monitor for GrantOverlap {
    fn check(&self, ghost: &GhostState, memory: &mut [u16], input: &Input<'_>) -> MonitorResult {
        match *input.seen {
            Observation::Granted {
                lock,
                server,
                client,
                lease,
                ..
            } => {
                let is_empty = lease == Some(0);
                (!is_empty
                    && ghost.is_excluded(client, lock, |other, lock| {
                        ghost.ledger.runs(memory, lock, server, other)
                    }))
                .into()
            }
            _ => MonitorResult::Holds,
        }
    }

    fn add_footprint(&self, ghost: &GhostState, input: &Input<'_>, footprint: &mut Footprint) {
        if let Observation::Granted {
            lock,
            server,
            client,
            ..
        } = *input.seen
        {
            for (other, lock) in ghost.conflicting(client, lock) {
                ghost.ledger.add_reads(lock, server, other, footprint);
            }
        }
    }
}
