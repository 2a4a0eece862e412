//! `belief-overlap`: two clients act as holders at the same instant.

use fencepost_language::program::{ClientId, LockId};

use super::beliefs::turns;
use super::context::Moment;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::{Monitor, Ruling};

/// Stateless: checks the other clients' beliefs when one begins.
#[derive(Debug)]
pub(super) struct BeliefOverlap;

/// The client that begins to act as holder of a lock.
fn begins(moment: &Moment<'_>) -> Option<(ClientId, LockId)> {
    turns(moment.seen)
        .filter(|(_, _, now)| *now)
        .map(|(client, lock, _)| (client, lock))
}

/// Other clients that can believe they hold this lock.
fn others(
    books: &GhostState,
    (client, lock): (ClientId, LockId),
) -> impl Iterator<Item = ClientId> {
    let others = books
        .beliefs
        .all()
        .filter(move |other| other.0 != client && other.1 == lock);
    others.map(|(other, _)| other)
}

impl Monitor for BeliefOverlap {
    fn judge(&self, books: &GhostState, memory: &mut [u16], moment: &Moment<'_>) -> Ruling {
        let overlaps = begins(moment).is_some_and(|(client, lock)| {
            others(books, (client, lock)).any(|other| books.beliefs.believes(memory, other, lock))
        });
        overlaps.into()
    }

    fn touches(&self, books: &GhostState, moment: &Moment<'_>, touched: &mut Footprint) {
        if let Some((client, lock)) = begins(moment) {
            for other in others(books, (client, lock)) {
                books.beliefs.looks_at(other, lock, touched);
            }
        }
    }
}
