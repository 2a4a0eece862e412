//! Ghost state: which threads are [at work](fencepost_language::analysis::work).
//!
//! A thread is at work under a lock from its own `hold` or `under`, or from being started by code that holds. That can
//! outlast its client's hold, as when a watchdog thread says `drop` and the job runs on. A *worker* here is a thread, or
//! a client's handlers, whose work under one lock can differ from the client's hold, and so needs slots of its own. An
//! *inner section* is a `want` to `drop` within such work, after which the outer work goes on.
//!
//! Ghost state is what the monitors remember, in numbered slots that never affect the model. Like the
//! [bases](super::basis), this code never branches on a slot, so it also yields its read and write sets and its Promela.
//!
//! It computes with `Term`s, in which 0 is false, `x.is(0)` negates `x`, and `c.choose(a, b)` is a conditional. Promela is the
//! language of the model checker SPIN, to which a model can be exported.
//!
//! A *contender* is a thread with its own `want`, and it has *rivals* if other threads of its client want the same lock or a
//! conflicting lock. A *job* of a contender is a thread that the contender has started as holder, directly or through another job.

use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;
use fencepost_language::analysis::work::{
    self, begins_by_asking, can_release_beside, inherits_hold, workers,
};
use fencepost_language::program::work::Change;
use fencepost_language::program::{ClientId, Link, LockId, Machine, Program, ThreadId};

use super::basis::{Allocate, Store, Term};
use super::layout::{Footprint, SlotIndex, of_lock};
use super::release_tags::ReleaseTags;
use super::{CheckSet, Property, Uses};
use crate::interpreter::observation::{ClearedBy, Observation};
use crate::interpreter::signal::{Agent, Signal};
use crate::slots::Owner;

/// The state of a worker that is not at work. The constants below are the other values of `Worker::state`.
const IDLE: u16 = 0;
/// The worker is at work because of an `under`, or because code that holds the lock has started it.
const JOINED: u16 = 1;
/// The worker is at work because of its own `hold`.
const HOLDS: u16 = 2;
/// The worker is not at work, because the timer of its own `hold while` has ended.
const EXPIRED: u16 = 3;

/// The threads whose work can differ from their client's hold.
#[derive(Clone, Debug, Default)]
pub struct Workers {
    all: Vec<Worker>,
}

#[derive(Clone, Debug)]
struct Worker {
    agent: Agent,
    lock: LockId,
    /// The client whose hold the work relies on. For a client without `hold`, that is another client on the same node.
    holder: ClientId,
    node: u8,
    state: SlotIndex,
    /// Whether it goes on working after an inner section, if it has one.
    has_outer_work: Option<SlotIndex>,
    /// For each contender with rivals, whether this thread is a job of its separate hold.
    job_of: Vec<(ThreadId, SlotIndex)>,
    /// The starters that pass on the hold of their client.
    inherits_from: Vec<Agent>,
    /// See [`begins_by_asking`].
    begins_by_asking: bool,
    /// The thread and the messages on its connections. `None` if no other code releases the lock.
    own_requests: Option<BTreeSet<ThreadId>>,
    /// Which of the `own_requests` come from a handler, if handlers share the thread's id and connections.
    of_handler: Option<ReleaseTags>,
}

