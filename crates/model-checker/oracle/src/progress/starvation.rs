//! `starvation`, evaluated on a loop that repeats forever.

use fencepost_language::program::LockId;
use fencepost_semantics::interpreter::signal::Signal;

use super::Cycle;
use crate::rivals::Party;
use crate::witness::{Starvation, Witness};

impl Cycle<'_> {
    /// A client keeps asking and never gets the lock, while others get it or a conflicting one.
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
            let is_assumed_to_win =
                self.history.program.sharing.fair_polling && found.polls && found.is_ever_free;
            let starves = self.keeps_asking(party, lock)
                && self.winners(lock).all(|it| it != (party, lock))
                && !found.winners.is_empty();
            (starves && !is_assumed_to_win).then_some(Witness::Starvation(found))
        })
    }

    /// Whether a client repeats `want`, or a thread with an open attempt is refused again and again.
    fn polls(&self, party: Party, lock: LockId) -> bool {
        self.says_want(party, lock)
            || self.signals().any(|(at, signal)| {
                matches!(*signal, Signal::Answered(agent, false)
                    if self.history.party(agent, lock) == party && self.grants.agents.has_attempt(agent, lock, at))
            })
    }
}
