//! The safety monitors in Promela: each observe statement of the IR becomes an update of ghost variables.
//!
//! This is a second implementation of the checker's monitors, so that SPIN can reveal a bug in either. The two share
//! only the static analyses that decide which clients and messages need tracking, and the monitor in [`reads`].
//!
//! Invariants:
//! - The code is deterministic and writes no variable of the model.
//! - After normalisation, its states correspond one to one to those of the checker's monitors.

mod attempts;
mod beliefs;
mod effects;
mod grants;
mod leases;
mod reads;
mod shared;
mod tokens;

use std::collections::BTreeMap;

use fencepost_compiler::ir::{Event, Expr, System};
use fencepost_language::program::{ClientId, LockId, ThreadId, TiVec};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::interpreter::observation::{Observation, ObservedValue};
use fencepost_semantics::interpreter::signal::Signal;
use fencepost_semantics::next_state::SlotType;
use fencepost_semantics::property::{CheckId, Property, Uses};

use self::attempts::Attempts;
use self::beliefs::Beliefs;
use self::effects::Effects;
use self::grants::Grants;
use self::leases::Leases;
use self::reads::Reads;
use self::shared::Context;
use self::tokens::Tokens;
use crate::syntax::{Block, all, any, not, set, sum, ternary, when};
use crate::variables::Variables;

pub(crate) struct Monitors<'a> {
    cx: Context<'a>,
    locks: TiVec<LockId, Lock>,
    reads: Reads,
    effects: Vec<Effects>,
}

/// The monitors of one lock. Those that no asked property needs have no variables.
struct Lock {
    id: LockId,
    leases: Leases,
    grants: Grants,
    tokens: Tokens,
    beliefs: Beliefs,
    attempts: Attempts,
}

impl<'a> Monitors<'a> {
    pub(crate) fn new(system: &'a System, variables: &mut Variables) -> Self {
        let program = &*system.program;
        let mut flags = BTreeMap::new();
        if let Some((slot, safety)) = &system.violated {
            for (bit, property) in safety.iter().enumerate() {
                let name = format!("violated {}", property.id(program).name());
                let initial = system.initial[usize::from(*slot)] >> bit & 1;
                flags.insert(
                    *property,
                    variables.declare(&name, 1, initial, SlotType::Plain),
                );
            }
        }
        let asked = system.asked;
        let cx = Context {
            program,
            uses: Uses::of(program),
            asked,
            flags,
        };
        let locks = program.locks.keys().map(|lock| {
            let (leases, grants) = (
                Leases::new(&cx, lock, variables),
                Grants::new(&cx, lock, variables),
            );
            Lock {
                id: lock,
                tokens: Tokens::new(&cx, lock, variables),
                beliefs: Beliefs::new(&cx, lock, variables),
                attempts: Attempts::new(&cx, lock, |client| grants.can_miss(client), variables),
                leases,
                grants,
            }
        });
        Monitors {
            locks: locks.collect(),
            reads: Reads::new(&cx, variables),
            effects: (0..)
                .take(program.effects.len())
                .map(|it| Effects::new(&cx, it, variables))
                .collect(),
            cx,
        }
    }

    /// The variable of each safety property that is set if the last transition violated it.
    pub(crate) fn flags(&self) -> impl Iterator<Item = (&CheckId, &String)> {
        self.cx.flags.iter()
    }

    pub(crate) fn violate_user_property(&self, check: CheckId) -> Block {
        Vec::from_iter(self.cx.flags.get(&check).map(|it| set(it, 1)))
    }

    /// Advances time by one tick.
    pub(crate) fn tick(&self) -> Block {
        self.locks.iter().flat_map(|it| it.leases.tick()).collect()
    }

    /// Restores the canonical form. Runs after counters and ids are normalised.
    pub(crate) fn normalise(&self) -> Block {
        let grants = self.locks.iter().flat_map(|it| it.grants.normalise());
        grants
            .chain(self.effects.iter().flat_map(Effects::sort))
            .collect()
    }

