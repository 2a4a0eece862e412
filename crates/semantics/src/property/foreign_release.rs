//! `foreign-release`: a live lease is cleared by another client's call, or by a late call of its
//! own.

use super::context::Moment;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::{Monitor, Ruling};
use crate::interpreter::observation::{ClearedBy, Observation};

/// Stateless: reads the ledger. A crash, an internal action or a `revoke` is not a violation.
#[derive(Debug)]
pub(super) struct ForeignRelease;

impl Monitor for ForeignRelease {
    fn judge(&self, books: &GhostState, memory: &mut [u16], moment: &Moment<'_>) -> Ruling {
        let Observation::Cleared {
            lock,
            server,
            client,
            by: ClearedBy::Client(by),
            thread,
        } = *moment.seen
        else {
            return Ruling::Holds;
        };
        let is_foreign = by != client || books.ledger.is_late(memory, lock, thread);
        (is_foreign && books.ledger.runs(memory, lock, server, client)).into()
    }

    fn touches(&self, books: &GhostState, moment: &Moment<'_>, touched: &mut Footprint) {
        let Observation::Cleared {
            lock,
            server,
            client,
            by: ClearedBy::Client(by),
            thread,
        } = *moment.seen
        else {
            return;
        };
        if by == client {
            books.ledger.looks_at_call(lock, thread, touched);
        }
        if by != client || books.ledger.can_be_late(lock, thread) {
            books.ledger.looks_at(lock, server, client, touched);
        }
    }
}
