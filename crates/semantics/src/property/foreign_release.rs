//! `foreign-release`: a call that does not mean a grant that is live ends it.

use super::context::Moment;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::{Monitor, Ruling};
use crate::interpreter::observation::{ClearedBy, Observation};

/// Stateless: the ledger knows whose promises run, and which calls are late. A call of another client does
/// not mean the grant, and neither does one that its client had sent before it asked for this grant: an
/// unlock that was under way for too long. That a server forgets by itself is nobody's call, and that the
/// service breaks a lock by its contract is what it is for.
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
