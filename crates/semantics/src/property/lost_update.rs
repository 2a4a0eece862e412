//! `lost-update`: an accepted write was computed from a snapshot that another accepted write had
//! replaced.

use super::context::Moment;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::{Monitor, Ruling};
use crate::interpreter::observation::Observation;

/// Stateless: reads the snapshot ghost state.
#[derive(Debug)]
pub(super) struct LostUpdate;

impl Monitor for LostUpdate {
    fn judge(&self, books: &GhostState, memory: &mut [u16], moment: &Moment<'_>) -> Ruling {
        match *moment.seen {
            Observation::Wrote { thread, data, from } => books
                .snapshots
                .is_replaced(memory, thread, data, from)
                .into(),
            _ => Ruling::Holds,
        }
    }

    fn touches(&self, books: &GhostState, moment: &Moment<'_>, touched: &mut Footprint) {
        if let Observation::Wrote { thread, data, .. } = *moment.seen {
            books.snapshots.looks_at(thread, data, touched);
        }
    }
}
