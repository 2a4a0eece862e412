//! [`State`]: the workers of a team, and what they share.

use std::hash::{Hash, Hasher};

use smallvec::SmallVec;

use super::access::{Keys, Rows};
use super::instruction::{Live, StepNumber};
use crate::rules::MAX_ROWS;

/// A token, a grant or a version. Only their order matters, so a state has their ranks. 0 is below all others.
pub(super) type Counter = u8;

/// Above every rank.
pub(super) const NEWEST: Counter = 63;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct State {
    pub workers: SmallVec<Worker, 3>,
    pub shared: Shared,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Shared {
    /// The highest token that each row has seen.
    pub fences: [Counter; MAX_ROWS],
    pub finished: Rows,
    /// The rows that have an earlier value.
    pub changed: Rows,
    /// That of the row whose versions the goal compares.
    pub version: Counter,
    pub entry: Entry,
    /// Whether some step has reached the goal.
    pub has_harm: bool,
}

/// The entry of the cache, as a copy of the goal's row.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Entry {
    #[default]
    Absent,
    Current,
    Stale,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Worker {
    /// `None` once it has ended.
    pub attempt: Option<Attempt>,
    /// A copy of a failed attempt, which takes one step.
    pub late: Option<Attempt>,
    pub held: Keys,
    /// The keys that have outlived its attempts, and are yet to expire.
    pub abandoned: Keys,
    /// Each worker has a copy, so that workers can be sorted.
    pub piece: Piece,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Attempt {
    /// The index of its next compiled step.
    pub next: u8,
    pub token: Counter,
    /// The grant or the version that the goal compares.
    pub stamp: Counter,
    /// What the stamp counts as once it is stored. That differs only after an old value from a replica, which can be any earlier version.
    pub stamp_to_store: Counter,
    /// The rows that nobody else has changed since it read them.
    pub current: Rows,
    /// The rows whose read does not show the change of the watched piece of work.
    pub lacks: Rows,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Piece {
    pub is_recorded: bool,
    /// The last milestone that any attempt has executed. Attempts take their steps in order, so that says which others were.
    pub reached: StepNumber,
    /// Whether `read pending` has skipped it.
    pub is_excused: bool,
    /// Whether a repeat has lost some of it.
    pub is_lost: bool,
    /// Whether it has missed the piece that it watches.
    pub has_missed: bool,
    /// The stamp of the row's last write, as far as this piece compares with it.
    pub stored_stamp: Counter,
}

impl Attempt {
    pub(super) fn keeping(mut self, live: Live) -> Attempt {
        self.current &= live.current;
        self.lacks &= live.lacks;
        if !live.token {
            self.token = 0;
        }
        if !live.stamp {
            (self.stamp, self.stamp_to_store) = (0, 0);
        }
        self
    }
}

impl Worker {
    pub(super) fn attempts(&mut self) -> impl Iterator<Item = &mut Attempt> {
        self.attempt.iter_mut().chain(&mut self.late)
    }
}

impl State {
    /// Replaces tokens and stamps by their ranks.
    pub(super) fn rank_counters(&mut self) {
        let (mut tokens, mut stamps) = (1_u64, 1_u64);
        self.visit_counters(|token| tokens |= 1 << *token, |stamp| stamps |= 1 << *stamp);
        let rank = |value: &mut Counter, all: u64| {
            *value = Counter::try_from((all & ((1 << *value) - 1)).count_ones()).unwrap_or(NEWEST);
        };
        self.visit_counters(|token| rank(token, tokens), |stamp| rank(stamp, stamps));
    }

    fn visit_counters(
        &mut self,
        mut token: impl FnMut(&mut Counter),
        mut stamp: impl FnMut(&mut Counter),
    ) {
        self.shared.fences.iter_mut().for_each(&mut token);
        stamp(&mut self.shared.version);
        for worker in &mut self.workers {
            stamp(&mut worker.piece.stored_stamp);
            for attempt in worker.attempts() {
                token(&mut attempt.token);
                stamp(&mut attempt.stamp);
                stamp(&mut attempt.stamp_to_store);
            }
        }
    }
}

// A derived hash writes each byte by itself, which would take a third of a search.
impl Hash for State {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        let word = |attempt: Option<Attempt>| {
            attempt.map_or(u64::MAX, |own| {
                let ([first, second], [third, fourth]) =
                    (own.current.to_le_bytes(), own.lacks.to_le_bytes());
                u64::from_le_bytes([
                    own.next,
                    own.token,
                    own.stamp,
                    own.stamp_to_store,
                    first,
                    second,
                    third,
                    fourth,
                ])
            })
        };
        for Worker {
            attempt,
            late,
            held,
            abandoned,
            piece,
        } in &self.workers
        {
            let [recorded, excused, lost, missed] = [
                piece.is_recorded,
                piece.is_excused,
                piece.is_lost,
                piece.has_missed,
            ]
            .map(u8::from);
            hasher.write_u128(u128::from(word(*attempt)) << 64 | u128::from(word(*late)));
            hasher.write_u64(u64::from_le_bytes([
                *held,
                *abandoned,
                piece.reached,
                piece.stored_stamp,
                recorded,
                excused,
                lost,
                missed,
            ]));
        }
        let Shared {
            fences,
            finished,
            changed,
            version,
            entry,
            has_harm: _,
        } = self.shared;
        hasher.write(&fences);
        hasher.write_u64(
            u64::from(finished) << 32
                | u64::from(changed) << 16
                | u64::from(version) << 8
                | entry as u64,
        );
    }
}
