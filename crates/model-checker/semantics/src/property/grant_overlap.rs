//! The monitor of `grant-overlap`: one server gives leases that overlap in time to clients that exclude each other. A lease
//! includes its start but not its end, so the next lease may begin at the instant at which the previous lease ends.
//!
//! A lease *runs* while it is valid. The *ledger* is the part of the checker's *ghost state* that records the leases, in the
//! numbered slots of `memory`. A *footprint* is the set of slots that the check can read or write.

use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::monitor::{Monitor, MonitorResult};
use crate::interpreter::observation::Observation;

/// This monitor does not have any state of its own. When a server grants a lease, it checks that server's valid leases to other
/// clients.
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
