//! Chooses the facts that fit into an explanation, and puts them in order.

use std::collections::BTreeMap;

/// How much a fact explains, the most first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    /// How the lock was lost, a fault, or where a thread waits for ever.
    Cause,
    /// Why a client or server went on.
    Reason,
    /// What a check has read, or where a value came from.
    Background,
}

/// A statement that is true of the trace, whichever other facts are chosen.
pub(super) struct Fact {
    rank: Rank,
    /// The step that gives it its place in the paragraph.
    position: usize,
    /// A sentence without its full stop.
    text: String,
}

impl Fact {
    pub(super) fn new(rank: Rank, position: usize, text: String) -> Fact {
        Fact {
            rank,
            position,
            text,
        }
    }
}

/// The sentences of the best facts that fit into `room` characters, each followed by a space. The best always fits.
pub(super) fn paragraph(facts: &[Fact], mut room: usize) -> String {
    let mut by_rank: Vec<_> = facts.iter().enumerate().collect();
    by_rank.sort_by_key(|(_, it)| it.rank);
    let mut chosen = BTreeMap::new();
    for (index, fact) in by_rank {
        let sentence = format!("{}. ", fact.text);
        let length = sentence.chars().count();
        if chosen.is_empty() || length <= room && chosen.values().all(|it| *it != sentence) {
            room = room.saturating_sub(length);
            chosen.insert((fact.position, index), sentence);
        }
    }
    chosen.into_values().collect()
}
