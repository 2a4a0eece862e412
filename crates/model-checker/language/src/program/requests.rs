//! Stores where a thread begins to handle a new request from its user, as [the analysis](crate::analysis::requests) has found.
//!
//! With the statement `serve`, a thread returns data to its own user, as a leader does when it handles a read. The data is
//! a *snapshot*, which is a copy of a value that was read earlier. A served snapshot is stale only if a write replaced the value
//! before the request began, so the checker must know where requests begin.
//!
//! A replaced snapshot has a *mark*, which is one bit, for each serving thread during whose current request the snapshot was still
//! up to date. A write sets all marks, and a thread clears its own mark when its next request begins.
//!
//! A line of code is identified by its routine (`CodeId`) and its position in that routine (`Pc`).

use std::collections::BTreeSet;

use super::{CodeId, Pc, ThreadId};

/// The requests of the threads that have a `serve`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Requests {
    /// The lines at which a request begins whenever a thread reaches them.
    pub(crate) beginnings: BTreeSet<(CodeId, Pc)>,
    /// The lines at which a request begins when the thread makes the call in that line.
    pub(crate) first_calls: BTreeSet<(CodeId, Pc)>,
    /// The routine, the line and the target of each jump that repeats a loop.
    pub(crate) repetitions: BTreeSet<(CodeId, Pc, Pc)>,
    /// The threads that need a mark. They can serve a snapshot, either directly or as their *basis*, which is the value that they
    /// have read last.
    pub(crate) marked: Vec<ThreadId>,
    /// Whether a snapshot can be stored outside local variables and the messages of a call, and so can pass to another thread.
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

    /// Whether a request begins when a thread makes the call at a line, but not when it receives the response.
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

    /// The index of the bit that is the thread's mark, if the thread has a mark. If snapshots cannot pass between threads, all
    /// threads use bit 0.
    pub fn mark(&self, thread: ThreadId) -> Option<u8> {
        let (position, _) = (0..=u8::MAX)
            .zip(&self.marked)
            .find(|(_, marked)| **marked == thread)?;
        Some(if self.shares_snapshots { position } else { 0 })
    }

    /// The bit mask of all marks, which a snapshot has when it has just been replaced.
    pub fn all_marks(&self) -> u8 {
        let positions = self.marked.iter().filter_map(|thread| self.mark(*thread));
        positions.fold(0, |marks, position| marks | 1 << position)
    }

    /// Whether each thread has a mark of its own, which can be on a snapshot anywhere in the state.
    pub fn has_shared_marks(&self) -> bool {
        self.shares_snapshots && !self.marked.is_empty()
    }
}
