//! The latest acknowledged write of a replicated value, from which the next one must descend.
//!
//! A write is acknowledged when its call has enough answers. If two such writes reach different replicas and neither
//! descends from the other, an update is lost although no replica has seen both.
//!
//! The latest one is kept as a [`Request`] that stays in flight. Like any write, it has a row, which lists its
//! ancestors, and a column, in which the other rows list it as theirs.

use super::store::{Store, Term};
use super::table::{Party, Request, Table};

/// The write of a thread's call, with the ancestors that the newest answer reports.
fn answered_write(thread: &Party) -> Request {
    Request {
        row: thread.newest,
        column: thread.request.column,
        answers: Vec::new(),
    }
}

impl Table {
    /// Whether neither the write that a thread has answers for nor the latest acknowledged one includes the other.
    pub(super) fn diverges<S: Store + ?Sized>(&self, store: &S, thread: &Party) -> S::Term {
        let Some(latest) = &self.acknowledged else {
            return Term::number(0);
        };
        let answered = &answered_write(thread);
        self.is_missing_from(store, latest, answered)
            .and(self.is_missing_from(store, answered, latest))
    }

    /// Makes the write that a thread has answers for the latest acknowledged one, unless that includes it already.
    pub(super) fn acknowledge<S: Store + ?Sized>(&self, store: &mut S, thread: &Party) {
        let answered = &answered_write(thread);
        if let Some(latest) = &self.acknowledged
            && answered.column.is_some()
        {
            let is_newer = self.is_missing_from(store, answered, latest);
            self.copy_request_if(store, is_newer, answered, latest);
        }
    }

    /// Whether `write` has been applied, which makes it its own ancestor, and is not an ancestor of `other`.
    fn is_missing_from<S: Store + ?Sized>(
        &self,
        store: &S,
        write: &Request,
        other: &Request,
    ) -> S::Term {
        let is_applied = self.inherits(store, write.row, write);
        is_applied.and(self.inherits(store, other.row, write).is(0))
    }
}
