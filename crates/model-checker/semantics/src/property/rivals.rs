//! Ghost state: which of a client's rival threads act as holder, and which of them its promises belong to.
//!
//! *Rivals* are threads of one client that each have a `want` for the same lock, or for conflicting ones. Each acts as
//! holder from its own `hold` to its `drop`, unless it *shares* its client's hold by saying `under`. A server *promises*
//! the lock to a client and not to a thread. So each rival has a *claim* on a promise, which says whether its own call
//! has obtained it, or it has only used it. `foreign-release` needs that to see one rival release another's promise.
//!
//! Ghost state is what the monitors remember, in numbered slots that never affect the model. Like the
//! [bases](super::basis), this code never branches on a slot, so it also yields its read and write sets and its Promela.
//!
//! It computes with `Term`s, in which 0 is false, `x.is(0)` negates `x`, and `c.choose(a, b)` is a conditional. Promela is the
//! language of the model checker SPIN, to which a model can be exported.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::collections::IntoTree;
use fencepost_language::program::{ClientId, Link, LockId, Machine, Program, ServerId, ThreadId};

use super::basis::{Allocate, Store, Term};
use super::layout::{Footprint, SlotIndex, get, of_lock, server_name};
use super::{CheckSet, Property, Uses, Workers};
use crate::interpreter::observation::{ClearedBy, Observation};
use crate::interpreter::signal::{Agent, Signal};
use crate::slots::Owner;

/// A value of [`Rival::claims`]: the thread has relied on the promise at a `hold` or an `under`, but has not obtained it. At 0 the
/// thread has nothing to do with the promise.
const USED: u16 = 1;
/// A value of [`Rival::claims`]: the thread's own call has obtained or renewed the promise.
const OBTAINED: u16 = 2;

/// The threads that compete for a lock with others of their client.
#[derive(Clone, Debug, Default)]
pub struct Rivals {
    all: Vec<Rival>,
    /// Whether a handler is running under the id of its client's first thread. Always 0 between transitions.
    in_handler: BTreeMap<ClientId, SlotIndex>,
}

#[derive(Clone, Debug)]
struct Rival {
    thread: ThreadId,
    client: ClientId,
    node: u8,
    lock: LockId,
    /// The messages that certainly belong to this rival.
    messages: BTreeSet<ThreadId>,
    /// Whether the rival acts as holder.
    acts: SlotIndex,
    /// Whether the rival has executed `under` before it began to act as holder.
    shares: SlotIndex,
    /// The rival's claim on the promise of each server, or one claim for all servers if they copy each other's promises. Only
    /// `foreign-release` uses the claims.
    claims: Vec<SlotIndex>,
}

impl Rival {
    fn claim(&self, server: ServerId) -> Option<SlotIndex> {
        self.claims
            .get(usize::from(server))
            .or(self.claims.first())
            .copied()
    }

    /// Marks every promise on which the rival has no claim yet as used.
    fn use_promises<S: Store + ?Sized>(&self, store: &mut S) {
        for claim in &self.claims {
            store.set(
                *claim,
                store
                    .get(*claim)
                    .is(0)
                    .choose(Term::number(USED), store.get(*claim)),
            );
        }
    }

    /// Sets whether the rival shares its client's hold. That does not change while the rival acts as holder.
    fn set_sharing<S: Store + ?Sized>(&self, store: &mut S, shares: bool) {
        let value = store
            .get(self.acts)
            .choose(store.get(self.shares), Term::number(shares.into()));
        store.set(self.shares, value);
    }
}