impl Worker {
    fn new(
        program: &Program,
        uses: &Uses<'_>,
        worker: work::Worker,
        allocate: &mut Allocate<'_>,
    ) -> Worker {
        let (agent, lock, client) = (Agent::of_worker(&worker), worker.lock, worker.client);
        let name = format!("{}: work{}", agent.name(program), of_lock(program, lock));
        let owner = Owner::Client(client);
        let job_of = program
            .rivals(client, lock)
            .filter(|_| worker.thread.is_some_and(|it| !program.is_rival(it, lock)))
            .map(|it| {
                let name = format!("{name} for {}", program.thread_code(it).name);
                (it, allocate(name, 1, owner))
            })
            .collect();
        let work = &program.annotations.work;
        let resumes = (agent.codes(program).iter()).any(|it| work.has_inner_section(*it, lock));
        let inherits = |starter: &Agent| {
            (worker.thread).is_some_and(|it| inherits_hold(program, starter.thread(), it, lock))
        };
        let requests = |thread| {
            let links = program.network.links.iter();
            let own = links.filter(|it| it.from.thread == thread);
            own.flat_map(Link::messages).chain([thread]).into_set()
        };
        let has_releasing_handler = worker
            .thread
            .is_some_and(|it| program.shares_connection(it))
            && (Agent::Handler(client).codes(program).iter())
                .any(|it| program.cleared_by(*it).contains(&lock));
        Worker {
            agent,
            lock,
            holder: worker.holder,
            node: program.clients[client].node,
            job_of,
            has_outer_work: resumes.then(|| allocate(format!("{name}, outer"), 1, owner)),
            state: allocate(name, EXPIRED, owner),
            inherits_from: Agent::all_of(program, worker.holder)
                .filter(inherits)
                .collect(),
            begins_by_asking: worker
                .thread
                .is_some_and(|it| begins_by_asking(program, it, lock)),
            own_requests: (worker.thread)
                .filter(|_| can_release_beside(program, worker))
                .map(requests),
            of_handler: has_releasing_handler.then(|| {
                let kind = ("handler's release", 1);
                ReleaseTags::new(program, uses, (client, lock), kind, allocate)
            }),
        }
    }

    fn is_job_of<S: Store + ?Sized>(&self, store: &S, rival: ThreadId) -> S::Term {
        let slot = self.job_of.iter().find(|(it, _)| *it == rival);
        slot.map_or(Term::number(0), |(_, it)| store.get(*it))
    }

    fn end<S: Store + ?Sized>(&self, store: &mut S) {
        self.begin(store, Term::number(0));
        for (_, slot) in &self.job_of {
            store.set(*slot, Term::number(0));
        }
    }

    /// If `works` is true, begins work that outlasts an inner section. Otherwise makes the worker idle.
    fn begin<S: Store + ?Sized>(&self, store: &mut S, works: S::Term) {
        store.set(
            self.state,
            works.choose(Term::number(JOINED), Term::number(IDLE)),
        );
        if let Some(slot) = self.has_outer_work {
            store.set(slot, store.get(self.state).is(JOINED));
        }
    }

