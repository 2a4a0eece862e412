//! Generates the Promela code that checks the safety properties when a model is exported to the model checker SPIN.
//!
//! A *monitor* watches the events of an execution and sets a flag when a property is violated. It keeps its own state in
//! *ghost variables*, which the model never reads. Each observe statement of the compiled model (the IR) becomes an
//! update of those variables. The functions here return Promela source: a `String` is an expression, and a `Block` is a
//! list of statements. So a function that tells "whether" something is true returns the expression that SPIN evaluates.
//!
//! Each submodule has one monitor. This file passes the events to them, and has the checks that need several monitors.
//!
//! - A *lease* is one server's promise of the lock to a client. A *grant* begins when the client has leases from a quorum.
//! - A *belief* is a client's own view that it holds the lock. It lasts from `hold` to `drop`, and with `hold while` only
//!   as long as a timer runs.
//! - An *attempt* to acquire the lock begins at `want`, and ends when the client gets the lock or gives up.
//! - A thread is *at work* while it is in the lock's critical section.
//! - *Rivals* are threads of one client that compete for the same lock, or for conflicting locks.
//! - A lock has as many *permits* as it allows holders at one time.
//!
//! This is a second implementation of the checker's monitors, so that SPIN can reveal a bug in either. The two share
//! only the static analyses that decide which clients and messages need tracking, and the monitor in [`reads`].
//!
//! Invariants:
//! - The generated code is deterministic and does not write any variable of the model.
//! - After normalisation, its states correspond one to one to the states of the checker's monitors.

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

/// All monitors of one model.
pub(crate) struct Monitors<'a> {
    cx: Context<'a>,
    locks: TiVec<LockId, Lock>,
    reads: Reads,
    effects: Vec<Effects>,
}

/// The monitors of one lock. A monitor does not declare variables unless a requested property needs it.
struct Lock {
    id: LockId,
    leases: Leases,
    grants: Grants,
    tokens: Tokens,
    beliefs: Beliefs,
    attempts: Attempts,
}

