//! Follows the threads of one client that compete with each other for a lock, which are called *rivals*. It decides which of these
//! threads act as holder, and which thread a request to the lock service comes from.
//!
//! A thread *acts as holder* from its `hold` to its `drop`, and is *at work* while it is in the critical section. A thread that
//! says `under` *shares* its client's lock, and so is not a separate holder. A *position* is an index into the records of the
//! execution, and a *claim* says who holds a lock and since which step.

use fencepost_document::collections::OrderBy;
use fencepost_language::program::{ClientId, LockId, Machine, ThreadId};
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::interpreter::signal::{Agent, Signal};
use fencepost_semantics::property::belief_change;

use super::history::{History, Position, What};
use super::witness::{Claim, Conflict, Witness};

/// The party that asks for a lock: a client, together with its thread if that thread has rivals.
pub(super) type Party = (ClientId, Option<ThreadId>);

/// The relation of a thread with rivals to a lock.
#[derive(Clone, Copy, Default)]
pub(super) struct Role {
    /// The position at which the thread began to act as holder, if it acts as holder now.
    pub(super) since: Option<Position>,
    /// Whether the thread said `under` before it began to act as holder.
    pub(super) shares: bool,
}

impl History<'_> {
    pub(super) fn party(&self, agent: Agent, lock: LockId) -> Party {
        (agent.client(self.program), agent.rival(self.program, lock))
    }

    /// A client itself, and its rival threads.
    pub(super) fn parties(&self, client: ClientId, lock: LockId) -> impl Iterator<Item = Party> {
        let rivals = self.program.rivals(client, lock).map(Some);
        rivals.chain([None]).map(move |it| (client, it))
    }

    /// Where the node of a thread last crashed or started before a position.
    pub(super) fn last_boot(&self, thread: ThreadId, at: Position) -> Position {
        let node = Machine::Node(self.program.node_of(thread));
        let mut records = self.records[..at].iter();
        records.rposition(|it| matches!(it.what, What::Seen(Observation::Crashed(it) | Observation::Restarted(it)) if *it == node)).unwrap_or(0)
    }

    /// The role just before a position.
    pub(super) fn role(&self, thread: ThreadId, lock: LockId, at: Position) -> Role {
        let (mut role, agent) = (Role::default(), Agent::Thread(thread));
        let boot = self.last_boot(thread, at);
        for (at, record) in self.records.iter().enumerate().take(at).skip(boot) {
            let What::Signal(signal) = record.what else {
                continue;
            };
            match *signal {
                Signal::Acts(t, l, acts) if (t, l) == (thread, lock) => {
                    role.since = acts.then(|| role.since.unwrap_or(at));
                }
                _ if role.since.is_some() => {}
                Signal::Shares(t, l) if (t, l) == (thread, lock) => role.shares = true,
                Signal::Wants(a, l) | Signal::Drops(a, l) if (a, l) == (agent, lock) => {
                    role.shares = false;
                }
                _ => {}
            }
        }
        role
    }

    pub(super) fn any_rival_acts(&self, client: ClientId, lock: LockId, at: Position) -> bool {
        self.program
            .rivals(client, lock)
            .any(|it| self.role(it, lock, at).since.is_some())
    }

    /// Whether the client of a thread acts as holder, and not only by that thread's rivals.
    pub(super) fn takes_part(&self, thread: ThreadId, lock: LockId, at: Position) -> bool {
        let client = self.program.client_of(thread);
        let is_own = |it: Role| it.since.is_some() || it.shares;
        self.believes(client, lock, at)
            && (!self.program.is_rival(thread, lock)
                || is_own(self.role(thread, lock, at))
                || !self.any_rival_acts(client, lock, at))
    }

    /// The thread with rivals whose request certainly causes a record.
    pub(super) fn calling_rival(&self, lock: LockId, at: Position) -> Option<ThreadId> {
        let thread = self.issuer(at)?.rival(self.program, lock)?;
        (self.records[at].message.is_none() || !self.program.shares_connection(thread))
            .then_some(thread)
    }

    /// The belief of a client just before a position, or else the work of one of its threads.
    fn acting(&self, client: ClientId, lock: LockId, at: Position) -> Option<Claim> {
        self.belief(client, lock, at)
            .or_else(|| self.work_by(|_| true, client, lock, at))
    }

    /// Returns a claim for each rival thread that is a separate holder. If there is no such thread, returns the claim of the client
    /// itself, if it has one.
    fn holders(&self, client: ClientId, lock: LockId, at: Position) -> Vec<Claim> {
        let Some(belief) = self.acting(client, lock, at) else {
            return Vec::new();
        };
        let own = |thread| {
            let role = Some(self.role(thread, lock, at)).filter(|it| !it.shares)?;
            let hold = role.since.map(|it| self.claim(client, lock, it));
            Some(Claim {
                rival: Some(thread),
                ..hold.or_else(|| self.own_work(thread, lock, at))?
            })
        };
        let threads: Vec<Claim> = self.program.rivals(client, lock).filter_map(own).collect();
        if threads.is_empty() {
            vec![belief]
        } else {
            threads
        }
    }

    /// Finds a violation of `belief-overlap` in which threads at work count as holders, and each rival counts as a separate holder.
    pub(super) fn threads_overlap(&self) -> Option<Witness> {
        let sharing = &self.program.sharing;
        let mut begun = self.records.iter().enumerate().flat_map(|(at, record)| {
            let belief = match record.what {
                What::Seen(seen) => belief_change(seen),
                What::Signal(_) => None,
            };
            let belief = belief.and_then(|(client, lock, now)| now.then_some((client, lock)));
            belief
                .into_iter()
                .chain(self.work_begun(at))
                .map(move |it| (at, it))
        });
        begun
            .find_map(|(at, (client, lock))| {
                let acting = |client, lock| self.acting(client, lock, at + 1);
                if let Some(conflict) = self.conflict(acting(client, lock)?, acting) {
                    return Some(conflict);
                }
                let mut others: Vec<Claim> = self
                    .clients()
                    .flat_map(|it| self.holders(it, lock, at + 1))
                    .collect();
                others.order_by(|it| it.step);
                if others.len() > sharing.permits(lock) {
                    return Some(Conflict {
                        new: others.pop()?,
                        others,
                    });
                }
                let mut conflicting = sharing
                    .conflicts(lock)
                    .flat_map(|it| self.holders(client, it, at + 1));
                conflicting.find_map(|other| {
                    let competes = |it: &&Claim| {
                        it.client == client
                            && it.rival.zip(other.rival).is_some_and(|it| it.0 != it.1)
                    };
                    Some(Conflict {
                        new: *others.iter().find(competes)?,
                        others: vec![other],
                    })
                })
            })
            .map(Witness::BeliefOverlap)
    }
}
