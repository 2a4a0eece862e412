//! `double-grant`: two clients hold a live quorum at the same instant.

use super::context::Moment;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::{Monitor, Ruling};

/// Stateless: the ledger knows who holds a quorum when another client's grant begins.
#[derive(Debug)]
pub(super) struct DoubleGrant;

impl Monitor for DoubleGrant {
    fn judge(&self, books: &GhostState, memory: &mut [u16], moment: &Moment<'_>) -> Ruling {
        let ledger = &books.ledger;
        let is_double = moment.grant.is_some_and(|(lock, client)| {
            ledger
                .others(client)
                .any(|other| ledger.holds_quorum(memory, lock, other))
        });
        is_double.into()
    }

    fn touches(&self, books: &GhostState, moment: &Moment<'_>, touched: &mut Footprint) {
        if let Some((lock, client)) = moment.grant {
            for other in books.ledger.others(client) {
                books.ledger.looks_at_all_of(lock, other, touched);
            }
        }
    }
}