impl<'a> Monitors<'a> {
    /// Declares the ghost variables of all monitors, and a violation flag for each safety property.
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
                .map(|effect| Effects::new(&cx, effect, variables))
                .collect(),
            cx,
        }
    }

    /// For each safety property, the name of the flag that is set if the last transition violated the property.
    pub(crate) fn flags(&self) -> impl Iterator<Item = (&CheckId, &String)> {
        self.cx.flags.iter()
    }

    /// Sets the violation flag of a property that the model states itself, if the property has a flag.
    pub(crate) fn violate_user_property(&self, check: CheckId) -> Block {
        Vec::from_iter(self.cx.flags.get(&check).map(|flag| set(flag, 1)))
    }

    /// Advances time by one tick.
    pub(crate) fn tick(&self) -> Block {
        self.locks
            .iter()
            .flat_map(|lock| lock.leases.tick())
            .collect()
    }

    /// Brings the ghost variables into their canonical form, so that equivalent states are equal. This code runs after
    /// the model's counters and ids are normalised.
    pub(crate) fn normalise(&self) -> Block {
        let grants = self.locks.iter().flat_map(|lock| lock.grants.normalise());
        grants
            .chain(self.effects.iter().flat_map(Effects::sort))
            .collect()
    }

    /// The length of the Promela array `rank_` that [`Self::normalise`] needs.
    pub(crate) fn rank_length(&self) -> usize {
        self.locks
            .iter()
            .map(|lock| lock.grants.rank_length())
            .fold(1, usize::max)
    }

    /// The code that updates the monitors for an event. `print` translates the event's operands to Promela.
    pub(crate) fn observe(&self, event: &Event, mut print: impl FnMut(&Expr) -> String) -> Block {
        let cx = &self.cx;
        match *event {
            // The event does not have run-time operands. The checks that span monitors run first, and then each monitor is updated.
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
            // One server gives the client a lease, or extends a lease.
            Event::Granted {
                lock,
                server,
                client,
                thread,
                ref lease,
                ref is_new,
            } => {
                let leases = &self.lock(lock).leases;
                // A new grant begins if this lease completes a quorum. It also begins if the model grants the lock anew
                // while the client's earlier leases still form a quorum.
                let is_regranted = all([print(is_new), leases.has_quorum(client)]);
                let begins = any([leases.completes_quorum(server, client), is_regranted]);
                let length = lease.as_ref().map(print);
                let mut block = when(&begins, self.begin_grant(lock, client, thread));
                let overlaps = self.is_full(lock, client, |monitors, other| {
                    monitors.leases.is_live(Some(server), other)
                });
                block.extend(cx.violate(Property::GrantOverlap, &overlaps));
                // If the client's previous lease still runs, the new lease is a renewal.
                let runs = leases.is_live(leases.scope(Some(server)), client);
                block.extend(self.reads.promise((lock, server, client), thread, runs));
                block.extend(leases.grant(server, client, thread, length.as_deref()));
                // A lease of length 0 grants nothing. The run-time test is left out if the length is a positive constant,
                // or if the lease never expires.
                match (lease, length) {
                    (Some(Expr::Const(1..)), _) | (_, None) => block,
                    (_, Some(length)) => when(&format!("({length} > 0)"), block),
                }
            }
            // The client executes `hold`. The token is negative if there is none, and `now` is false if the timer of a
            // `hold while` has already expired.
            Event::Held {
                client,
                lock,
                ref token,
                ref now,
            } => {
                let (token, now) = (print(token), print(now));
                let check = self.check_belief(lock, client, &now);
                let end_attempts = self.end_attempts_on_hold(lock, client);
                let lock = self.lock(lock);
                let mut block = when(
                    &format!("({token} >= 0)"),
                    lock.tokens.show(cx, &lock.grants, client, &token),
                );
                block.extend(check);
                block.extend(lock.beliefs.believe(client, &now));
                block.extend(when(&now, end_attempts));
                block
            }
            // A thread has an external effect for a job. Check for `stale-decision`, and then for `duplicate-effect`.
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
                // A thread or handler that begins to work can overlap with another holder, just as a `hold` can.
                for (agent, client, lock) in self.reads.workers.begun_by(signal) {
                    block.extend(self.check_belief(
                        lock,
                        client,
                        &self.reads.is_at_work(agent, lock),
                    ));
                }
                block.extend(match *signal {
                    // A call has succeeded, which may have acquired a lock.
                    Signal::Answered(agent, true) => {
                        self.end_attempts_on_response(agent.client(cx.program), agent.thread())
                    }
                    // A thread with rivals acts as holder from now on.
                    Signal::Acts(thread, lock, true) => when(
                        &self.timer_restart_gets_lock(lock, cx.program.client_of(thread)),
                        self.lock(lock).attempts.end_own(thread),
                    ),
                    // A thread has opened more nested holds than are counted, so the result is unknown.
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
            // The checker has one tick event for each part of its monitors. Here, `tick` advances all parts together.
            Event::Tick(_) => Vec::new(),
        }
    }

    /// Handles the observations that no single monitor can handle alone.
    fn observe_fixed(&self, seen: &Observation) -> Block {
        let (cx, program) = (&self.cx, self.cx.program);
        match *seen {
            // A server copies a live lease from another server, which can complete a quorum.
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
            // The timer of a `hold while` runs again, so the client's belief resumes.
            Observation::Believes {
                client,
                lock,
                now: true,
            } => [
                self.check_belief(lock, client, "1"),
                when(
                    &self.timer_restart_gets_lock(lock, client),
                    self.end_attempts_on_hold(lock, client),
                ),
            ]
            .concat(),
            // A notification can tell a client that it has the lock, just as a response can.
            Observation::TookNotice(client, _) => self.end_attempts_on_response(client, None),
            // A server's lock field is cleared, other than by expiry. That violates `foreign-release` if the lease is
            // still live, and either belongs to a rival thread or is released while another thread of the client is at work.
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
            // The client asks for the lock again. Its old grant is forgotten, unless the client still has a quorum.
            Observation::Wanted(client, lock) if self.lock(lock).grants.forgets_at_want(client) => {
                when(
                    &not(&self.has_quorum(lock, client)),
                    self.end_grant(lock, client),
                )
            }
            // The client can no longer write or release under its grant, so the grant may be forgotten.
            Observation::Idle(client, lock) => {
                let is_dead = self
                    .lock(lock)
                    .grants
                    .is_dead(client, &self.has_quorum(lock, client));
                when(&is_dead, self.end_grant(lock, client))
            }
            // An accepted write violates `unlocked-write` if its client does not have a quorum. A rejected write violates
            // `false-rejection` if it comes from the current holder. That is not checked for a lock with several permits.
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
                        &grants.is_of_holder(cx, thread, |client| leases.has_quorum(client)),
                    ),
                }
            }
            // An effect without a job. `Event::Effect` covers the effects that have a job.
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

    /// Whether clients other than `client` have all permits of the lock, or have a lock that conflicts with it.
    /// `has` defines what it means for a client to have a lock, such as having a lease or having a quorum.
    fn is_full(
        &self,
        lock: LockId,
        client: ClientId,
        has: impl Fn(&Lock, ClientId) -> String,
    ) -> String {
        let sharing = &self.cx.program.sharing;
        let others = |lock| -> Vec<String> {
            let clients = self.cx.clients().filter(|(id, _)| *id != client);
            clients.map(|(id, _)| has(self.lock(lock), id)).collect()
        };
        let mut reasons = match sharing.permits(lock) {
            1 => others(lock),
            // With a permit for every client, the other clients cannot use up the permits.
            permits if permits >= self.cx.program.clients.len() => Vec::new(),
            permits => vec![format!("({} >= {permits})", sum(others(lock)))],
        };
        reasons.extend(sharing.conflicts(lock).flat_map(others));
        any(reasons)
    }

    /// Checks `belief-overlap` (mutual exclusion) when a client begins to hold the lock or to work under it. The check
    /// applies only if the expression `acts` is true.
    fn check_belief(&self, lock: LockId, client: ClientId, acts: &str) -> Block {
        let overlaps = all([acts.to_owned(), self.overlaps(lock, client)]);
        self.cx.violate(Property::BeliefOverlap, &overlaps)
    }

    /// Whether a client acts as holder: it believes that it holds the lock, or it has a thread at work.
    fn acts(&self, lock: LockId, client: ClientId) -> String {
        any([
            self.reads.any_at_work(client, lock),
            self.lock(lock).beliefs.holds(client),
        ])
    }

    /// Whether the lock has too many holders, given that `client` acts as holder.
    fn overlaps(&self, lock: LockId, client: ClientId) -> String {
        any([
            self.is_full(lock, client, |monitors, other| {
                self.acts(monitors.id, other)
            }),
            self.rivals_overlap(lock, client),
        ])
    }

    /// Whether there are too many holders when each rival thread counts as a separate holder.
    fn rivals_overlap(&self, lock: LockId, client: ClientId) -> String {
        // For each rival thread of a client, the expression for whether the thread is a holder.
        let holders = |client, lock| self.reads.holders(client, lock);
        let (sharing, own) = (&self.cx.program.sharing, holders(client, lock));
        let mut reasons = Vec::new();
        // One thread of the client holds this lock, while a different thread holds a conflicting lock.
        for (other, holds) in sharing.conflicts(lock).flat_map(|id| holders(client, id)) {
            reasons.extend(
                own.iter()
                    .filter(|(thread, _)| *thread != other)
                    .map(|(_, acts)| all([acts.clone(), holds.clone()])),
            );
        }
        // The holders exceed the permits. A client that acts as holder counts once for each of its rival threads that
        // is a holder, and at least once.
        let has_rivals = |id: ClientId| !holders(id, lock).is_empty();
        if self.cx.clients().any(|(id, _)| has_rivals(id)) {
            let counts = self.cx.clients().map(|(id, _)| {
                let threads = || holders(id, lock).into_iter().map(|(_, acts)| acts);
                let count = ternary(&any(threads()), sum(threads()), 1);
                if id == client {
                    count
                } else {
                    ternary(&self.acts(lock, id), count, 0)
                }
            });
            let permits = sharing.permits(lock).min(self.cx.program.threads.len());
            reasons.push(format!("({} > {permits})", sum(counts)));
        }
        any(reasons)
    }

    /// Whether it counts as acquiring the lock when the timer of the client's `hold while` starts again. It counts if the
    /// client has a quorum, and always in a model without `grant`.
    fn timer_restart_gets_lock(&self, lock: LockId, client: ClientId) -> String {
        any([
            u8::from(self.cx.program.sharing.is_implicit()).to_string(),
            self.has_quorum(lock, client),
        ])
    }

    /// Ends the attempts of a client that has begun to hold the lock. The attempts of its rival threads stay open while
    /// any of those threads acts as holder.
    fn end_attempts_on_hold(&self, lock: LockId, client: ClientId) -> Block {
        self.lock(lock).attempts.fulfil(&self.cx, client, |_| {
            not(&self.reads.any_rival_acts(client, lock))
        })
    }

    /// Ends a client's attempts when a successful response or a notification arrives. This applies to each lock for which
    /// the client has a quorum, and for which its code does not have a `hold` that would end the attempts.
    ///
    /// If `thread` is given, that thread received the response, and the attempts of its rivals stay open.
    fn end_attempts_on_response(&self, client: ClientId, thread: Option<ThreadId>) -> Block {
        let locks = self
            .locks
            .iter_enumerated()
            .filter(|(id, _)| !self.cx.uses.can_hold(client, *id));
        locks
            .flat_map(|(_, lock)| {
                when(
                    &lock.leases.has_quorum(client),
                    lock.attempts.fulfil(&self.cx, client, |rival| {
                        u8::from(thread.is_none_or(|caller| caller == rival)).to_string()
                    }),
                )
            })
            .collect()
    }

    /// Begins a new grant for a client. This violates `double-grant` if the quorums of other clients already fill the lock.
    fn begin_grant(&self, lock: LockId, client: ClientId, caller: Option<ThreadId>) -> Block {
        let overlaps = self.is_full(lock, client, |monitors, other| {
            monitors.leases.has_quorum(other)
        });
        let lock = self.lock(lock);
        [
            self.cx.violate(Property::DoubleGrant, &overlaps),
            lock.grants
                .begin(&self.cx, &lock.attempts, &self.reads, client, caller),
            lock.tokens.begin(client),
        ]
        .concat()
    }

    /// Forgets a client's grant, and what is known about the grant's fencing token.
    fn end_grant(&self, lock: LockId, client: ClientId) -> Block {
        let lock = self.lock(lock);
        [lock.grants.end(client), lock.tokens.end(client)].concat()
    }

    /// Whether a client has live leases from a quorum of servers. A model without `grant` does not have leases, so the
    /// client's belief that it holds the lock is used instead.
    fn has_quorum(&self, lock: LockId, client: ClientId) -> String {
        if self.cx.program.sharing.is_implicit() {
            self.lock(lock).beliefs.holds(client)
        } else {
            self.lock(lock).leases.has_quorum(client)
        }
    }
}
