//! `false-rejection`: the write of the newest holder, with a live lease, was refused.

use fencepost_language::program::{LockId, ThreadId};

use super::context::Moment;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::{Monitor, Ruling};
use crate::interpreter::observation::Observation;

/// Stateless: the ledger knows the newest grant and whose leases are live.
#[derive(Debug)]
pub(super) struct FalseRejection;

/// The lock that guards the value whose write was refused, and by which thread or message.
fn refused(books: &GhostState, moment: &Moment<'_>) -> Option<(LockId, ThreadId)> {
    match *moment.seen {
        Observation::WriteRefused(thread, data) => Some((books.guard(data)?, thread)),
        _ => None,
    }
}

impl Monitor for FalseRejection {
    fn judge(&self, books: &GhostState, memory: &mut [u16], moment: &Moment<'_>) -> Ruling {
        let ledger = &books.ledger;
        let is_false = refused(books, moment).is_some_and(|(lock, thread)| {
            ledger.is_newest(memory, lock, books.bearer(thread))
                && ledger.holds_quorum(memory, lock, books.client(thread))
        });
        is_false.into()
    }

    fn touches(&self, books: &GhostState, moment: &Moment<'_>, touched: &mut Footprint) {
        if let Some((lock, thread)) = refused(books, moment) {
            books.ledger.looks_at_order(lock, touched);
            books
                .ledger
                .looks_at_all_of(lock, books.client(thread), touched);
        }
    }
}
