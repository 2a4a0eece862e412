//! The latest acknowledged write of a replicated value, from which the next one must descend.
//!
//! It is kept like a request that stays in flight, so every row says whether it includes that write.

use super::rows::{get, put, put_number};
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
        let Some((from, to)) = thread.request.column.zip(latest.column) else {
            return;
        };
        put(store, self.flag, |it| self.is_newer(it, thread, latest));
        let row = self.rows[thread.newest]
            .cells()
            .zip(self.rows[latest.row].cells());
        let lists = self.rows.iter().flat_map(|it| [&it.issued, &it.inherited]);
        for (from, to) in row.chain(lists.map(|it| (it[from], it[to]))) {
            put(store, to, |it| {
                get(it, self.flag).choose(get(it, from), get(it, to))
            });
        }
        put_number(store, self.flag, 0);
    }
}
