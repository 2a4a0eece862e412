//! The levels of loop acceleration, which `loops` applies.

use crate::hints::Loops;
use fencepost_language::program::{CodeId, Pc, ThreadId};
use indexmap::IndexMap;
use smallvec::SmallVec;

/// For one location, whether a thread is in a busy loop of a level.
pub(super) type LoopCache = SmallVec<(ThreadId, Loops, Looping), 2>;

#[derive(Clone, Copy)]
pub(super) enum Looping {
    Known(bool),
    /// With the number of the thread's statement in the [`LoopHistory`].
    Unsearched(u32),
}

/// After this many searches in vain, a statement is taken to be in no busy loop.
const MAX_FAILURES: usize = 64;

/// One in this many searches is still made, for the case that only later locations have a loop.
const SAMPLING: usize = 32;

/// For each statement, how often a search for a busy loop was due there; `None` once one has succeeded.
#[derive(Default)]
pub(super) struct LoopHistory(IndexMap<Statement, Option<usize>, foldhash::fast::FixedState>);

pub(super) type Statement = (CodeId, Pc, Loops);

impl LoopHistory {
    pub(super) fn number(&mut self, statement: Statement) -> u32 {
        let entry = self.0.entry(statement);
        let number = u32::try_from(entry.index()).expect("the size of a program is limited");
        entry.or_insert(Some(0));
        number
    }

    /// Whether to search for a loop now. A search executes events that may be unreachable, so most are worth saving.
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