impl Rivals {
    /// Allocates the slots that the asked properties need. They are all 0 initially.
    pub fn new(
        program: &Program,
        uses: &Uses<'_>,
        asked: CheckSet,
        allocate: &mut Allocate<'_>,
    ) -> Rivals {
        let mut rivals = Rivals::default();
        if !asked
            .iter()
            .any(|it| it.reads_ledger() || it == Property::BeliefOverlap.into())
        {
            return rivals;
        }
        for thread in program.threads.keys() {
            for (lock, known) in program
                .locks
                .iter_enumerated()
                .filter(|it| program.is_rival(thread, it.0))
            {
                let (client, name, of) = (
                    program.client_of(thread),
                    program.thread_name(thread),
                    of_lock(program, lock),
                );
                let owner = Owner::Client(client);
                let has_claims = asked.contains(Property::ForeignRelease)
                    && program.can_miss_grants(client, lock);
                let has_one_claim = known.shared || uses.joins(lock);
                let servers = if has_one_claim {
                    1
                } else {
                    program.services[known.service].servers
                };
                let claims = (0..servers).filter(|_| has_claims).map(|server| {
                    let name = format!(
                        "{name}: part in the promise{of} of {}",
                        server_name(program, lock, server)
                    );
                    allocate(
                        name,
                        OBTAINED,
                        if has_one_claim {
                            owner
                        } else {
                            Owner::ServerOfClient(known.service, server, client)
                        },
                    )
                });
                let messages =
                    program.network.links.iter().filter(|it| {
                        it.from.thread == thread && !program.shares_connection(thread)
                    });
                rivals.all.push(Rival {
                    thread,
                    client,
                    node: program.node_of(thread),
                    lock,
                    messages: messages.flat_map(Link::messages).into_set(),
                    claims: claims.collect(),
                    acts: allocate(format!("{name} believes it is the holder{of}"), 1, owner),
                    shares: allocate(format!("{name} shares the hold{of}"), 1, owner),
                });
                if has_claims && program.shares_connection(thread) {
                    let flag = || allocate(format!("{name}: interrupted by a handler"), 1, owner);
                    rivals.in_handler.entry(client).or_insert_with(flag);
                }
            }
        }
        rivals
    }

    fn of(&self, client: ClientId, lock: LockId) -> impl Iterator<Item = &Rival> {
        self.all
            .iter()
            .filter(move |it| (it.client, it.lock) == (client, lock))
    }

    fn find(&self, thread: ThreadId, lock: LockId) -> Option<&Rival> {
        self.all
            .iter()
            .find(|it| (it.thread, it.lock) == (thread, lock))
    }

    pub(crate) fn contains(&self, thread: ThreadId, lock: LockId) -> bool {
        self.find(thread, lock).is_some()
    }

    /// Whether any rival of a client acts as holder.
    pub fn any_acts<S: Store + ?Sized>(
        &self,
        store: &S,
        client: ClientId,
        lock: LockId,
    ) -> S::Term {
        self.of(client, lock)
            .map(|it| store.get(it.acts))
            .fold(Term::number(0), Term::or)
    }

    /// Whether a thread is a rival that does not share its client's hold.
    pub fn is_separate<S: Store + ?Sized>(
        &self,
        store: &S,
        thread: ThreadId,
        lock: LockId,
    ) -> S::Term {
        self.find(thread, lock)
            .map_or(Term::number(0), |it| store.get(it.shares).is(0))
    }

    /// For each rival of a client, whether it acts as holder without sharing its client's hold. A rival also counts while `workers`
    /// records it as at work by its own `hold`, which a `drop` in other code cannot end.
    pub fn holders<S: Store + ?Sized>(
        &self,
        store: &S,
        workers: &Workers,
        client: ClientId,
        lock: LockId,
    ) -> impl Iterator<Item = (ThreadId, S::Term)> {
        self.of(client, lock).map(move |it| {
            let works = workers.holds(store, it.thread, lock);
            let acts = store.get(it.acts).or(works);
            (it.thread, acts.and(store.get(it.shares).is(0)))
        })
    }

    /// Whether a thread has a part in its client's hold. It has no part if only its rivals act as holder, and it does not share their
    /// hold.
    pub(crate) fn takes_part(&self, memory: &[u16], thread: ThreadId, lock: LockId) -> bool {
        self.find(thread, lock).is_none_or(|it| {
            get(memory, it.acts) == 1
                || get(memory, it.shares) == 1
                || self.any_acts(memory, it.client, lock) == 0
        })
    }

    /// Adds what the queries above read.
    pub(crate) fn add_reads(&self, client: ClientId, lock: LockId, footprint: &mut Footprint) {
        footprint
            .reads
            .extend(self.of(client, lock).flat_map(|it| [it.acts, it.shares]));
    }

