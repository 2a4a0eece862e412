//! The form of `leaked-lock` in which no client has a quorum.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, LockId};

use super::Cycle;
use crate::witness::{Claim, Contention, Witness};

impl Cycle<'_> {
    /// Throughout the loop, the leases of clients that have given up leave no quorum free.
    pub(super) fn leaked_minorities(&self, lock: LockId) -> Option<Witness> {
        let history = self.history;
        let is_tried = self.family(lock).any(|lock| {
            let mut parties = history.clients().flat_map(|it| history.parties(it, lock));
            parties.any(|it| self.says_want(it, lock))
        });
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

    /// The leases of such clients after a step of the loop; `None` if they leave a quorum free.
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
            if kept.len() < program.sharing.permits(lock) && kept.iter().all(|it| it.lock == lock) {
                free += 1;
            } else {
                blocking.extend(kept);
            }
        }
        (free < leases.quorum(lock)).then_some(blocking)
    }

    fn asks_after(&self, step: usize, client: ClientId, lock: LockId) -> bool {
        // A loop that stays in this state, and has no signals.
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
