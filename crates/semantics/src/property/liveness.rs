//! The liveness properties as acceptance conditions ([`AcceptanceCondition`]s) over state facts and transition marks.
//!
//! A client *asks forever* if an attempt stays open, it repeats `want`, or it repeats or waits at an acquisition.
//! A holder is *live* unless it or its work has ended, one of its working threads is paused forever or never completes a call, or
//! it asks forever in vain.
//!
//! - `stuck-lock`: a client asks for ever, nobody is granted the lock, and no live holder has it.
//! - `work-done`: a client asks for ever and no write is accepted, unless it only waits for a live holder.
//! - `belief-without-end`: a running client acts as holder for ever, and it has no live lease.
//!
//! Marks, and the facts in [`AcceptanceCondition::fair`], do not depend on the names of clients, as symmetry reduction
//! requires, unless [`Liveness::names_clients`] says so.

mod starvation;

use std::collections::{BTreeMap, BTreeSet};

use fencepost_language::analysis::acquisitions::{Acquisitions, CallSite};
use fencepost_language::program::{ClientId, CodeId, LockId, Pc, Program, ThreadId};

use super::call_marks::{CallMarks, Caller};
use super::context::Input;
use super::facts::{Fact, MOST_FACTS, candidates};
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::{Property, PropertySet, marks};
use crate::interpreter::observation::Observation;
use crate::interpreter::signal::CallStage;
use crate::next_state::AcceptanceCondition;

/// A predicate over one transition, about one lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Mark {
    Granted,
    Wanted,
    /// It is wanted by a client that already has a quorum of it.
    WantedByOwner,
    /// It is wanted by a holder of this lock.
    WantedByHolder(LockId),
    /// It is granted to, or held by, a client that has a quorum of this lock.
    TakenByOwner(LockId),
    /// An acquisition of it is issued without a new `want`.
    Requested,
    /// Its holder's call at this line reaches a stage.
    Call(CodeId, Pc, CallStage),
}

/// A lock, and one of its holders if it can have several at once.
type Holder = (LockId, Option<ClientId>);

#[derive(Clone, Debug, Default)]
pub(super) struct Liveness {
    pub(super) facts: Vec<Fact>,
    pub(super) loops: Vec<AcceptanceCondition>,
    /// Whether loops are missing because there were too few bits for their facts or marks.
    pub(super) is_incomplete: bool,
    pub(super) calls: CallMarks,
    acquisitions: Acquisitions,
    /// A mark with a client is set only for that client.
    marks: BTreeMap<(LockId, Mark, Option<ClientId>), u32>,
    used_marks: u32,
}

impl Liveness {
    pub(super) fn new(program: &Program, ghost: &GhostState, asked: PropertySet) -> Liveness {
        let is_slow = |thread: &ThreadId| {
            program.kinds
                [usize::from(program.clients[usize::from(program.client_of(*thread))].kind)]
            .any_pace
        };
        let slow = (0..)
            .take(program.threads.len())
            .filter(is_slow)
            .filter_map(marks::acted);
        let granted = (0..).take(program.locks.len()).filter_map(marks::granted);
        let used_marks = slow
            .chain(granted)
            .fold(marks::TICK | marks::WROTE | marks::WANTED, |all, it| {
                all | it
            });
        let mut liveness = Liveness {
            used_marks,
            acquisitions: program.acquisitions(),
            ..Liveness::default()
        };
        liveness.is_incomplete = liveness.add_all(program, ghost, asked).is_none();
        liveness
    }

