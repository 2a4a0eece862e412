//! The edges of the timed automaton.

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
    pub(super) guard: Option<usize>,
    /// The thread for which the event is a wake-up, if it is one.
    pub(super) wakes: Option<ThreadId>,
    /// The step or pause that is merged with that wake-up.
    pub(super) then: Option<Event>,
    /// A hash of the lines that it executes.
    pub(super) code: u64,
    pub(super) faults: u32,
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
    /// Renames the target once more. `timers` are the renamed timers, which were tagged before this renaming.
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

pub(super) struct Repetition {
    /// A cycle in which each thread that has a step deadline runs its loop. They all begin and end with a new one.
    pub(super) round: Vec<EdgeId>,
    /// 0, then the time of each edge.
    pub(super) times: Vec<Nanos>,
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
