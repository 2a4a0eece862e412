//! `grant-overlap`: two leases of one server overlap as half-open intervals.

use super::context::Moment;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::{Monitor, Ruling};
use crate::interpreter::observation::Observation;

/// Stateless: looks for a live lease of the same server to another client.
///
/// A lease granted and released at `t` is empty and overlaps nothing (study guide, 5.5).
#[derive(Debug)]
pub(super) struct GrantOverlap;

impl Monitor for GrantOverlap {
    fn judge(&self, books: &GhostState, memory: &mut [u16], moment: &Moment<'_>) -> Ruling {
        match *moment.seen {
            Observation::Granted {
                lock,
                server,
                client,
                lease,
                ..
            } => {
                let is_empty = lease == Some(0);
                (!is_empty
                    && books
                        .ledger
                        .is_promised_to_another(memory, lock, server, client))
                .into()
            }
            _ => Ruling::Holds,
        }
    }

    fn touches(&self, books: &GhostState, moment: &Moment<'_>, touched: &mut Footprint) {
        if let Observation::Granted {
            lock,
            server,
            client,
            ..
        } = *moment.seen
        {
            for other in books.ledger.others(client) {
                books.ledger.looks_at(lock, server, other, touched);
            }
        }
    }
}
