//! Ghost state: which threads are [at work](fencepost_language::analysis::work).
//!
//! Like the [bases](super::basis), it has no branches, so it also yields its read and write sets and its Promela.

use std::collections::BTreeSet;

use fencepost_language::analysis::work::{can_release_beside, inherits_hold, workers};
use fencepost_language::program::work::Change;
use fencepost_language::program::{ClientId, Link, LockId, Machine, Program, ThreadId};

use super::basis::{Allocate, Store, Term};
use super::layout::{Footprint, SlotIndex, of_lock};
use super::release_tags::ReleaseTags;
use super::{CheckSet, Property, Uses};
use crate::interpreter::observation::{ClearedBy, Observation};
use crate::interpreter::signal::{Agent, Signal};
use crate::slots::Owner;

const IDLE: u16 = 0;
/// At work by `under`, or since its start.
const JOINED: u16 = 1;
/// At work by its own `hold`.
const HOLDS: u16 = 2;
/// The timer of that `hold` is over.
const EXPIRED: u16 = 3;

/// The threads whose work can differ from their client's hold.
#[derive(Clone, Debug, Default)]
pub struct Workers {
    all: Vec<Worker>,
}

#[derive(Clone, Debug)]
struct Worker {
    thread: ThreadId,
    lock: LockId,
    holder: ClientId,
    node: u8,
    state: SlotIndex,
    /// For each contender with rivals, whether this thread is a job of its separate hold.
    job_of: Vec<(ThreadId, SlotIndex)>,
    /// The starters that pass on the hold of their client.
    inherits_from: Vec<Agent>,
    /// The thread and the messages on its connections. `None` if no other code releases the lock.
    own_requests: Option<BTreeSet<ThreadId>>,
    /// Which of those are a handler's, if handlers share the thread's id and connections.
    of_handler: Option<ReleaseTags>,
}

impl Worker {
    fn is_job_of<S: Store + ?Sized>(&self, store: &S, rival: ThreadId) -> S::Term {
        let slot = self.job_of.iter().find(|(it, _)| *it == rival);
        slot.map_or(Term::number(0), |(_, it)| store.get(*it))
    }

    fn end<S: Store + ?Sized>(&self, store: &mut S) {
        store.set(self.state, Term::number(IDLE));
        for (_, slot) in &self.job_of {
            store.set(*slot, Term::number(0));
        }
    }

    fn apply<S: Store + ?Sized>(
        &self,
        store: &mut S,
        change: Change,
        is_held: impl Fn(&S) -> S::Term,
    ) {
        let state = || store.get(self.state);
        let replaced = |from, to| state().is(from).choose(Term::number(to), state());
        let next = match change {
            Change::Ends => return self.end(store),
            Change::Holds(runs) => Term::number(if runs { HOLDS } else { EXPIRED }),
            Change::Timer(true) => replaced(EXPIRED, HOLDS),
            Change::Timer(false) => replaced(HOLDS, EXPIRED),
            Change::Joins => state()
                .is(HOLDS)
                .choose(Term::number(HOLDS), Term::number(JOINED)),
            Change::JoinsIfHeld => {
                is_held(store).choose(replaced(IDLE, JOINED), Term::number(IDLE))
            }
        };
        store.set(self.state, next);
    }

    fn is_at_work<S: Store + ?Sized>(&self, store: &S) -> S::Term {
        store
            .get(self.state)
            .is(JOINED)
            .or(store.get(self.state).is(HOLDS))
    }
}

impl Workers {
    /// Whether one of these properties depends on who is at work.
    pub(crate) fn are_read(asked: CheckSet) -> bool {
        asked.contains(Property::BeliefOverlap) || asked.contains(Property::ForeignRelease)
    }

