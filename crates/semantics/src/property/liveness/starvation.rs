//! `starvation`: a running client asks forever and never has the lock, while it is granted again and again.
//!
//! There is one acceptance condition per client and lock. `fair-polling` is strong fairness for the poller's success.
//! A loop without that success meets it in one of two ways: the lock is never free, or the client does not poll.

use fencepost_language::program::{ClientId, LockId, Program};

use super::{Liveness, Mark};
use crate::interpreter::signal::CallStage;
use crate::next_state::AcceptanceCondition;
use crate::property::call_marks::Caller;
use crate::property::facts::{Fact, WaiterFact};
use crate::property::ghost_state::GhostState;
use crate::property::{Property, marks};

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