    fn add_all(&mut self, program: &Program, ghost: &GhostState, asked: PropertySet) -> Option<()> {
        let base = |property| AcceptanceCondition {
            property,
            with: 0,
            without: 0,
            never: 0,
            each: vec![marks::TICK],
            fair: Vec::new(),
        };
        for (client, lock) in ghost
            .beliefs
            .all()
            .filter(|_| asked.contains(Property::BeliefWithoutEnd))
        {
            let with = self.fact(Fact::BelievesWithoutLease(client, lock))?;
            self.loops.push(AcceptanceCondition {
                with,
                ..base(Property::BeliefWithoutEnd)
            });
        }
        if !asked.contains(Property::StuckLock) && !asked.contains(Property::WorkDone) {
            return Some(());
        }
        let wanted: BTreeSet<LockId> = ghost
            .attempts
            .all()
            .map(|(_, lock)| lock)
            .chain(self.acquisitions.known.iter().map(|it| it.lock))
            .collect();
        if program.checks_starvation() {
            return match asked.contains(Property::StuckLock) {
                true => self.add_starvation(program, ghost),
                false => Some(()),
            };
        }
        for &lock in &wanted {
            let wanting = (
                self.mark(lock, Mark::Wanted)?,
                self.fact(Fact::Asked(lock, program.retries_of(lock)))?,
            );
            let acquiring = self.acquiring(lock)?;
            let fair = vec![(wanting.0 | acquiring.0, wanting.1 | acquiring.1)];
            let granted = self.granted(ghost, lock)?;
            if asked.contains(Property::StuckLock) {
                self.add_stuck(
                    program,
                    ghost,
                    lock,
                    &wanted,
                    &AcceptanceCondition {
                        never: granted,
                        fair: fair.clone(),
                        ..base(Property::StuckLock)
                    },
                )?;
            }
            if asked.contains(Property::WorkDone) && !ghost.sharing.is_read_lock(lock) {
                let idle = AcceptanceCondition {
                    never: marks::WROTE,
                    fair,
                    ..base(Property::WorkDone)
                };
                let each = vec![granted | self.mark(lock, Mark::WantedByOwner)?, marks::TICK];
                self.loops.push(AcceptanceCondition {
                    each,
                    fair: vec![wanting],
                    ..idle.clone()
                });
                self.add_stuck(
                    program,
                    ghost,
                    lock,
                    &wanted,
                    &AcceptanceCondition {
                        never: granted | marks::WROTE,
                        ..idle
                    },
                )?;
            }
        }
        Some(())
    }

    /// The marks of a grant of the lock, or of one that conflicts with it.
    fn granted(&mut self, ghost: &GhostState, lock: LockId) -> Option<u32> {
        ghost.sharing.family(lock).try_fold(0, |all, it| {
            Some(all | marks::granted(it).or_else(|| self.mark(it, Mark::Granted))?)
        })
    }

    /// Whether a holder of one lock may ask for another, or for the same again.
    fn is_nested(&self, program: &Program, held: LockId, other: LockId) -> bool {
        let mut calls = self
            .acquisitions
            .of(other)
            .filter(|it| it.repeats || it.blocks);
        program.may_want_as_holder(held, other)
            || other != held && calls.any(|it| program.may_call_as_holder(it.site, held))
    }

    /// Whether some mark is specific to one client, which rules out client symmetry.
    pub(super) fn names_clients(&self) -> bool {
        self.marks.keys().any(|it| it.2.is_some())
    }

    /// The mark and the fact that show a client acquiring a lock without `want`. Each is 0 if it cannot occur.
    fn acquiring(&mut self, lock: LockId) -> Option<(u32, u64)> {
        let mut mark = 0;
        for site in self.repeating(lock) {
            mark = self.mark(lock, Mark::Requested)?;
            self.calls
                .add(site, CallStage::Issued, Caller::Lacks(lock), mark);
        }
        match self.blocking(lock) {
            sites if sites.is_empty() => Some((mark, 0)),
            sites => Some((mark, self.fact(Fact::Queued(lock, sites))?)),
        }
    }

    fn repeating(&self, lock: LockId) -> Vec<CallSite> {
        self.acquisitions
            .of(lock)
            .filter_map(|it| it.repeats.then_some(it.site))
            .collect()
    }

    fn blocking(&self, lock: LockId) -> Vec<CallSite> {
        self.acquisitions
            .of(lock)
            .filter_map(|it| it.blocks.then_some(it.site))
            .collect()
    }

