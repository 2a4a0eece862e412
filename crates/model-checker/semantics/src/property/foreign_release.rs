//! `foreign-release`: a live lease is cleared by another client's call, by a late call of its
//! own, by a rival of the thread that has it, or while another thread is at work.

use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::monitor::{Monitor, MonitorResult};
use crate::interpreter::observation::{ClearedBy, Observation};

/// Stateless: reads the ledger. A crash, an internal action or a `revoke` is not a violation.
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
        let mut claims = ghost.rivals.is_foreign(footprint, input.seen).0;
        claims.extend(ghost.workers.interrupts(footprint, input.seen).0);
        footprint.reads.extend(&claims);
        // The ledger itself reads whether the call is late.
        if by != client || ghost.ledger.can_be_late(lock, thread) || !claims.is_empty() {
            ghost.ledger.add_reads(lock, server, client, footprint);
        }
    }
}