    /// Moves the worker to its next state. `is_held` says whether its client acts as holder.
    fn apply<S: Store + ?Sized>(
        &self,
        store: &mut S,
        change: Change,
        is_held: impl Fn(&S) -> S::Term,
    ) {
        let state = || store.get(self.state);
        let replaced = |from, to| state().is(from).choose(Term::number(to), state());
        let outer = || {
            let works = self
                .has_outer_work
                .map_or(Term::number(0), |it| store.get(it));
            works.choose(Term::number(JOINED), Term::number(IDLE))
        };
        let next = match change {
            Change::Asks | Change::Resumes => outer(),
            Change::Ends => return self.end(store),
            Change::Holds(runs) => Term::number(if runs { HOLDS } else { EXPIRED }),
            Change::Timer(true) => replaced(EXPIRED, HOLDS),
            Change::Timer(false) => replaced(HOLDS, EXPIRED),
            Change::Joins { .. } => state()
                .is(HOLDS)
                .choose(Term::number(HOLDS), Term::number(JOINED)),
            Change::JoinsIfHeld => is_held(store).choose(replaced(IDLE, JOINED), outer()),
        };
        store.set(self.state, next);
        if let (Change::Joins { is_outer: true }, Some(slot)) = (change, self.has_outer_work) {
            store.set(slot, store.get(slot).or(store.get(self.state).is(JOINED)));
        }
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
        asked.contains(Property::BeliefOverlap)
            || asked.contains(Property::ForeignRelease)
            || asked.contains(Property::BeliefWithoutEnd)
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
            .map(|it| Worker::new(program, uses, it, allocate));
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

    fn find(&self, agent: Agent, lock: LockId) -> Option<&Worker> {
        self.all
            .iter()
            .find(|it| (it.agent, it.lock) == (agent, lock))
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

    /// The threads and handlers that can work for a client.
    pub(super) fn agents(&self, client: ClientId, lock: LockId) -> impl Iterator<Item = Agent> {
        self.of(client, lock).map(|it| it.agent)
    }

    /// Whether a thread or handler is at work.
    pub fn is_at_work<S: Store + ?Sized>(&self, store: &S, agent: Agent, lock: LockId) -> S::Term {
        self.find(agent, lock)
            .map_or(Term::number(0), |it| it.is_at_work(store))
    }

    /// Whether a contender is at work by its own `hold`, or a job of that hold is.
    pub(super) fn holds<S: Store + ?Sized>(
        &self,
        store: &S,
        thread: ThreadId,
        lock: LockId,
    ) -> S::Term {
        let Some(own) = self.find(Agent::Thread(thread), lock) else {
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

    /// The agent, holder and lock of the work that a signal can begin. The work that a `hold` begins is left out, because it is
    /// checked with the observation of that `hold`.
    pub fn begun_by(&self, signal: &Signal) -> impl Iterator<Item = (Agent, ClientId, LockId)> {
        let begun = self.all.iter().filter(move |it| match *signal {
            Signal::Work(
                agent,
                lock,
                Change::Joins { .. } | Change::JoinsIfHeld | Change::Timer(true),
            ) => (agent, lock) == (it.agent, it.lock),
            Signal::Work(agent, lock, Change::Asks | Change::Resumes) => {
                (agent, lock) == (it.agent, it.lock) && it.has_outer_work.is_some()
            }
            Signal::Starts(_, thread) => Agent::Thread(thread) == it.agent,
            _ => false,
        });
        begun.map(|it| (it.agent, it.holder, it.lock))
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
            let is_another = if it.own_requests.as_ref()?.contains(&caller) {
                it.of_handler.as_ref()?.of(store, caller)
            } else {
                Term::number(1)
            };
            Some(is_another.and(it.is_at_work(store)))
        })
        .fold(Term::number(0), Term::or)
    }

    /// Records an observation, after it has been checked.
    pub fn record<S: Store + ?Sized>(&self, store: &mut S, seen: &Observation) {
        for it in &self.all {
            let ends = match *seen {
                Observation::Stopped(thread) => Agent::Thread(thread) == it.agent,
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
                Signal::Work(agent, lock, change) if (agent, lock) == (it.agent, it.lock) => {
                    it.apply(store, change, is_held);
                }
                Signal::HandlerEnds(client) if Agent::Handler(client) == it.agent => it.end(store),
                Signal::Starts(starter, thread) if Agent::Thread(thread) == it.agent => {
                    // The starter's timer does not limit the new thread, even if it is already over.
                    let own = self.find(starter, it.lock);
                    // `own` is the starter's worker. The loop runs for each entry of `job_of`, or not at all if the starter has no
                    // worker.
                    for (own, &(rival, slot)) in own.into_iter().cycle().zip(&it.job_of) {
                        let has_held = store
                            .get(own.state)
                            .is(HOLDS)
                            .or(store.get(own.state).is(EXPIRED));
                        let is_job = if own.agent == Agent::Thread(rival) {
                            has_held.and(is_separate(store, rival, it.lock))
                        } else {
                            own.is_job_of(store, rival)
                        };
                        store.set(slot, is_job);
                    }
                    let own = own.map(|it| store.get(it.state).is(IDLE).is(0));
                    let of_client = it.inherits_from.contains(&starter).then(|| is_held(store));
                    let inherits: S::Term = own
                        .into_iter()
                        .chain(of_client)
                        .filter(|_| !it.begins_by_asking)
                        .fold(Term::number(0), Term::or);
                    it.begin(store, inherits);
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