    /// Adds a variant of a loop for each call that a holder's thread may keep issuing and never complete.
    fn add_stalled(
        &mut self,
        program: &Program,
        (lock, only): Holder,
        threads: &[ThreadId],
        base: &AcceptanceCondition,
    ) -> Option<()> {
        let code = program.threads[usize::from(threads[0])].code;
        for pc in program.stalling_calls(threads[0], lock) {
            let mut watch = |stage| {
                let mark = self.mark_for(only, lock, Mark::Call(code, pc, stage))?;
                for &thread in threads {
                    self.calls.add(
                        CallSite { thread, code, pc },
                        stage,
                        Caller::Owns(lock),
                        mark,
                    );
                }
                Some(mark)
            };
            let each = vec![marks::TICK, watch(CallStage::Issued)?];
            let never = base.never | watch(CallStage::Completed)?;
            self.loops.push(AcceptanceCondition {
                each,
                never,
                ..base.clone()
            });
        }
        Some(())
    }

    /// Adds one variant of a loop for each way in which a lock can be without a live holder.
    fn add_stuck(
        &mut self,
        program: &Program,
        ghost: &GhostState,
        lock: LockId,
        wanted: &BTreeSet<LockId>,
        base: &AcceptanceCondition,
    ) -> Option<()> {
        let with = self.fact(Fact::NoHolder(lock))?;
        self.loops.push(AcceptanceCondition {
            with,
            ..base.clone()
        });
        for held in ghost.sharing.family(lock) {
            let nested: Vec<LockId> = wanted
                .iter()
                .copied()
                .filter(|it| self.is_nested(program, held, *it))
                .collect();
            let holders = match ghost.sharing.is_shared(held) || ghost.sharing.is_implicit() {
                true => candidates(ghost, held).map(Some).collect(),
                false => vec![None],
            };
            for only in holders {
                self.add_dead_holder(program, ghost, (held, only), &nested, base)?;
            }
        }
        Some(())
    }

    /// Adds one variant of a loop for each way in which a holder can fail to be live. It may want the `nested` locks.
    fn add_dead_holder(
        &mut self,
        program: &Program,
        ghost: &GhostState,
        (lock, only): Holder,
        nested: &[LockId],
        base: &AcceptanceCondition,
    ) -> Option<()> {
        let is_selected = |client| only.is_none_or(|it| it == client);
        let mut by_code: BTreeMap<_, Vec<ThreadId>> = BTreeMap::new();
        for thread in candidates(ghost, lock)
            .filter(|it| is_selected(*it))
            .flat_map(|it| ghost.threads(it))
            .filter(|it| program.is_working_thread(*it))
        {
            by_code
                .entry(program.threads[usize::from(thread)].code)
                .or_default()
                .push(thread);
        }
        let hung = by_code
            .values()
            .map(|threads| Fact::HolderHung(lock, threads.clone()));
        let asking: Vec<_> = nested
            .iter()
            .map(|other| Fact::HolderAsks(lock, *other, self.blocking(*other), only))
            .collect();
        let can_end: Vec<_> = candidates(ghost, lock)
            .filter(|it| is_selected(*it))
            .filter_map(|it| Some((it, program.threads_that_end_work(it)?)))
            .collect();
        let ended = (!can_end.is_empty()).then_some(Fact::HolderEnded(lock, can_end));
        for fact in hung.chain(ended).chain(asking) {
            let with = self.fact(fact)?;
            self.loops.push(AcceptanceCondition {
                with,
                ..base.clone()
            });
        }
        for threads in by_code.values() {
            self.add_stalled(program, (lock, only), threads, base)?;
        }
        for &other in nested {
            let asks = self.mark_for(only, other, Mark::WantedByHolder(lock))?;
            for site in self
                .repeating(other)
                .into_iter()
                .filter(|it| is_selected(ghost.client(it.thread)))
            {
                self.calls.add(
                    site,
                    CallStage::Issued,
                    Caller::HoldsAndLacks(lock, other),
                    asks,
                );
            }
            let each = vec![marks::TICK, asks];
            let never = base.never | self.mark_for(only, other, Mark::TakenByOwner(lock))?;
            self.loops.push(AcceptanceCondition {
                each,
                never,
                ..base.clone()
            });
        }
        Some(())
    }

