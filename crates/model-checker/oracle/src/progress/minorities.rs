//! Confirms the form of `leaked-lock` in which no client has the lock, but nobody can get it either.
//!
//! A *lease* is one server's promise to one client, and a client has the lock if it has leases from a *quorum* of the servers. A
//! client that gets only a *minority* of the leases may give up without releasing them. If such leases stay on enough servers, no
//! other client can reach a quorum.
//!
//! A `Cycle` is the loop at the end of a counterexample, which repeats forever, and a `Witness` is the evidence of the violation.
//! A *party* is a client, or one of its competing threads, and `want` says that it asks for the lock. The *family* of a lock is
//! that lock and the locks that conflict with it.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, LockId};

use super::Cycle;
use crate::witness::{Claim, Contention, Witness};

impl Cycle<'_> {
    /// Returns a witness if, after every step of the loop, the leases of clients that have given up leave fewer free servers than
    /// a quorum.
    pub(super) fn leaked_minorities(&self, lock: LockId) -> Option<Witness> {
        let history = self.history;
        let is_tried = self.family(lock).any(|lock| {
            let mut parties = history.clients().flat_map(|it| history.parties(it, lock));
            parties.any(|it| self.says_want(it, lock))
        });
        // If leases expire (`longest` is set) and some party repeats `want`, the attempts keep splitting the servers among the
        // clients. That is a `stuck-lock`, and not a leak.
        if is_tried && history.program.locks[lock].longest.is_some() {
            return None;
        }
        let mut holders = BTreeMap::new();
        for step in 0..self.steps.len() {
            for lease in self.blocking_leases(lock, step)? {
                holders.entry(lease.client).or_insert(lease);
            }
        }
        Some(Witness::LeakedMinorities(Contention {
            lock,
            waiters: Vec::new(),
            holders: holders.into_values().collect(),
            unmarked: Vec::new(),
        }))
    }

    /// The leases that block servers after a step of the loop, and whose clients neither have a quorum nor still ask for the
    /// lock. Returns `None` if these leases leave a quorum of servers free.
    fn blocking_leases(&self, lock: LockId, step: usize) -> Option<Vec<Claim>> {
        let (program, leases, at) = (self.history.program, &self.grants.leases, self.ends[step]);
        let service = &program.services[program.locks[lock].service];
        let (mut blocking, mut free) = (Vec::new(), 0);
        for server in 0..service.servers {
            let mut kept = Vec::new();
            for lock in self.family(lock) {
                let all = self
                    .history
                    .clients()
                    .filter_map(|it| leases.lease(lock, server, it, at));
                kept.extend(all.filter(|it| {
                    !leases.holds(lock, it.client, at) && !self.asks_after(step, it.client, lock)
                }));
            }
            // A server is free if the lock allows one more holder there, and none of these leases is for a conflicting lock.
            if kept.len() < program.sharing.permits(lock) && kept.iter().all(|it| it.lock == lock) {
                free += 1;
            } else {
                blocking.extend(kept);
            }
        }
        (free < leases.quorum(lock)).then_some(blocking)
    }

    /// Whether the client still asks for the lock in the state after this step of the loop.
    fn asks_after(&self, step: usize, client: ClientId, lock: LockId) -> bool {
        // To reuse `keeps_asking` for a single state, build a loop that stays in this state and does not have any records.
        let state = Cycle {
            steps: &self.steps[step..=step],
            ends: &self.ends[step..=step],
            begin: self.history.records.len(),
            ..*self
        };
        self.history
            .parties(client, lock)
            .any(|it| state.keeps_asking(it, lock))
    }
}