    /// Allocates the slots that the asked properties need. They are all 0 initially.
    pub fn new(
        program: &Program,
        uses: &Uses<'_>,
        asked: CheckSet,
        allocate: &mut Allocate<'_>,
    ) -> Workers {
        let all = workers(program)
            .filter(|_| Workers::are_read(asked))
            .map(|worker| {
                let (thread, lock, client) =
                    (worker.thread, worker.lock, program.client_of(worker.thread));
                let name = format!(
                    "{}: work{}",
                    program.thread_name(thread),
                    of_lock(program, lock)
                );
                let links = program
                    .network
                    .links
                    .iter()
                    .filter(|it| it.from.thread == thread);
                let has_releasing_handler = program.shares_connection(thread)
                    && (Agent::Handler(client).codes(program).iter())
                        .any(|it| program.cleared_by(*it).contains(&lock));
                Worker {
                    thread,
                    lock,
                    holder: worker.holder,
                    node: program.node_of(thread),
                    job_of: program
                        .rivals(client, lock)
                        .filter(|_| !program.is_rival(thread, lock))
                        .map(|it| {
                            let name = format!("{name} for {}", program.thread_code(it).name);
                            (it, allocate(name, 1, Owner::Client(client)))
                        })
                        .collect(),
                    state: allocate(name, EXPIRED, Owner::Client(client)),
                    inherits_from: Agent::all_of(program, worker.holder)
                        .filter(|it| inherits_hold(program, it.thread(), thread, lock))
                        .collect(),
                    own_requests: can_release_beside(program, worker)
                        .then(|| links.flat_map(Link::letters).chain([thread]).collect()),
                    of_handler: has_releasing_handler.then(|| {
                        ReleaseTags::new(
                            program,
                            uses,
                            (client, lock),
                            ("handler's release", 1),
                            allocate,
                        )
                    }),
                }
            });
        Workers { all: all.collect() }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    fn of(&self, client: ClientId, lock: LockId) -> impl Iterator<Item = &Worker> {
        self.all
            .iter()
            .filter(move |it| (it.holder, it.lock) == (client, lock))
    }

    fn find(&self, thread: ThreadId, lock: LockId) -> Option<&Worker> {
        self.all
            .iter()
            .find(|it| (it.thread, it.lock) == (thread, lock))
    }

    /// Whether any thread is at work for a client.
    pub fn any_at_work<S: Store + ?Sized>(
        &self,
        store: &S,
        client: ClientId,
        lock: LockId,
    ) -> S::Term {
        self.of(client, lock)
            .map(|it| it.is_at_work(store))
            .fold(Term::number(0), Term::or)
    }

    /// Whether a thread is at work.
    pub fn is_at_work<S: Store + ?Sized>(
        &self,
        store: &S,
        thread: ThreadId,
        lock: LockId,
    ) -> S::Term {
        self.find(thread, lock)
            .map_or(Term::number(0), |it| it.is_at_work(store))
    }

    /// Whether a contender is at work by its own `hold`, or a job of that hold is.
    pub(super) fn holds<S: Store + ?Sized>(
        &self,
        store: &S,
        thread: ThreadId,
        lock: LockId,
    ) -> S::Term {
        let Some(own) = self.find(thread, lock) else {
            return Term::number(0);
        };
        let jobs = self
            .of(own.holder, lock)
            .map(|it| it.is_job_of(store, thread).and(it.is_at_work(store)));
        jobs.fold(store.get(own.state).is(HOLDS), Term::or)
    }

    /// Adds what the queries above read.
    pub(crate) fn add_reads(&self, client: ClientId, lock: LockId, footprint: &mut Footprint) {
        for it in self.of(client, lock) {
            footprint
                .reads
                .extend(it.job_of.iter().map(|(_, slot)| *slot).chain([it.state]));
        }
    }

    /// The thread, holder and lock of the work that a signal can begin. That of a `hold` is checked with its observation.
    pub fn begun_by(&self, signal: &Signal) -> impl Iterator<Item = (ThreadId, ClientId, LockId)> {
        let begun = self.all.iter().filter(move |it| match *signal {
            Signal::Work(
                thread,
                lock,
                Change::Joins | Change::JoinsIfHeld | Change::Timer(true),
            ) => (thread, lock) == (it.thread, it.lock),
            Signal::Starts(_, thread) => thread == it.thread,
            _ => false,
        });
        begun.map(|it| (it.thread, it.holder, it.lock))
    }

    /// Whether an observation is a client's release of its own lock while another thread than the caller is at work.
    pub fn interrupts<S: Store + ?Sized>(&self, store: &S, seen: &Observation) -> S::Term {
        let Observation::Cleared {
            lock,
            client,
            by,
            thread: Some(caller),
            ..
        } = *seen
        else {
            return Term::number(0);
        };
        let own = self
            .of(client, lock)
            .filter(|_| by == ClearedBy::Client(client));
        own.filter_map(|it| {
            let is_another = match it.own_requests.as_ref()?.contains(&caller) {
                true => it.of_handler.as_ref()?.of(store, caller),
                false => Term::number(1),
            };
            Some(is_another.and(it.is_at_work(store)))
        })
        .fold(Term::number(0), Term::or)
    }

    /// Records an observation, after it has been checked.
    pub fn record<S: Store + ?Sized>(&self, store: &mut S, seen: &Observation) {
        for it in &self.all {
            let ends = match *seen {
                Observation::Stopped(thread) => thread == it.thread,
                Observation::Crashed(machine) | Observation::Restarted(machine) => {
                    machine == Machine::Node(it.node)
                }
                _ => false,
            };
            if ends {
                it.end(store);
            }
            if let Some(tags) = &it.of_handler {
                tags.record(store, seen);
            }
        }
    }

    /// Records a signal. `is_separate` says whether the hold of a rival is its own, and `believes` whether a client holds.
    pub fn signal<S: Store + ?Sized>(
        &self,
        store: &mut S,
        signal: &Signal,
        is_separate: impl Fn(&S, ThreadId, LockId) -> S::Term,
        believes: impl Fn(&S, ClientId, LockId) -> S::Term,
    ) {
        for it in &self.all {
            let is_held = |store: &S| believes(store, it.holder, it.lock);
            match *signal {
                Signal::Work(thread, lock, change) if (thread, lock) == (it.thread, it.lock) => {
                    it.apply(store, change, is_held);
                }
                Signal::Starts(starter, thread) if thread == it.thread => {
                    // The starter's timer does not limit the new thread, even if it is already over.
                    let own = starter.thread().and_then(|id| self.find(id, it.lock));
                    for (own, &(rival, slot)) in own.into_iter().cycle().zip(&it.job_of) {
                        let has_held = store
                            .get(own.state)
                            .is(HOLDS)
                            .or(store.get(own.state).is(EXPIRED));
                        let is_job = match own.thread == rival {
                            true => has_held.and(is_separate(store, rival, it.lock)),
                            false => own.is_job_of(store, rival),
                        };
                        store.set(slot, is_job);
                    }
                    let own = own.map(|it| store.get(it.state).is(IDLE).is(0));
                    let of_client = it.inherits_from.contains(&starter).then(|| is_held(store));
                    let inherits: S::Term = own
                        .into_iter()
                        .chain(of_client)
                        .fold(Term::number(0), Term::or);
                    store.set(
                        it.state,
                        inherits.choose(Term::number(JOINED), Term::number(IDLE)),
                    );
                }
                Signal::HandlerBegins(client) | Signal::HandlerEnds(client)
                    if client == it.holder =>
                {
                    if let Some(tags) = &it.of_handler {
                        let begins = matches!(signal, Signal::HandlerBegins(_));
                        store.set(tags.current, Term::number(begins.into()));
                    }
                }
                _ => {}
            }
        }
    }
}
