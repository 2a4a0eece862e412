//! Encodes the liveness properties as [`AcceptanceCondition`]s, and computes the marks of transitions and the facts of
//! states that these conditions refer to.
//!
//! A *liveness* property says that something good eventually happens, such as that a waiting client gets the lock. It is violated by a
//! cycle of states, or *loop*, that can repeat forever. An *acceptance condition* describes such loops in terms of bits.
//!
//! - A *mark* is a bit that says that an *event*, such as a write, happens in a transition. The names `PassesMark` and `StaysAtMark`
//!   mean something else: the annotation `indefinitely`, at which a holder may stay forever.
//! - A *fact* is a bit that says that something is true in a state, such as that a client has a quorum.
//! - A *party* is a client, or one of its threads if several of them compete for the lock.
//! - A *relaxed* condition is a weaker form that does not distinguish the clients, so that the search can treat them as
//!   interchangeable. Every loop that meets an exact condition meets a relaxed condition.
//! - The *ghost state* is what the checker remembers about an execution, in the numbered *slots* of `memory`. A *footprint* lists the
//!   slots that a computation can read and write.
//!
//! The number of bits is limited, so events that no condition distinguishes share a bit, and so do facts.

mod conditions;

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::collections::IntoTree;
use fencepost_language::program::work::Change;
use fencepost_language::program::{ClientId, LockId, Program, ThreadId};

use super::acceptance::AcceptanceCondition;
use super::attempts::Party;
use super::beliefs::belief_change;
use super::context::Input;
use super::count::count;
use super::facts::{Fact, MOST_FACTS, ThreadCode, View, Work, work};
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::uses::Uses;
use super::{CheckId, CheckSet, Property, marks};
use crate::interpreter::observation::Observation;
use crate::interpreter::signal::{Activity, Signal};
use conditions::{Any, Builder, Condition, Conditions, Event};

#[derive(Clone, Debug, Default)]
pub(super) struct Liveness {
    pub(super) loops: Vec<AcceptanceCondition>,
    pub(super) relaxed_loops: Vec<AcceptanceCondition>,
    /// Whether loops are missing because there were too many, or too few bits for their facts or marks.
    pub(super) is_incomplete: bool,
    /// Whether some loops tell clients apart and have no relaxed form, which rules out client symmetry.
    pub(super) names_clients: bool,
    marks: BTreeMap<Event, u32>,
    facts: BTreeMap<(Fact, Party, LockId), u64>,
    codes: Vec<ThreadCode>,
    locks: u8,
}

/// Gives one of the `free` bits to each class of members that are in the same sets. `None` if there are too few.
fn assign_bits<T: Copy + Ord, B: Copy>(
    sets: BTreeSet<&BTreeSet<T>>,
    mut free: impl Iterator<Item = B>,
) -> Option<BTreeMap<T, B>> {
    let (mut classes, mut bits) = (BTreeMap::new(), BTreeMap::new());
    for member in sets.iter().copied().flatten().into_set() {
        let class: Vec<bool> = sets.iter().map(|it| it.contains(member)).collect();
        let bit = classes.get(&class).copied().or_else(|| free.next())?;
        classes.insert(class, bit);
        bits.insert(*member, bit);
    }
    Some(bits)
}

/// The acceptance conditions of a selected response property without a deadline: time passes while
/// an instance stays pending. Instance `i` is pending in the states with fact `first_fact + i`.
pub fn response_conditions(
    program: &Program,
    asked: CheckSet,
    first_fact: usize,
) -> Vec<AcceptanceCondition> {
    let selected = program
        .selected_property()
        .filter(|_| asked.contains(CheckId::UserLiveness));
    (first_fact..)
        .take(selected.map_or(0, |it| it.instances.len()))
        .map(|bit| AcceptanceCondition {
            property: CheckId::UserLiveness,
            with: 1 << bit,
            without: 0,
            never: 0,
            each: vec![marks::TICK],
            fair: Vec::new(),
        })
        .collect()
}

