//! `stale-decision`: a write or an effect relies on an earlier read, whose value another holder has replaced since.
//!
//! For each value that a thread can decide on, the ghost state says whether the thread has read it under its hold, and
//! whether another holder has written it since. A request carries a copy of that state, so a late request is judged by
//! the read that its thread had when it sent the request. Like the [bases](super::basis), this state is updated without
//! branches, so the same code gives its footprints and its export.
//!
//! [`fencepost_language::analysis::decisions`] has the static rules. A model without a [`Decider`] gets no slots.
//!
//! - *Ghost state* is what the checker remembers about an execution, in numbered *slots* that never affect the model. A *footprint* is
//!   the set of slots that an update reads and writes.
//! - A thread is *under a hold* while it is in a lock's critical section. Holds can nest, so each thread counts its open holds.
//! - An *effect* is an external action, such as a payment.
//! - A *handler* is client code that runs when a notification arrives. It runs under the id of its client's first thread, whose slots
//!   are moved aside, or *suspended*, in the meantime.
//!
//! The updates compute with `Term`s, in which 0 is false and `c.choose(a, b)` is a conditional.

mod holds;
mod reads;

use fencepost_language::analysis::decisions::{Decider, HeldLock};
use fencepost_language::program::{ClientId, Instruction, Link, Machine, Program, ThreadId};

use self::holds::Holds;
use self::reads::{ENDED, REPLACED, Reads, Request, Runner, clear};
use super::basis::{Allocate, Store, Term};
use super::layout::{SlotIndex, message_name, message_owner, of_lock};
use super::{CheckSet, Property};
use crate::interpreter::observation::Observation;
use crate::interpreter::signal::{Agent, Signal};
use crate::slots::Owner;

/// The reads on which holders decide.
#[derive(Clone, Debug, Default)]
pub struct Decisions {
    threads: Vec<Thread>,
    /// For each thread or message, the thread that it is or that has sent it.
    senders: Vec<ThreadId>,
}

/// A thread that decides on some values. A handler runs in place of its client's first thread.
#[derive(Clone, Debug)]
struct Thread {
    id: ThreadId,
    client: ClientId,
    node: u8,
    holds: Holds,
    /// Where `holds` is kept while a handler runs. `None` if no handler runs in place of this thread.
    suspended: Option<Holds>,
    values: Vec<Reads>,
}

impl Decisions {
    /// Allocates the slots. They are all 0 initially.
    pub fn new(program: &Program, asked: CheckSet, allocate: &mut Allocate<'_>) -> Decisions {
        if !asked.contains(Property::StaleDecision) {
            return Decisions::default();
        }
        let deciders = program.deciders();
        let threads = program.threads.keys().filter_map(|id| {
            let own = Vec::from_iter(deciders.iter().filter(|decider| decider.thread == id));
            (!own.is_empty()).then(|| Thread::new(program, id, &own, allocate))
        });
        let ids = ThreadId(0).onwards().take(program.threads_and_messages());
        Decisions {
            threads: threads.collect(),
            senders: ids.map(|id| program.sender(id)).collect(),
        }
    }

    /// Whether an observation violates the property. The result does not depend on its provenance or its job.
    pub fn is_stale<S: Store + ?Sized>(&self, store: &S, seen: &Observation) -> S::Term {
        let values = self.threads.iter().flat_map(|thread| &thread.values);
        let results = values.filter_map(|reads| reads.is_stale(store, seen));
        results.fold(Term::number(0), Term::or)
    }

    /// Updates the slots after an observation has been checked.
    pub fn record<S: Store + ?Sized>(&self, store: &mut S, seen: &Observation) {
        for thread in &self.threads {
            match *seen {
                Observation::Crashed(Machine::Node(node))
                | Observation::Restarted(Machine::Node(node))
                    if node == thread.node =>
                {
                    clear(store, thread.slots());
                }
                _ => {
                    for reads in &thread.values {
                        reads.record(store, seen, &self.senders, &thread.holds);
                    }
                }
            }
        }
    }

