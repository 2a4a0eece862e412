//! Where the requests of serving threads begin, as [the analysis](crate::analysis::requests) finds them.

use std::collections::BTreeSet;

use super::{CodeId, Pc, ThreadId};

/// The requests of the threads that have a `serve`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Requests {
    pub(crate) beginnings: BTreeSet<(CodeId, Pc)>,
    pub(crate) first_calls: BTreeSet<(CodeId, Pc)>,
    /// The line and the target of each jump that repeats a loop.
    pub(crate) repetitions: BTreeSet<(CodeId, Pc, Pc)>,
    /// The threads that can serve a snapshot, directly or as their basis.
    pub(crate) marked: Vec<ThreadId>,
    pub(crate) shares_snapshots: bool,
}

impl Requests {
    /// Whether any thread serves.
    pub fn exist(&self) -> bool {
        !(self.beginnings.is_empty() && self.first_calls.is_empty())
    }

    /// Whether a request begins whenever a thread reaches a line, or resumes there.
    #[inline]
    pub fn begins_at(&self, code: CodeId, pc: Pc) -> bool {
        self.beginnings.contains(&(code, pc))
    }

    /// Whether a request begins when a thread makes the call at a line, but not when it takes the answer.
    #[inline]
    pub fn begins_with_call(&self, code: CodeId, pc: Pc) -> bool {
        self.first_calls.contains(&(code, pc))
    }

    /// Whether a request begins when a thread goes from one line to another.
    #[inline]
    pub fn begins_with_jump(&self, code: CodeId, from: Pc, to: Pc) -> bool {
        self.repetitions.contains(&(code, from, to))
    }

    /// Whether a request can begin at a line, or with a jump from it.
    pub fn can_begin_at(&self, code: CodeId, pc: Pc) -> bool {
        let mut jumps = self.repetitions.range((code, pc, 0)..=(code, pc, Pc::MAX));
        self.begins_at(code, pc) || jumps.next().is_some()
    }

    /// The position of a thread's mark.
    pub fn mark(&self, thread: ThreadId) -> Option<u8> {
        let (position, _) = (0..=u8::MAX)
            .zip(&self.marked)
            .find(|(_, marked)| **marked == thread)?;
        Some(if self.shares_snapshots { position } else { 0 })
    }

    /// The marks of a snapshot that has just been replaced.
    pub fn all_marks(&self) -> u8 {
        let positions = self.marked.iter().filter_map(|thread| self.mark(*thread));
        positions.fold(0, |marks, position| marks | 1 << position)
    }

    /// Whether each thread has a mark of its own, which can be on a snapshot anywhere in the state.
    pub fn has_shared_marks(&self) -> bool {
        self.shares_snapshots && !self.marked.is_empty()
    }
}
