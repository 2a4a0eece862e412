//! `unlocked-write`: a write is accepted from a client that holds no live quorum.
//!
//! A note and not a failure: study guide, 6.6, has a run in which it happens harmlessly.

use fencepost_language::program::{ClientId, LockId};

use super::context::Moment;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::{Monitor, Ruling};
use crate::interpreter::observation::Observation;

/// Stateless: the ledger knows whose leases are live.
#[derive(Debug)]
pub(super) struct UnlockedWrite;

/// The lock that guards the value that was written, and whose write it was.
fn wrote(books: &GhostState, moment: &Moment<'_>) -> Option<(LockId, ClientId)> {
    match *moment.seen {
        Observation::Wrote { thread, data, .. } => Some((books.guard(data)?, books.client(thread))),
        _ => None,
    }
}

impl Monitor for UnlockedWrite {
    fn judge(&self, books: &GhostState, memory: &mut [u16], moment: &Moment<'_>) -> Ruling {
        let ledger = &books.ledger;
        let is_locked = |(lock, client)| ledger.holds_quorum(memory, lock, client);
        wrote(books, moment)
            .is_some_and(|wrote| !is_locked(wrote))
            .into()
    }

    fn touches(&self, books: &GhostState, moment: &Moment<'_>, touched: &mut Footprint) {
        if let Some((lock, client)) = wrote(books, moment) {
            books.ledger.looks_at_all_of(lock, client, touched);
        }
    }
}