    /// Updates the slots after a signal.
    pub fn signal<S: Store + ?Sized>(&self, store: &mut S, signal: &Signal) {
        for thread in &self.threads {
            match *signal {
                Signal::Starts(starter, started) if started == thread.id => {
                    let starter = self.threads.iter().find(|other| other.runs(starter));
                    thread.start(store, starter);
                }
                _ => thread.signal(store, signal),
            }
        }
    }
}

impl Thread {
    fn new(
        program: &Program,
        id: ThreadId,
        deciders: &[&Decider],
        allocate: &mut Allocate<'_>,
    ) -> Thread {
        let (client, name) = (program.client_of(id), program.thread_name(id));
        let owner = Owner::Client(client);
        let has_handlers = program.siblings(id).start == id
            && program.kind_of_thread(id).other_codes().next().is_some();
        let suspended_name = has_handlers.then(|| format!("{name} while suspended"));
        let holding = program.holding(id);
        let mut holds = |name: &str| {
            Holds::new(
                &holding,
                |HeldLock {
                     lock, max_depth, ..
                 }| {
                    allocate(
                        format!("{name}: open holds{}", of_lock(program, lock)),
                        max_depth,
                        owner,
                    )
                },
            )
        };
        let (own_holds, suspended) = (holds(&name), suspended_name.as_deref().map(holds));
        let links = program.network.links.iter();
        let links = Vec::from_iter(
            links.filter(|link| link.from.thread == id && reaches_data(program, link)),
        );
        let values = deciders.iter().map(|&decider| {
            let value = &program.data[decider.replicas[0]].name;
            let mut slot = |name: &str, what: &str, max, owner| {
                allocate(format!("{name}: {what} {value}"), max, owner)
            };
            let mut runner = |name: &str| Runner {
                read: slot(name, "decides on", REPLACED, owner),
                call: Request {
                    relied_on: slot(name, "call relies on", REPLACED, owner),
                    answer: slot(name, "call has read", ENDED, owner),
                },
            };
            let (own, suspended) = (runner(&name), suspended_name.as_deref().map(runner));
            let taken = slot(&name, "takes answer about", ENDED, owner);
            let ids = links
                .iter()
                .flat_map(|link| link.messages().map(move |message| (*link, message)));
            let messages = ids.map(|(link, message)| {
                let (name, owner) = (
                    message_name(program, link, message),
                    message_owner(program, link),
                );
                let request = Request {
                    relied_on: slot(&name, "relies on", REPLACED, owner),
                    answer: slot(&name, "has read", ENDED, owner),
                };
                (message, request)
            });
            Reads {
                rules: decider.clone(),
                own,
                suspended,
                taken,
                messages: messages.collect(),
            }
        });
        Thread {
            id,
            client,
            node: program.node_of(id),
            holds: own_holds,
            suspended,
            values: values.collect(),
        }
    }

    /// Whether the slots of this thread stand for an agent while that agent runs.
    fn runs(&self, agent: Agent) -> bool {
        match agent {
            Agent::Thread(thread) => thread == self.id,
            Agent::Handler(client) => client == self.client && self.suspended.is_some(),
        }
    }

    /// The slots that a handler replaces.
    fn slots(&self) -> impl Iterator<Item = SlotIndex> {
        let reads = self.values.iter().flat_map(|reads| reads.own.slots());
        self.holds.slots().chain(reads)
    }

    /// Where each of [`Thread::slots`] is kept while a handler runs.
    fn suspended_slots(&self) -> impl Iterator<Item = SlotIndex> {
        let reads = self.values.iter().filter_map(|reads| reads.suspended);
        let holds = self.suspended.iter().flat_map(Holds::slots);
        holds.chain(reads.flat_map(Runner::slots))
    }

