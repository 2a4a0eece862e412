//! The monitor of `foreign-release`: a call removes a valid lease that it should have left alone. There are four cases. The call
//! comes from another client, or it is a *late* call that was meant for an earlier lease of the same client. Or it comes from a
//! *rival* of the thread that has the lease, which is a competing thread of the same client. Or it is made while another thread
//! of the client is in the critical section.
//!
//! A *lease* is one server's promise to one client, and it *runs* while it is valid. The *ledger* is the part of the checker's
//! *ghost state* that records the leases, in the numbered slots of `memory`. A *footprint* is the set of slots that the check can
//! read or write.

use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::monitor::{Monitor, MonitorResult};
use crate::interpreter::observation::{ClearedBy, Observation};

/// This monitor does not have any state of its own, and only reads the ghost state. It is not a violation if a crash, an internal
/// action of the service or a `revoke` removes the lease.
#[derive(Debug)]
pub(super) struct ForeignRelease;

impl Monitor for ForeignRelease {
    fn check(&self, ghost: &GhostState, memory: &mut [u16], input: &Input<'_>) -> MonitorResult {
        let Observation::Cleared {
            lock,
            server,
            client,
            by: ClearedBy::Client(by),
            thread,
        } = *input.seen
        else {
            return MonitorResult::Holds;
        };
        let is_foreign = by != client
            || ghost.ledger.is_late(memory, lock, thread)
            || ghost.rivals.is_foreign(memory, input.seen) == 1
            || ghost.workers.interrupts(memory, input.seen) == 1;
        (is_foreign && ghost.ledger.runs(memory, lock, server, client)).into()
    }

    fn add_footprint(&self, ghost: &GhostState, input: &Input<'_>, footprint: &mut Footprint) {
        let Observation::Cleared {
            lock,
            server,
            client,
            by: ClearedBy::Client(by),
            thread,
        } = *input.seen
        else {
            return;
        };
        // When they are evaluated on a footprint instead of `memory`, these two tests return the slots on which they depend.
        let mut claims = ghost.rivals.is_foreign(footprint, input.seen).0;
        claims.extend(ghost.workers.interrupts(footprint, input.seen).0);
        footprint.reads.extend(&claims);
        // The ledger itself reads whether the call is late.
        if by != client || ghost.ledger.can_be_late(lock, thread) || !claims.is_empty() {
            ghost.ledger.add_reads(lock, server, client, footprint);
        }
    }
}