impl Liveness {
    pub(super) fn new(
        program: &Program,
        uses: &Uses<'_>,
        ghost: &GhostState,
        asked: CheckSet,
    ) -> Liveness {
        let threads = || program.threads.keys();
        let work = if asked.contains(Property::WorkDone) {
            work(program)
        } else {
            Work::new()
        };
        let mut liveness = Liveness {
            codes: threads()
                .map(|it| ThreadCode::of(program, it, &work))
                .collect(),
            locks: count(program.locks.len()),
            ..Liveness::default()
        };
        // Some marks have fixed bits, which the events of the conditions must not use.
        let slow = threads()
            .filter(|it| program.kind_of_thread(*it).any_pace)
            .filter_map(marks::acted);
        let reserved = slow
            .chain((0..liveness.locks).map(LockId).filter_map(marks::granted))
            .fold(marks::TICK | marks::WROTE | marks::WANTED, |all, it| {
                all | it
            });
        let builder = Builder::new(program, uses, ghost, &liveness.codes);
        let conditions = builder.conditions(asked);
        let encoded = conditions.and_then(|conditions| liveness.encode(&conditions, reserved));
        liveness.is_incomplete = encoded.is_none();
        liveness.names_clients = asked.contains(CheckId::Starvation) && !liveness.loops.is_empty();
        liveness
    }

    /// Assigns bits to the events and facts, and translates the conditions. `reserved` has the marks that are already in use. Returns
    /// `None` if there are too few bits.
    fn encode(&mut self, conditions: &Conditions, reserved: u32) -> Option<()> {
        let all = || conditions.exact.iter().chain(&conditions.relaxed);
        let sets = || all().flat_map(|it| it.again_and_again.iter().chain([&it.never]));
        let always: Vec<BTreeSet<_>> = all().map(|it| it.always.into_iter().collect()).collect();
        let free_marks = (0..u32::BITS)
            .map(|it| 1 << it)
            .filter(|it| reserved & it == 0);
        let marks = assign_bits(sets().map(|it| &it.events).into_set(), free_marks)?;
        self.facts = assign_bits(
            sets().map(|it| &it.facts).chain(&always).into_set(),
            (0..MOST_FACTS).map(|it| 1 << it),
        )?;
        self.marks = marks;
        self.loops = conditions
            .exact
            .iter()
            .map(|it| self.acceptance(it))
            .collect();
        self.relaxed_loops = conditions
            .relaxed
            .iter()
            .map(|it| self.acceptance(it))
            .collect();
        Some(())
    }

    fn acceptance(&self, condition: &Condition) -> AcceptanceCondition {
        let bits = |any: &Any| {
            let marks = any.events.iter().fold(0, |all, it| all | self.marks[it]);
            (
                marks,
                any.facts.iter().fold(0, |all, it| all | self.facts[it]),
            )
        };
        let (never, without) = bits(&condition.never);
        AcceptanceCondition {
            property: condition.property,
            with: condition.always.map_or(0, |it| self.facts[&it]),
            without,
            never,
            each: vec![marks::TICK],
            fair: condition.again_and_again.iter().map(bits).collect(),
        }
    }

    fn mark(&self, event: Event) -> u32 {
        self.marks.get(&event).copied().unwrap_or(0)
    }

    /// The mark of a party that gets a lock.
    pub(super) fn gets(&self, party: Party, lock: LockId) -> u32 {
        self.mark(Event::Gets(party, lock))
    }

    /// The mark of a new grant.
    pub(super) fn is_granted(&self, client: ClientId, lock: LockId) -> u32 {
        self.mark(Event::IsGranted(client.into(), lock))
    }

    /// For a refused read, each client and lock for which it has a mark, and that mark.
    fn refused_reads(
        &self,
        ghost: &GhostState,
        seen: &Observation,
    ) -> impl Iterator<Item = (ClientId, LockId, u32)> {
        self.marks
            .iter()
            .filter_map(move |(event, mark)| match (*event, seen) {
                (
                    Event::FailsToRead(party, lock, data),
                    &Observation::ReadRefused(thread, read),
                ) if data == read && ghost.client(thread) == party.client => {
                    Some((party.client, lock, *mark))
                }
                _ => None,
            })
    }

