//! Confirms `starvation`: a client asks for a lock forever, while only other clients get it.
//!
//! A `Cycle` is the loop at the end of a counterexample, which repeats forever, and a `Witness` is the evidence of the violation.
//! A *party* is a pair of a client and its `rival`. The rival is a thread if several threads of the client compete for the lock,
//! and is otherwise `None`. An *attempt* is open from a `want` until the party gets the lock, gives up or crashes.

use fencepost_language::program::LockId;
use fencepost_semantics::interpreter::signal::Signal;

use super::Cycle;
use crate::rivals::Party;
use crate::witness::{Starvation, Witness};

impl Cycle<'_> {
    /// Returns a witness if a party keeps asking and never gets the lock, while other parties get that lock or a conflicting
    /// lock.
    pub(crate) fn starvation(&self) -> Option<Witness> {
        let mut pairs = self.locks().flat_map(|lock| {
            self.history
                .clients()
                .flat_map(move |it| self.history.parties(it, lock))
                .map(move |it| (it, lock))
        });
        pairs.find_map(|(party @ (client, rival), lock)| {
            let found = Starvation {
                client,
                rival,
                lock,
                // Each winner is a pair of a party and the lock that it gets. The witness names only the party's client.
                winners: self
                    .winners(lock)
                    .filter(|it| it.0 != party)
                    .map(|it| (it.0.0, it.1))
                    .collect(),
                is_ever_free: self
                    .ends
                    .iter()
                    .any(|at| self.grants.leases.is_free(lock, client, *at)),
                polls: self.polls(party, lock),
            };
            // With `fair_polling`, the model assumes that a party that polls eventually gets a lock that is free again and again.
            let is_assumed_to_win =
                self.history.program.sharing.fair_polling && found.polls && found.is_ever_free;
            let starves = self.keeps_asking(party, lock)
                && self.winners(lock).all(|it| it != (party, lock))
                && !found.winners.is_empty();
            (starves && !is_assumed_to_win).then_some(Witness::Starvation(found))
        })
    }

    /// Whether the party *polls* in the loop: it repeats `want`, or a call of its open attempt is rejected again and again. The
    /// `false` in `Signal::Answered` means that a call did not get enough positive responses.
    fn polls(&self, party: Party, lock: LockId) -> bool {
        self.says_want(party, lock)
            || self.signals().any(|(at, signal)| {
                matches!(*signal, Signal::Answered(agent, false)
                    if self.history.party(agent, lock) == party && self.grants.agents.has_attempt(agent, lock, at))
            })
    }
}