    /// The length of `rank_` that [`Self::normalise`] needs.
    pub(crate) fn rank_length(&self) -> usize {
        self.locks
            .iter()
            .map(|it| it.grants.rank_length())
            .fold(1, usize::max)
    }

    /// The code for an event. `print` translates its operands.
    pub(crate) fn observe(&self, event: &Event, mut print: impl FnMut(&Expr) -> String) -> Block {
        let cx = &self.cx;
        match *event {
            Event::Fixed(ref seen) => {
                let mut block = self.observe_fixed(seen);
                for lock in &self.locks {
                    block.extend(lock.leases.observe(cx, &lock.grants, seen));
                    block.extend(lock.grants.observe(cx, seen));
                    block.extend(lock.beliefs.observe(seen));
                    block.extend(lock.attempts.observe(cx, seen));
                }
                block.extend(self.reads.observe(cx, seen));
                block
            }
            Event::Granted {
                lock,
                server,
                client,
                thread,
                ref lease,
                ref is_new,
            } => {
                let leases = &self.lock(lock).leases;
                let is_regranted = all([print(is_new), leases.has_quorum(client)]);
                let begins = any([leases.completes_quorum(server, client), is_regranted]);
                let length = lease.as_ref().map(print);
                let mut block = when(&begins, self.begin_grant(lock, client, thread));
                let overlaps = self.is_full(lock, client, |it, other| {
                    it.leases.is_live(Some(server), other)
                });
                block.extend(cx.violate(Property::GrantOverlap, &overlaps));
                let runs = leases.is_live(leases.scope(Some(server)), client);
                block.extend(self.reads.promise((lock, server, client), thread, runs));
                block.extend(leases.grant(server, client, thread, length.as_deref()));
                match (lease, length) {
                    (Some(Expr::Const(1..)), _) | (_, None) => block,
                    (_, Some(length)) => when(&format!("({length} > 0)"), block),
                }
            }
            Event::Held {
                client,
                lock,
                ref token,
                ref now,
            } => {
                let (token, now) = (print(token), print(now));
                let check = self.check_belief(lock, client, &now);
                let gets = self.get_by_hold(lock, client);
                let lock = self.lock(lock);
                let mut block = when(
                    &format!("({token} >= 0)"),
                    lock.tokens.show(cx, &lock.grants, client, &token),
                );
                block.extend(check);
                block.extend(lock.beliefs.believe(client, &now));
                block.extend(when(&now, gets));
                block
            }
            Event::Effect {
                thread,
                effect,
                ref job,
                sort,
            } => {
                let seen = Observation::Effect {
                    thread,
                    effect,
                    job: ObservedValue::Whole,
                };
                let mut block = self.reads.check_decision(cx, &seen);
                block.extend(self.effects[usize::from(effect)].for_job(cx, sort, &print(job)));
                block
            }
            Event::Signal(ref signal) => {
                let mut block = self.reads.signal(cx, signal, |client, lock| {
                    self.lock(lock).beliefs.holds(client)
                });
                for (agent, client, lock) in self.reads.workers.begun_by(signal) {
                    block.extend(self.check_belief(
                        lock,
                        client,
                        &self.reads.is_at_work(agent, lock),
                    ));
                }
                block.extend(match *signal {
                    Signal::Answered(agent, true) => {
                        self.get_by_answer(agent.client(cx.program), agent.thread())
                    }
                    Signal::Acts(thread, lock, true) => when(
                        &self.gets_by_timer(lock, cx.program.client_of(thread)),
                        self.lock(lock).attempts.end_own(thread),
                    ),
                    Signal::NestsTooDeep => {
                        vec![crate::syntax::print("unknown", Cutoff::Nesting.reason())]
                    }
                    _ => Vec::new(),
                });
                for lock in &self.locks {
                    block.extend(lock.grants.signal(cx, signal));
                    block.extend(lock.attempts.signal(signal));
                }
                block
            }
            // These number the parts of the checker's monitors. `tick` stands in for all of them.
            Event::Tick(_) => Vec::new(),
        }
    }

