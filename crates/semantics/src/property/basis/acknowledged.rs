//! The latest acknowledged write of a replicated value, from which the next one must descend.
//!
//! It is kept like a request that stays in flight, so every row says whether it includes that write.

use super::store::{Store, Term};
use super::table::{Party, Request, Table};

impl Table {
    /// Whether the answers that a thread is taking are to a write, which the latest acknowledged one does not include.
    fn is_newer<S: Store + ?Sized>(&self, store: &S, thread: &Party, latest: &Request) -> S::Term {
        let is_included = self.inherits(store, latest.row, &thread.request);
        self.inherits(store, thread.newest, &thread.request)
            .and(is_included.is(0))
    }

    /// Whether neither of these two writes includes the other.
    pub(super) fn diverges<S: Store + ?Sized>(&self, store: &S, thread: &Party) -> S::Term {
        self.acknowledged
            .as_ref()
            .map_or(Term::number(0), |latest| {
                let exists = self.inherits(store, latest.row, latest);
                let is_lacking = self.inherits(store, thread.newest, latest).is(0);
                exists
                    .and(is_lacking)
                    .and(self.is_newer(store, thread, latest))
            })
    }

    pub(super) fn acknowledge<S: Store + ?Sized>(&self, store: &mut S, thread: &Party) {
        let Some(latest) = &self.acknowledged else {
            return;
        };
        if thread.request.column.is_some() {
            let answered = Request {
                row: thread.newest,
                column: thread.request.column,
                answers: Vec::new(),
            };
            let is_newer = self.is_newer(store, thread, latest);
            self.copy_request_if(store, is_newer, &answered, latest);
        }
    }
}