    /// The marks of an observation, given the ghost state before it. The marks of a party that gets the lock come from `gets` instead.
    pub(super) fn marks(&self, ghost: &GhostState, memory: &[u16], input: &Input<'_>) -> u32 {
        let granted = input.grant.map(|(lock, client)| {
            marks::granted(lock).unwrap_or(0) | self.is_granted(client, lock)
        });
        let own = match (input.seen, belief_change(input.seen)) {
            (Observation::Ticked, _) => marks::TICK,
            (Observation::Wrote { data, .. }, _) => marks::WROTE | self.mark(Event::Wrote(*data)),
            (Observation::WriteRefused(_, data), _) => self.mark(Event::WriteRefused(*data)),
            (Observation::Wanted(..), _) => marks::WANTED,
            (Observation::ReadRefused(..), _) => self
                .refused_reads(ghost, input.seen)
                .filter(|&(client, lock, _)| {
                    ghost.beliefs.believes(memory, client, lock)
                        && ghost.ledger.holds_quorum(memory, lock, client)
                })
                .fold(0, |all, (.., mark)| all | mark),
            // The client believes from now on that it holds the lock. Multiplying a mark by a condition keeps the mark or gives 0.
            (_, Some((client, lock, true))) => {
                let begins = !ghost.beliefs.believes(memory, client, lock);
                let lacks_quorum = !ghost.ledger.holds_quorum(memory, lock, client);
                (self.mark(Event::BeginsOrAsksAsHolder(client.into(), lock)) * u32::from(begins))
                    | (self.mark(Event::HoldsWithoutQuorum(client.into(), lock))
                        * u32::from(lacks_quorum))
            }
            _ => 0,
        };
        own | granted.unwrap_or(0)
    }

    /// Adds the slots that [`Liveness::marks`] reads.
    pub(super) fn add_footprint(
        &self,
        ghost: &GhostState,
        input: &Input<'_>,
        footprint: &mut Footprint,
    ) {
        for (client, lock, _) in self.refused_reads(ghost, input.seen) {
            Fact::HasQuorum.add_reads(ghost, self.locks, client, lock, footprint);
        }
        if let Some((client, lock, _)) = belief_change(input.seen) {
            if self.mark(Event::BeginsOrAsksAsHolder(client.into(), lock)) != 0 {
                ghost.beliefs.add_reads(client, lock, footprint);
            }
            if self.mark(Event::HoldsWithoutQuorum(client.into(), lock)) != 0 {
                ghost.ledger.add_quorum_reads(lock, client, footprint);
            }
        }
    }

    /// The events that a signal can be, as far as they have a mark.
    fn events_of(&self, ghost: &GhostState, signal: &Signal) -> impl Iterator<Item = (Event, u32)> {
        let is_own = move |party, agent, lock| {
            ghost
                .attempts
                .of_agent(agent)
                .any(|it| (it.party, it.lock) == (party, lock))
        };
        let all = self
            .marks
            .iter()
            .filter(move |(event, _)| match (**event, signal) {
                (Event::Wants(party, lock), &Signal::Wants(agent, it)) => {
                    it == lock && is_own(party, agent, lock)
                }
                (Event::BeginsOrAsksAsHolder(party, _), &Signal::Wants(agent, _)) => {
                    party.client == ghost.client_of(agent)
                }
                (Event::PassesMark(party, _), &Signal::PassesMark(thread, _)) => {
                    party.client == ghost.client(thread)
                }
                (
                    Event::HoldsWithoutQuorum(party, lock),
                    &Signal::Work(agent, it, Change::Joins { .. }),
                ) => {
                    let mut agents = ghost.workers.agents(party.client, lock);
                    it == lock && agents.any(|it| it == agent)
                }
                (Event::IsRefused(party, lock), &Signal::Answered(agent, false)) => {
                    is_own(party, agent, lock)
                }
                (Event::TriesWrite(service, operation), &Signal::Calls(_, to, called)) => {
                    (service, operation) == (to, called)
                }
                (Event::Acknowledged(service, operation), Signal::Acknowledged(call)) => {
                    (service, operation) == (call.service, call.operation)
                }
                (Event::Succeeds(party, _, service, operation), Signal::Acknowledged(call)) => {
                    party.client == ghost.client(call.thread)
                        && (service, operation) == (call.service, call.operation)
                }
                _ => false,
            });
        all.map(|(event, mark)| (*event, *mark))
    }