    /// Whether the thread or message of an observation is a rival or its request.
    fn is_caller<S: Store + ?Sized>(
        &self,
        store: &S,
        rival: &Rival,
        id: Option<ThreadId>,
    ) -> S::Term {
        match (id == Some(rival.thread), self.in_handler.get(&rival.client)) {
            (true, Some(flag)) => store.get(*flag).is(0),
            (is_own, _) => {
                Term::number((is_own || id.is_some_and(|it| rival.messages.contains(&it))).into())
            }
        }
    }

    /// Whether an observation is the release of a rival's promise: the caller has no part in it, or the rival has
    /// obtained it and still acts as holder.
    pub fn is_foreign<S: Store + ?Sized>(&self, store: &S, seen: &Observation) -> S::Term {
        let mut found: S::Term = Term::number(0);
        let Observation::Cleared {
            lock,
            server,
            client,
            by: ClearedBy::Client(_),
            thread,
        } = *seen
        else {
            return found;
        };
        let claims = || {
            self.of(client, lock)
                .filter_map(|it| Some((it, store.get(it.claim(server)?))))
        };
        for (caller, own) in claims() {
            for (rival, claim) in claims().filter(|it| it.0.thread != caller.thread) {
                let has_no_part = own.clone().is(0).and(claim.clone().is(0).is(0));
                let is_in_use = claim
                    .is(OBTAINED)
                    .and(store.get(rival.acts))
                    .and(store.get(caller.shares).is(0));
                found = found.or(self
                    .is_caller(store, caller, thread)
                    .and(has_no_part.or(is_in_use)));
            }
        }
        found
    }

    /// Records a server's promise of a lock to a client. It is a renewal if the previous promise still `runs`, and the other rivals
    /// then keep their claims.
    pub fn promise<S: Store + ?Sized>(
        &self,
        store: &mut S,
        (lock, server, client): (LockId, ServerId, ClientId),
        caller: Option<ThreadId>,
        runs: &S::Term,
    ) {
        for rival in self.of(client, lock) {
            if let Some(claim) = rival.claim(server) {
                let kept = runs.clone().choose(store.get(claim), Term::number(0));
                store.set(
                    claim,
                    self.is_caller(store, rival, caller)
                        .choose(Term::number(OBTAINED), kept),
                );
            }
        }
    }

    /// Records any other observation, after it has been checked.
    pub fn record<S: Store + ?Sized>(&self, store: &mut S, seen: &Observation) {
        let clear = |slot| store.set(slot, Term::number(0));
        match *seen {
            Observation::Cleared {
                lock,
                server,
                client,
                ..
            } => {
                self.of(client, lock)
                    .filter_map(|it| it.claim(server))
                    .for_each(clear);
            }
            Observation::Crashed(Machine::Node(node))
            | Observation::Restarted(Machine::Node(node)) => {
                let lost = self.all.iter().filter(|it| it.node == node);
                lost.flat_map(|it| it.claims.iter().copied().chain([it.acts, it.shares]))
                    .for_each(clear);
            }
            _ => {}
        }
    }

    /// Records a signal.
    pub fn signal<S: Store + ?Sized>(&self, store: &mut S, signal: &Signal) {
        if let Signal::HandlerBegins(client) | Signal::HandlerEnds(client) = signal
            && let Some(flag) = self.in_handler.get(client)
        {
            store.set(
                *flag,
                Term::number(matches!(signal, Signal::HandlerBegins(_)).into()),
            );
        }
        for rival in &self.all {
            let own = (rival.thread, rival.lock);
            match *signal {
                Signal::Acts(thread, lock, acts) if (thread, lock) == own => {
                    store.set(rival.acts, Term::number(acts.into()));
                }
                Signal::TakesGrant(Agent::Thread(thread), lock) if (thread, lock) == own => {
                    rival.use_promises(store);
                }
                Signal::Shares(thread, lock) if (thread, lock) == own => {
                    rival.set_sharing(store, true);
                }
                Signal::Wants(Agent::Thread(thread), lock)
                | Signal::Drops(Agent::Thread(thread), lock)
                    if (thread, lock) == own =>
                {
                    rival.set_sharing(store, false);
                }
                _ => {}
            }
        }
    }
}
