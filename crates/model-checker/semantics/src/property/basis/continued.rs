//! One write `from` a snapshot that a thread brings to the replicas in several equal calls.
//!
//! The first call is kept like a request that stays in flight, and each further call is a copy of that request.

use fencepost_language::program::ThreadId;

use super::rows::{get, put_number};
use super::store::{Store, Term};
use super::table::{Continued, Request, Table};

impl Table {
    /// Ends the continued write of a thread, unless its next write has the same number.
    pub(super) fn announce<S: Store + ?Sized>(&self, store: &mut S, thread: ThreadId, number: u16) {
        let Some(write) = self.continued.get(&thread) else {
            return;
        };
        let number = write.numbers.get(&number).copied().unwrap_or(0);
        let differs = get(store, write.number).is(number).is(0);
        self.copy_request_if(store, differs, &Request::default(), &write.first);
        put_number(store, write.number, number);
    }

    /// Makes the call that a thread has just issued a copy of the first one, or keeps it as the first one.
    pub(super) fn continue_write<S: Store + ?Sized>(&self, store: &mut S, thread: ThreadId) {
        let Some(Continued { number, first, .. }) = self.continued.get(&thread) else {
            return;
        };
        let call = &self.party(thread).request;
        let has_begun = self.is_same_write(store, first, first);
        self.copy_request_if(store, has_begun, first, call);
        let can_continue = get(store, *number).is(0).is(0);
        self.copy_request_if(store, can_continue, call, first);
    }

    /// Whether a continued write returns to a replica that stores it. That is a second update from one snapshot.
    pub(super) fn is_applied_twice<S: Store + ?Sized>(
        &self,
        store: &S,
        party: ThreadId,
        replica: usize,
    ) -> S::Term {
        if self
            .continued
            .contains_key(&self.senders[usize::from(party)])
        {
            self.stores(store, replica, &self.party(party).request)
        } else {
            Term::number(0)
        }
    }
}