    /// The marks of a signal, given the ghost state before it.
    pub(super) fn signal_marks(&self, ghost: &GhostState, memory: &[u16], signal: &Signal) -> u32 {
        let believes = |client, lock| ghost.beliefs.believes(memory, client, lock);
        let happens = |event| match (event, signal) {
            (Event::BeginsOrAsksAsHolder(Party { client, .. }, lock), _) => believes(client, lock),
            (Event::PassesMark(party, lock), &Signal::PassesMark(thread, pc)) => {
                self.codes[usize::from(thread)].is_at_mark(ghost, memory, (thread, pc), party, lock)
            }
            (Event::Succeeds(Party { client, .. }, lock, ..), _) => {
                believes(client, lock) && ghost.ledger.holds_quorum(memory, lock, client)
            }
            (Event::HoldsWithoutQuorum(Party { client, .. }, lock), _) => {
                !ghost.ledger.holds_quorum(memory, lock, client)
            }
            (Event::IsRefused(_, lock), Signal::Answered(agent, _)) => ghost
                .attempts
                .of_agent(*agent)
                .any(|it| it.lock == lock && it.is_open(memory)),
            _ => true,
        };
        self.events_of(ghost, signal)
            .filter(|it| happens(it.0))
            .fold(0, |all, it| all | it.1)
    }

    /// Adds the slots that [`Liveness::signal_marks`] reads, and returns whether the signal can have a mark.
    pub(super) fn add_signal_footprint(
        &self,
        ghost: &GhostState,
        signal: &Signal,
        footprint: &mut Footprint,
    ) -> bool {
        for (event, _) in self.events_of(ghost, signal) {
            match (event, signal) {
                (Event::BeginsOrAsksAsHolder(Party { client, .. }, lock), _) => {
                    ghost.beliefs.add_reads(client, lock, footprint);
                }
                (Event::PassesMark(party, lock) | Event::Succeeds(party, lock, ..), _) => {
                    Fact::StaysAtMark.add_reads(ghost, self.locks, party.client, lock, footprint);
                }
                (Event::HoldsWithoutQuorum(party, lock), _) => {
                    ghost.ledger.add_quorum_reads(lock, party.client, footprint);
                }
                (_, Signal::Answered(agent, _)) => {
                    ghost.attempts.add_agent_reads(*agent, footprint);
                }
                _ => {}
            }
        }
        self.events_of(ghost, signal).next().is_some()
    }

    pub(super) fn facts(
        &self,
        ghost: &GhostState,
        memory: &[u16],
        is_running: &dyn Fn(ClientId) -> bool,
        activity: &dyn Fn(ThreadId) -> Activity,
    ) -> u64 {
        let view = View {
            ghost,
            codes: &self.codes,
            locks: self.locks,
            memory,
            is_running,
            activity,
        };
        self.facts
            .iter()
            .fold(0, |all, (&(fact, party, lock), &bit)| {
                if all & bit == 0 && view.has(fact, party, lock) {
                    all | bit
                } else {
                    all
                }
            })
    }

    pub(super) fn facts_used(&self) -> usize {
        self.facts.values().into_set().len()
    }

    pub(super) fn add_fact_reads(&self, ghost: &GhostState, footprint: &mut Footprint) {
        for &(fact, party, lock) in self.facts.keys() {
            fact.add_reads(ghost, self.locks, party.client, lock, footprint);
        }
    }
}
