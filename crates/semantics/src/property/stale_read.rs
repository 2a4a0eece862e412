//! `stale-read`: a client serves a snapshot that an accepted write has replaced.

use super::context::Moment;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::{Monitor, Ruling};
use crate::interpreter::observation::Observation;

/// Stateless: reads the snapshot ghost state.
#[derive(Debug)]
pub(super) struct StaleRead;

impl Monitor for StaleRead {
    fn judge(&self, books: &GhostState, memory: &mut [u16], moment: &Moment<'_>) -> Ruling {
        match *moment.seen {
            Observation::Served(thread, data, from) => books
                .snapshots
                .is_replaced(memory, thread, data, from)
                .into(),
            _ => Ruling::Holds,
        }
    }

    fn touches(&self, books: &GhostState, moment: &Moment<'_>, touched: &mut Footprint) {
        if let Observation::Served(thread, data, _) = *moment.seen {
            books.snapshots.looks_at(thread, data, touched);
        }
    }
}
