//! Remembers where threads are in busy loops, and where it is not worth looking for such loops. The
//! module `loops` does the looking.
//!
//! A model with real durations is searched as a *timed automaton*. Its nodes are *locations*, which
//! are states without the ages of their timers, and its *edges* are the steps between them. A *busy
//! loop* is a cycle that one thread can run alone, such as polling. To *accelerate* it is to let
//! the thread stay in it for any time, instead of following each repetition. A *level*, a value of
//! `Loops`, says which kinds of loops are accelerated. A loop that is missed only makes the search
//! slower.

use crate::hints::Loops;
use fencepost_language::program::{CodeId, Pc, ThreadId};
use indexmap::IndexMap;
use smallvec::SmallVec;

/// For one location, each entry has a thread, a level, and whether the thread is in a busy loop of
/// that level.
pub(super) type LoopCache = SmallVec<(ThreadId, Loops, Looping), 2>;

#[derive(Clone, Copy)]
pub(super) enum Looping {
    Known(bool),
    /// No search for a loop has been made yet. The number identifies the thread's statement in the
    /// [`LoopHistory`].
    Unsearched(u32),
}

/// After this many unsuccessful searches, a statement is assumed not to be in a busy loop.
const MAX_FAILURES: usize = 64;

/// After that, one in this many searches is still made, in case only later locations have a loop.
const SAMPLING: usize = 32;

/// For each statement, how often a search for a busy loop was due there, or `None` once a search
/// has found a loop.
#[derive(Default)]
pub(super) struct LoopHistory(IndexMap<Statement, Option<usize>, foldhash::fast::FixedState>);

/// A piece of code, the index of an instruction in it, and the level of acceleration.
pub(super) type Statement = (CodeId, Pc, Loops);

impl LoopHistory {
    pub(super) fn number(&mut self, statement: Statement) -> u32 {
        let entry = self.0.entry(statement);
        let number = u32::try_from(entry.index()).expect("the size of a program is limited");
        entry.or_insert(Some(0));
        number
    }

    /// Whether to search for a loop now. A search executes events that may be unreachable, so it is
    /// worth skipping most searches.
    pub(super) fn is_promising(&mut self, statement: u32) -> bool {
        self.0[statement as usize].as_mut().is_none_or(|count| {
            *count += 1;
            *count <= MAX_FAILURES || count.is_multiple_of(SAMPLING)
        })
    }

    pub(super) fn note_loop(&mut self, statement: u32) {
        self.0[statement as usize] = None;
    }
}
