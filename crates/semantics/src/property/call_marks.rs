//! The liveness marks that a transition gets when a client issues or completes a call.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_language::analysis::acquisitions::CallSite;
use fencepost_language::program::LockId;

use super::facts::candidates;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use crate::interpreter::signal::CallStage;

/// The condition on the calling client under which a mark is set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Caller {
    /// It does not act as holder of the lock, so its call is not a renewal.
    Lacks(LockId),
    /// It is a holder of the first lock, and does not act as holder of the second.
    HoldsAndLacks(LockId, LockId),
    /// It is a holder, or the only client that could be one. A belief can come and go in a loop.
    Owns(LockId),
}

#[derive(Clone, Debug, Default)]
pub(super) struct CallMarks(BTreeMap<(CallSite, CallStage), BTreeSet<(Caller, u32)>>);

impl CallMarks {
    pub(super) fn add(&mut self, site: CallSite, stage: CallStage, caller: Caller, mark: u32) {
        self.0
            .entry((site, stage))
            .or_default()
            .insert((caller, mark));
    }

    pub(super) fn marks(
        &self,
        ghost: &GhostState,
        memory: &[u16],
        site: CallSite,
        stage: CallStage,
    ) -> u32 {
        let client = ghost.client(site.thread);
        let believes = |lock| ghost.beliefs.believes(memory, client, lock);
        let owns = |client, lock| ghost.ledger.holds_quorum(memory, lock, client);
        let applies = |caller| match caller {
            Caller::Lacks(lock) => !believes(lock),
            Caller::HoldsAndLacks(held, lock) => {
                owns(client, held)
                    && believes(held)
                    && !believes(lock)
                    && !ghost.is_converting(memory, client, held)
            }
            Caller::Owns(lock) => {
                let is_alone = candidates(ghost, lock).all(|it| it == client || !owns(it, lock));
                owns(client, lock)
                    && (stage == CallStage::Completed
                        || (believes(lock) || is_alone)
                            && !ghost.is_converting(memory, client, lock))
            }
        };
        let possible = self.0.get(&(site, stage)).into_iter().flatten();
        possible
            .filter(|it| applies(it.0))
            .fold(0, |all, it| all | it.1)
    }

    /// The read set of [`CallMarks::marks`]; `None` if the call has no marks.
    pub(super) fn reads(
        &self,
        ghost: &GhostState,
        site: CallSite,
        stage: CallStage,
    ) -> Option<Vec<u16>> {
        let (client, mut footprint) = (ghost.client(site.thread), Footprint::default());
        for (caller, _) in self.0.get(&(site, stage))? {
            if let Caller::Lacks(lock) | Caller::HoldsAndLacks(_, lock) = *caller {
                ghost.beliefs.add_reads(client, lock, &mut footprint);
            }
            if let Caller::Owns(lock) | Caller::HoldsAndLacks(lock, _) = *caller {
                ghost.beliefs.add_reads(client, lock, &mut footprint);
                ghost.add_conversion_reads(client, lock, &mut footprint);
                for it in candidates(ghost, lock) {
                    ghost.ledger.add_quorum_reads(lock, it, &mut footprint);
                }
            }
        }
        Some(footprint.finish().reads)
    }
}