    /// Gives a thread the holds and reads of its starter.
    fn start<S: Store + ?Sized>(&self, store: &mut S, starter: Option<&Thread>) {
        // Only a handler can start the thread in whose place it runs.
        let is_suspended = starter.is_some_and(|starter| starter.id == self.id);
        let holds = self.suspended.as_ref().filter(|_| is_suspended);
        (holds.unwrap_or(&self.holds)).inherit(store, starter.map(|starter| &starter.holds));
        for reads in &self.values {
            let mut of_starter = starter.into_iter().flat_map(|starter| &starter.values);
            let from = of_starter.find(|other| other.rules.replicas == reads.rules.replicas);
            let to = reads
                .suspended
                .filter(|_| is_suspended)
                .unwrap_or(reads.own);
            let value = from.map_or(Term::number(0), |from| store.get(from.own.read));
            store.set(to.read, value);
        }
    }

    fn signal<S: Store + ?Sized>(&self, store: &mut S, signal: &Signal) {
        match *signal {
            Signal::CallBegins(call) if call.thread == self.id => {
                for reads in &self.values {
                    reads.begin_call(store, (call.service, call.operation));
                }
            }
            Signal::ReplyArrives(call, _) if call.thread == self.id => {
                (self.values.iter()).for_each(|reads| reads.take_answer(store, self.id));
            }
            Signal::CallEnds(call) if call.thread == self.id => {
                let operation = (call.service, call.operation);
                (self.values.iter())
                    .for_each(|reads| reads.end_call(store, operation, &self.holds));
            }
            Signal::Wants(agent, lock) if self.runs(agent) => {
                self.forget_earlier_hold(store);
                (self.holds).update(store, lock, |depth| if depth == 0 { 0 } else { depth + 1 });
            }
            Signal::TakesGrant(agent, lock) if self.runs(agent) => {
                self.forget_earlier_hold(store);
                self.holds.update(store, lock, |depth| depth.max(1));
            }
            Signal::Drops(agent, lock) if self.runs(agent) => {
                self.holds
                    .update(store, lock, |depth| depth.saturating_sub(1));
                for reads in self
                    .values
                    .iter()
                    .filter(|reads| !reads.rules.outlasts_hold)
                {
                    keep_if(store, reads.own.read, self.holds.outlasts_drop(store));
                }
            }
            Signal::HandlerBegins(client) if self.runs(Agent::Handler(client)) => {
                move_all(store, self.slots().zip(self.suspended_slots()));
            }
            Signal::HandlerEnds(client) if self.runs(Agent::Handler(client)) => {
                move_all(store, self.suspended_slots().zip(self.slots()));
            }
            _ => {}
        }
    }

    /// Forgets the thread's reads unless it is under a hold, so that a new hold does not begin with the reads of an earlier hold.
    fn forget_earlier_hold<S: Store + ?Sized>(&self, store: &mut S) {
        for reads in &self.values {
            keep_if(store, reads.own.read, self.holds.has_any(store));
        }
    }
}

/// Clears a slot unless the condition holds.
fn keep_if<S: Store + ?Sized>(store: &mut S, slot: SlotIndex, condition: S::Term) {
    store.set(slot, condition.choose(store.get(slot), Term::number(0)));
}

fn move_all<S: Store + ?Sized>(store: &mut S, pairs: impl Iterator<Item = (SlotIndex, SlotIndex)>) {
    for (from, to) in pairs {
        store.set(to, store.get(from));
        clear(store, [from]);
    }
}

/// Whether a message on a link can read, write or have an effect.
fn reaches_data(program: &Program, link: &Link) -> bool {
    let operations = &program.services[link.service].operations;
    let codes = program.with_callees(operations.iter().map(|operation| operation.code).collect());
    let mut lines = codes
        .into_iter()
        .flat_map(|code| &program.codes[code].lines);
    lines.any(|line| {
        matches!(
            line,
            Instruction::Read(_) | Instruction::Write(..) | Instruction::Effect(..)
        )
    })
}
