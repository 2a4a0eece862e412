//! `starvation`: a running client asks forever and never has the lock, while it is granted again and again.
//!
//! There is one acceptance condition per client and lock. `fair-polling` is strong fairness for the poller's success.
//! A loop without that success meets it in one of two ways: the lock is never free, or the client does not poll.

use fencepost_language::acquisitions::Acquisition;
use fencepost_language::program::{ClientId, LockId, Pc, Program, ThreadId};

use super::{Liveness, Mark};
use crate::interpreter::signal::{Activity, CallStage};
use crate::next_state::AcceptanceCondition;
use crate::property::call_marks::Caller;
use crate::property::facts::{Fact, View};
use crate::property::ghost_state::GhostState;
use crate::property::layout::Footprint;
use crate::property::{Property, marks};

/// A state predicate about one client and one lock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum WaiterFact {
    /// It is running with an open attempt, or it retries or is blocked in one of these acquisitions.
    Asks(Vec<Acquisition>),
    /// It has a live quorum.
    Owns,
    /// A quorum of servers could promise it the lock without an overlap.
    Free,
    /// It is between two tries of one of these `retry`s.
    Polls(Vec<(ThreadId, Pc)>),
}

impl WaiterFact {
    pub(in crate::property) fn holds(
        &self,
        view: &View<'_>,
        client: ClientId,
        lock: LockId,
    ) -> bool {
        let (ghost, memory) = (view.ghost, view.memory);
        let retries = |thread, pc| (view.activity)(thread) == Activity::Retrying(pc);
        let owns = |client, lock| ghost.ledger.holds_quorum(memory, lock, client);
        match self {
            WaiterFact::Asks(calls) => {
                ghost.attempts.wants(memory, client, lock) && (view.is_running)(client)
                    || calls.iter().any(|it| {
                        it.is_retry && retries(it.site.thread, it.site.pc)
                            || it.blocks && view.queued(lock, &[it.site]).next().is_some()
                    })
            }
            WaiterFact::Owns => owns(client, lock),
            WaiterFact::Free if ghost.sharing.is_implicit() => {
                !ghost.is_excluded(client, lock, owns)
            }
            WaiterFact::Free => ghost.ledger.is_quorum(lock, |server| {
                !ghost.is_excluded(client, lock, |other, lock| {
                    ghost.ledger.runs(memory, lock, server, other)
                })
            }),
            WaiterFact::Polls(calls) => calls.iter().any(|it| retries(it.0, it.1)),
        }
    }

    pub(crate) fn touches(
        &self,
        ghost: &GhostState,
        client: ClientId,
        lock: LockId,
        footprint: &mut Footprint,
    ) {
        match self {
            WaiterFact::Asks(_) => {
                ghost.attempts.add_reads(client, lock, footprint);
                ghost.beliefs.add_reads(client, lock, footprint);
            }
            WaiterFact::Owns => ghost.ledger.add_quorum_reads(lock, client, footprint),
            WaiterFact::Free => {
                for (other, lock) in ghost.rivals(client, lock) {
                    ghost.ledger.add_quorum_reads(lock, other, footprint);
                }
            }
            WaiterFact::Polls(_) => {}
        }
    }
}

impl Liveness {
    pub(super) fn add_starvation(&mut self, program: &Program, ghost: &GhostState) -> Option<()> {
        let callers = self
            .acquisitions
            .known
            .iter()
            .map(|it| (ghost.client(it.site.thread), it.lock));
        let waiters: std::collections::BTreeSet<_> = ghost.attempts.all().chain(callers).collect();
        waiters
            .into_iter()
            .try_for_each(|(client, lock)| self.add_waiter(program, ghost, client, lock))
    }

    fn add_waiter(
        &mut self,
        program: &Program,
        ghost: &GhostState,
        client: ClientId,
        lock: LockId,
    ) -> Option<()> {
        let fact = |it| Fact::Waiter(client, lock, it);
        let calls: Vec<_> = self
            .acquisitions
            .of(lock)
            .filter(|it| ghost.client(it.site.thread) == client)
            .copied()
            .collect();
        let asks_again = self.mark_for(Some(client), lock, Mark::Wanted)?;
        for call in calls.iter().filter(|it| it.repeats) {
            self.calls.add(
                call.site,
                CallStage::Issued,
                Caller::Lacks(lock),
                asks_again,
            );
        }
        let mut starved = AcceptanceCondition {
            // The carrier of `starvation`.
            property: Property::StuckLock,
            with: 0,
            without: self.fact(fact(WaiterFact::Owns))?,
            never: self.mark_for(Some(client), lock, Mark::Granted)?,
            each: vec![marks::TICK, self.granted(ghost, lock)?],
            fair: vec![(asks_again, self.fact(fact(WaiterFact::Asks(calls)))?)],
        };
        if program.sharing.fair_polling {
            let mut never_free = starved.clone();
            never_free.without |= self.fact(fact(WaiterFact::Free))?;
            self.loops.push(never_free);
            starved.never |= asks_again;
            starved.without |=
                self.fact(fact(WaiterFact::Polls(program.polls_of(client, lock))))?;
        }
        self.loops.push(starved);
        Some(())
    }
}
