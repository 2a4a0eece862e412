//! `starvation`, evaluated on a loop that repeats forever.

use fencepost_language::program::{ClientId, LockId};
use fencepost_semantics::interpreter::signal::CallStage;

use super::Cycle;
use crate::witness::{Starvation, Witness};

impl Cycle<'_> {
    /// A running client asks forever and never has the lock, while it or a conflicting lock is granted.
    pub(crate) fn starvation(&self) -> Option<Witness> {
        self.locks()
            .filter(|it| self.is_granted(*it))
            .find_map(|lock| {
                let client = self.running().find(|it| self.starves(*it, lock))?;
                let begun = self.grants.begun.iter();
                let others = begun
                    .filter(|it| it.0 >= self.begin && self.family(lock).any(|lock| lock == it.1));
                Some(Witness::Starvation(Starvation {
                    client,
                    lock,
                    winners: others.map(|it| (it.2, it.1)).collect(),
                    is_ever_free: self.is_ever_free(client, lock),
                    polls: self.polls(client, lock),
                }))
            })
    }

    fn starves(&self, client: ClientId, lock: LockId) -> bool {
        let asks = self.asks(client, lock) || self.acquires(lock).iter().any(|it| it.1 == client);
        let has_lock = self.grantees(lock).any(|it| it == client)
            || self
                .ends
                .iter()
                .any(|at| self.grants.holds(lock, client, *at));
        let is_assumed_to_win = self.history.program.sharing.fair_polling
            && self.polls(client, lock)
            && self.is_ever_free(client, lock);
        asks && !has_lock && !is_assumed_to_win
    }

    fn is_ever_free(&self, client: ClientId, lock: LockId) -> bool {
        self.ends
            .iter()
            .any(|at| self.grants.is_free(lock, client, *at))
    }

    /// Whether a client repeats `want`, an acquisition, or a failing `retry` that polls for the lock.
    fn polls(&self, client: ClientId, lock: LockId) -> bool {
        let program = self.history.program;
        let calls_again = self.calls(CallStage::Issued).any(|(at, site)| {
            program.client_of(site.thread) == client
                && !self.history.believes(client, lock, at)
                && self
                    .acquisitions
                    .of(lock)
                    .any(|it| it.repeats && it.site == site)
        });
        let retries = program
            .polls_of(client, lock)
            .into_iter()
            .any(|(thread, call)| {
                let mut lines = self
                    .steps
                    .iter()
                    .map(|it| it.after.threads[usize::from(thread)].pc);
                !self.is_paused(thread)
                    && lines.any(|pc| program.thread_code(thread).retry_before(pc) == Some(call))
            });
        self.wants(lock).any(|it| it.1 == client) || calls_again || retries
    }
}
