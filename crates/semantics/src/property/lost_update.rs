//! `lost-update`: an accepted write was computed from a snapshot that another accepted write had
//! replaced.

use super::books::Books;
use super::layout::Touched;
use super::moment::Moment;
use super::{Monitor, Ruling};
use crate::world::observation::Observation;

/// Stateless: it is known whose last read was replaced.
#[derive(Debug)]
pub(super) struct LostUpdate;

impl Monitor for LostUpdate {
    fn judge(&self, books: &Books, memory: &mut [u16], moment: &Moment<'_>) -> Ruling {
        match *moment.seen {
            Observation::Wrote { thread, data, from } => books
                .snapshots
                .is_replaced(memory, thread, data, from)
                .into(),
            _ => Ruling::Holds,
        }
    }

    fn touches(&self, books: &Books, moment: &Moment<'_>, touched: &mut Touched) {
        if let Observation::Wrote { thread, data, .. } = *moment.seen {
            books.snapshots.looks_at(thread, data, touched);
        }
    }
}