    /// Handles the observations that no single monitor can handle alone.
    fn observe_fixed(&self, seen: &Observation) -> Block {
        let (cx, program) = (&self.cx, self.cx.program);
        match *seen {
            Observation::Joined {
                lock,
                server,
                client,
            } => {
                let leases = &self.lock(lock).leases;
                let begins = all([
                    leases.is_live(None, client),
                    leases.completes_quorum(server, client),
                ]);
                [
                    when(&begins, self.begin_grant(lock, client, None)),
                    leases.join(server, client),
                ]
                .concat()
            }
            Observation::Believes {
                client,
                lock,
                now: true,
            } => [
                self.check_belief(lock, client, "1"),
                when(
                    &self.gets_by_timer(lock, client),
                    self.get_by_hold(lock, client),
                ),
            ]
            .concat(),
            Observation::TookNotice(client, _) => self.get_by_answer(client, None),
            Observation::Cleared {
                lock,
                server,
                client,
                ..
            } => {
                let is_live = self.lock(lock).leases.is_live(Some(server), client);
                let is_foreign = any([
                    self.reads.is_foreign(seen),
                    self.reads.interrupts_work(seen),
                ]);
                cx.violate(Property::ForeignRelease, &all([is_foreign, is_live]))
            }
            Observation::Wanted(client, lock) if self.lock(lock).grants.forgets_at_want(client) => {
                when(
                    &not(&self.has_quorum(lock, client)),
                    self.end_grant(lock, client),
                )
            }
            Observation::Idle(client, lock) => {
                let is_dead = self
                    .lock(lock)
                    .grants
                    .is_dead(client, &self.has_quorum(lock, client));
                when(&is_dead, self.end_grant(lock, client))
            }
            Observation::Wrote { thread, data, .. } | Observation::WriteRefused(thread, data) => {
                let Some(guard) = program.data[data].guard else {
                    return Vec::new();
                };
                let Lock { leases, grants, .. } = self.lock(guard);
                let is_locked = leases.has_quorum(program.client_of(thread));
                match seen {
                    Observation::Wrote { .. } => {
                        cx.violate(Property::UnlockedWrite, &not(&is_locked))
                    }
                    _ if program.sharing.permits(guard) > 1 => Vec::new(),
                    _ => cx.violate(
                        Property::FalseRejection,
                        &grants.is_of_holder(cx, thread, |it| leases.has_quorum(it)),
                    ),
                }
            }
            Observation::Effect {
                effect,
                job: ObservedValue::None,
                ..
            } => self.effects[usize::from(effect)].without_job(cx),
            _ => Vec::new(),
        }
    }

    fn lock(&self, lock: LockId) -> &Lock {
        &self.locks[lock]
    }

    /// Whether other clients have all permits of a lock, or a lock that conflicts with it.
    fn is_full(
        &self,
        lock: LockId,
        client: ClientId,
        has: impl Fn(&Lock, ClientId) -> String,
    ) -> String {
        let sharing = &self.cx.program.sharing;
        let others = |lock| -> Vec<String> {
            let clients = self.cx.clients().filter(|it| it.0 != client);
            clients.map(|it| has(self.lock(lock), it.0)).collect()
        };
        let mut reasons = match sharing.permits(lock) {
            1 => others(lock),
            permits if permits >= self.cx.program.clients.len() => Vec::new(),
            permits => vec![format!("({} >= {permits})", sum(others(lock)))],
        };
        reasons.extend(sharing.conflicts(lock).flat_map(others));
        any(reasons)
    }

    /// Checks for an overlap if a client begins to hold, or to work.
    fn check_belief(&self, lock: LockId, client: ClientId, acts: &str) -> Block {
        let overlaps = all([acts.to_owned(), self.overlaps(lock, client)]);
        self.cx.violate(Property::BeliefOverlap, &overlaps)
    }

