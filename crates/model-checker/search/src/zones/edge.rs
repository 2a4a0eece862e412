//! The edges of the timed automaton.
//!
//! A model with real durations is searched as a *timed automaton*. Its nodes are *locations*, which
//! are states without the ages of their timers, and its *edges* are the steps between them. The
//! *source* and the *target* are the locations before and after an edge. With symmetry reduction,
//! an edge *renames* the clients and servers of its target into a standard order. A *wake-up* is
//! the end of a thread's wait. A *busy loop* is a cycle that one thread can run alone, such as
//! polling. A thread's *step deadline* is the timer within which it must take its next step.

use std::ops::Deref;
use std::sync::Arc;

use fencepost_language::program::ThreadId;
use fencepost_language::program::timing::Nanos;
use fencepost_semantics::interpreter::Event;
use fencepost_semantics::interpreter::timed::{Permutation, Timer};
use smallvec::SmallVec;

use super::timer_tags::tag_of;

pub(super) type LocationId = usize;

pub(super) type EdgeId = usize;

pub(super) struct Edge {
    pub(super) from: LocationId,
    pub(super) to: LocationId,
    pub(super) effect: Arc<Effect>,
}

/// What an edge does. Many edges share one effect.
#[derive(PartialEq, Eq, Hash)]
pub(super) struct Effect {
    pub(super) event: Event,
    /// The timer of the source that must have run for its shortest duration before the edge can be
    /// taken.
    pub(super) guard: Option<usize>,
    /// The thread that the event wakes up, if the event is a wake-up.
    pub(super) wakes: Option<ThreadId>,
    /// The step or pause that is merged with that wake-up.
    pub(super) then: Option<Event>,
    /// A hash of the lines that it executes.
    pub(super) code: u64,
    pub(super) faults: u32,
    /// The bits of the edge that the conditions of liveness properties test.
    pub(super) marks: u32,
    /// The renaming that follows the event.
    pub(super) permutation: Permutation,
    /// For each timer of the target, its position in the source plus 1, or 0 if it starts.
    pub(super) origins: SmallVec<u16, 16>,
}

impl Deref for Edge {
    type Target = Effect;

    fn deref(&self) -> &Effect {
        &self.effect
    }
}

impl Effect {
    /// Renames the target once more. `timers` are the renamed timers. Each has a tag, which is its
    /// position before this renaming plus 1.
    pub(super) fn rename_target(&mut self, permutation: &Permutation, timers: &[Timer]) {
        let transpositions = [&self.permutation, permutation].map(Permutation::transpositions);
        self.permutation = transpositions.into_iter().flatten().copied().collect();
        let origin = |timer| self.origins[usize::from(tag_of(timer)) - 1];
        self.origins = timers.iter().map(origin).collect();
    }

    /// For each timer of the target, the timer of the source that it continues.
    pub(super) fn origins(&self) -> impl Iterator<Item = Option<usize>> {
        self.origins
            .iter()
            .map(|it| usize::from(*it).checked_sub(1))
    }

    /// The position of a timer of the source in the target; `None` if the edge ends it.
    pub(super) fn carry(&self, timer: usize) -> Option<usize> {
        self.origins().position(|it| it == Some(timer))
    }
}

/// Many rounds of busy loops, which a path treats as one edge.
pub(super) struct Repetition {
    /// One round: a cycle in which each thread that has a step deadline runs its loop. Each of
    /// these threads begins and ends the round with a new deadline.
    pub(super) round: Vec<EdgeId>,
    /// 0, followed by the time of each edge since the start of the round.
    pub(super) times: Vec<Nanos>,
    /// The number of rounds.
    pub(super) count: Nanos,
}

impl Repetition {
    pub(super) fn period(&self) -> Nanos {
        self.times[self.round.len()]
    }

    pub(super) fn length(&self) -> Nanos {
        self.count * self.period()
    }
}
