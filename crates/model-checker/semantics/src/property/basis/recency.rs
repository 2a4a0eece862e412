//! Which versions have been up to date at some time in the current request of a thread that serves them.
//!
//! Only a write ends that time. So each write first flags the rows that lack nothing, and the beginning of a request
//! clears the flags of its thread. A version passes its flags on to those that descend from it.
//!
//! A snapshot has no row. Its [mark](fencepost_language::analysis::requests) says that its replica still stored it
//! during the request, but not whether that replica was lagging. It is taken to lag if the replica has replaced, during
//! the request, any lagging version of which the thread may have a snapshot.

use fencepost_language::program::ThreadId;

use super::rows::{Version, any, get, put, put_number};
use super::store::{Store, Term};
use super::table::Table;
use crate::interpreter::observation::Provenance;

impl Table {
    pub(super) fn reader(&self, thread: ThreadId) -> Option<usize> {
        let mut readers = self.readers.iter();
        readers.position(|reader| reader.thread == thread)
    }

    pub(super) fn begin_request<S: Store + ?Sized>(&self, store: &mut S, thread: ThreadId) {
        let Some(reader) = self.reader(thread) else {
            return;
        };
        let recent = self.lasting.iter().map(|id| &self.rows[*id].recent[reader]);
        for cell in recent.chain(&self.readers[reader].lagged) {
            put_number(store, *cell, 0);
        }
    }

    /// Notes that a replica has answered a thread or one of its messages.
    pub(super) fn note_answer<S: Store + ?Sized>(
        &self,
        store: &mut S,
        party: ThreadId,
        replica: usize,
    ) {
        if let Some(reader) = self.reader(self.senders[usize::from(party)]) {
            let cell = self.readers[reader].answered.get(replica);
            put_number(store, cell.copied().flatten(), 1);
        }
    }

    /// Flags the versions that are up to date just before a write to a replica.
    pub(super) fn flag_recent<S: Store + ?Sized>(&self, store: &mut S, replica: usize) {
        for &id in &self.lasting {
            let row = &self.rows[id];
            let is_up_to_date = |store: &S| match self.stored.iter().position(|of| *of == id) {
                Some(at) => self.lacks_any(store, Version::Current(at)).is(0),
                // An unused row describes the initial version, and flags on it would only multiply the states.
                None => any(row.current.iter().map(|cell| get(store, *cell).is(0).is(0)))
                    .and(self.lacks_any(store, Version::Of(id)).is(0)),
            };
            for &cell in &row.recent {
                put(store, cell, |store| {
                    get(store, cell).or(is_up_to_date(store))
                });
            }
        }
        let replaced = &self.rows[self.stored[replica]];
        for (reader, &recent) in self.readers.iter().zip(&replaced.recent) {
            let (lagged, answered) = (reader.lagged[replica], reader.answered[replica]);
            put(store, lagged, |store| {
                let may_have: S::Term = answered.map_or(Term::number(1), |at| store.get(at));
                get(store, lagged).or(may_have.and(get(store, recent).is(0)))
            });
            put_number(store, answered, 0);
        }
    }

    /// Whether what a thread serves was up to date during its request. A replaced snapshot has the thread's mark.
    pub(super) fn is_recent<S: Store + ?Sized>(
        &self,
        store: &S,
        thread: ThreadId,
        replica: usize,
        from: Provenance,
    ) -> S::Term {
        let row = match (from, self.reader(thread)) {
            (Provenance::Kept(false), reader) => {
                let lagged = reader.and_then(|at| self.readers[at].lagged[replica]);
                return get(store, lagged).is(0);
            }
            (Provenance::Kept(true), _) => self.stored[replica],
            _ => self.party(thread).basis,
        };
        let cell = self.reader(thread).and_then(|at| self.rows[row].recent[at]);
        get(store, cell)
    }
}