    /// Whether a client holds or has a thread at work.
    fn acts(&self, lock: LockId, client: ClientId) -> String {
        any([
            self.reads.any_at_work(client, lock),
            self.lock(lock).beliefs.holds(client),
        ])
    }

    /// Whether a client that acts as holder is one too many.
    fn overlaps(&self, lock: LockId, client: ClientId) -> String {
        any([
            self.is_full(lock, client, |it, other| self.acts(it.id, other)),
            self.rivals_overlap(lock, client),
        ])
    }

    /// Whether there are too many holders if each rival thread counts as one.
    fn rivals_overlap(&self, lock: LockId, client: ClientId) -> String {
        let holders = |client, lock| self.reads.holders(client, lock);
        let (sharing, own) = (&self.cx.program.sharing, holders(client, lock));
        let mut reasons = Vec::new();
        for (other, holds) in sharing.conflicts(lock).flat_map(|it| holders(client, it)) {
            reasons.extend(
                own.iter()
                    .filter(|it| it.0 != other)
                    .map(|it| all([it.1.clone(), holds.clone()])),
            );
        }
        if self.cx.clients().any(|it| !holders(it.0, lock).is_empty()) {
            let counts = self.cx.clients().map(|(it, _)| {
                let threads = || holders(it, lock).into_iter().map(|it| it.1);
                let count = ternary(&any(threads()), sum(threads()), 1);
                if it == client {
                    count
                } else {
                    ternary(&self.acts(lock, it), count, 0)
                }
            });
            let permits = sharing.permits(lock).min(self.cx.program.threads.len());
            reasons.push(format!("({} > {permits})", sum(counts)));
        }
        any(reasons)
    }

    /// Whether a client gets a lock if the timer of its `hold while` starts again.
    fn gets_by_timer(&self, lock: LockId, client: ClientId) -> String {
        any([
            u8::from(self.cx.program.sharing.is_implicit()).to_string(),
            self.has_quorum(lock, client),
        ])
    }

    fn get_by_hold(&self, lock: LockId, client: ClientId) -> Block {
        self.lock(lock).attempts.fulfil(&self.cx, client, |_| {
            not(&self.reads.any_rival_acts(client, lock))
        })
    }

    /// Ends a client's attempts for the locks of which it has a quorum and no `hold`.
    fn get_by_answer(&self, client: ClientId, thread: Option<ThreadId>) -> Block {
        let locks = self
            .locks
            .iter_enumerated()
            .filter(|it| !self.cx.uses.can_hold(client, it.0));
        locks
            .flat_map(|(_, it)| {
                when(
                    &it.leases.has_quorum(client),
                    it.attempts.fulfil(&self.cx, client, |rival| {
                        u8::from(thread.is_none_or(|it| it == rival)).to_string()
                    }),
                )
            })
            .collect()
    }

    fn begin_grant(&self, lock: LockId, client: ClientId, caller: Option<ThreadId>) -> Block {
        let overlaps = self.is_full(lock, client, |it, other| it.leases.has_quorum(other));
        let lock = self.lock(lock);
        [
            self.cx.violate(Property::DoubleGrant, &overlaps),
            lock.grants
                .begin(&self.cx, &lock.attempts, &self.reads, client, caller),
            lock.tokens.begin(client),
        ]
        .concat()
    }

    fn end_grant(&self, lock: LockId, client: ClientId) -> Block {
        let lock = self.lock(lock);
        [lock.grants.end(client), lock.tokens.end(client)].concat()
    }

    /// Without a `grant`, a belief stands for a quorum.
    fn has_quorum(&self, lock: LockId, client: ClientId) -> String {
        if self.cx.program.sharing.is_implicit() {
            self.lock(lock).beliefs.holds(client)
        } else {
            self.lock(lock).leases.has_quorum(client)
        }
    }
}