    /// The bit of a fact; `None` if none is left.
    fn fact(&mut self, fact: Fact) -> Option<u64> {
        if !self.facts.contains(&fact) && self.facts.len() < MOST_FACTS {
            self.facts.push(fact.clone());
        }
        self.facts
            .iter()
            .position(|it| *it == fact)
            .map(|at| 1 << at)
    }

    /// The bit of a mark; `None` if none is left.
    fn mark(&mut self, lock: LockId, mark: Mark) -> Option<u32> {
        self.mark_for(None, lock, mark)
    }

    fn mark_for(&mut self, only: Option<ClientId>, lock: LockId, mark: Mark) -> Option<u32> {
        let known = self.marks.get(&(lock, mark, only)).copied();
        let bit = known.or(1_u32.checked_shl(self.used_marks.trailing_ones()))?;
        self.used_marks |= bit;
        self.marks.insert((lock, mark, only), bit);
        Some(bit)
    }

    /// The marks that an input can have, with their client and lock.
    fn possible(&self, input: &Input<'_>) -> impl Iterator<Item = (ClientId, LockId, Mark, u32)> {
        self.marks.iter().filter_map(|(&(lock, mark, only), &bit)| {
            let (it, client) = match (mark, input.seen) {
                (
                    Mark::Wanted | Mark::WantedByOwner | Mark::WantedByHolder(_),
                    Observation::Wanted(client, lock),
                )
                | (Mark::TakenByOwner(_), Observation::Held { client, lock, .. }) => {
                    (*lock, *client)
                }
                (Mark::Granted | Mark::TakenByOwner(_), _) => input.grant?,
                _ => return None,
            };
            (it == lock && only.is_none_or(|it| it == client)).then_some((client, lock, mark, bit))
        })
    }

    /// The marks of an input, given the ghost state before it.
    pub(super) fn marks(&self, ghost: &GhostState, memory: &[u16], input: &Input<'_>) -> u32 {
        let fixed = match input.seen {
            Observation::Ticked => marks::TICK,
            Observation::Wrote { .. } => marks::WROTE,
            Observation::Wanted(..) => marks::WANTED,
            _ => input
                .grant
                .and_then(|(lock, _)| marks::granted(lock))
                .unwrap_or(0),
        };
        let applying = self.possible(input).filter(|&(client, lock, mark, _)| {
            let owns = |lock| ghost.ledger.holds_quorum(memory, lock, client);
            match mark {
                Mark::Granted | Mark::Wanted => true,
                Mark::Requested | Mark::Call(..) => false,
                Mark::WantedByOwner => owns(lock),
                Mark::WantedByHolder(held) => {
                    owns(held)
                        && ghost.beliefs.believes(memory, client, held)
                        && !ghost.is_converting(memory, client, held)
                }
                Mark::TakenByOwner(held) => owns(held),
            }
        });
        applying.fold(fixed, |all, (.., bit)| all | bit)
    }

    /// Adds the slots that [`Liveness::marks`] reads.
    pub(super) fn add_footprint(
        &self,
        ghost: &GhostState,
        input: &Input<'_>,
        footprint: &mut Footprint,
    ) {
        for (client, lock, mark, _) in self.possible(input) {
            match mark {
                Mark::Granted | Mark::Wanted | Mark::Requested | Mark::Call(..) => {}
                Mark::WantedByOwner => ghost.ledger.add_quorum_reads(lock, client, footprint),
                Mark::WantedByHolder(held) | Mark::TakenByOwner(held) => {
                    ghost.ledger.add_quorum_reads(held, client, footprint);
                    ghost.beliefs.add_reads(client, held, footprint);
                    ghost.add_conversion_reads(client, held, footprint);
                }
            }
        }
    }
}
