//! Symbolic reachability with multi-valued decision diagrams.
//!
//! With messages in flight to several servers, the state space is close to a product of independent
//! parts, which an `mdd` over `blocks` represents compactly. Each group's `relation` is learned on
//! the fly. Groups are chained to a fixpoint before every `tick`, and `cycles` then checks
//! liveness.
//!
//! This search only proves properties, and uses no symmetry reduction. Counterexamples are left to
//! the explicit search, which also takes over when this one exceeds its `budget`.

mod blocks;
mod budget;
mod cycles;
mod mdd;
mod normalise;
mod relation;
mod tick;

use std::collections::HashMap;

use fencepost_document::collections::OrderBy;
use fencepost_semantics::naive;
use fencepost_semantics::next_state::{Group, NextState, SlotSet, TransitionLabel};
use web_time::Instant;

use self::blocks::Blocks;
use self::budget::Budget;
pub(crate) use self::budget::{FIRST_ATTEMPT, GROWTH};
use self::mdd::{Diagrams, END, NONE, Set};
use self::normalise::Normaliser;
use self::relation::{Relation, size};
use self::tick::TickImage;
use super::findings::{Findings, Statistics};
use super::{Limits, Progress, memory};

/// A number of visited states that gives the tests enough of a budget.
#[cfg(test)]
pub(crate) const AMPLE: u64 = 1 << 23;

/// Monitors can make a tick part span blocks, although the program alone has no such part.
#[cfg(test)]
pub(crate) fn can_encode_tick(system: &dyn NextState) -> bool {
    TickImage::new(system, &Blocks::new(system)).is_some()
}

struct SymbolicSearch<'a> {
    system: &'a dyn NextState,
    limits: &'a Limits,
    begin: Instant,
    budget: Budget,
    diagrams: Diagrams,
    blocks: Blocks,
    names: Normaliser,
    clock: TickImage,
    initial: Vec<u16>,
    /// In firing order: each group's index, relation, and the states it was applied to.
    groups: Vec<usize>,
    relations: Vec<Relation<TransitionLabel>>,
    done: Vec<Set>,
    /// Per urgency condition, the identity on the states where it does not block the tick.
    urgency_guards: Vec<Relation<()>>,
    ticks: usize,
}

/// `None` unless all safety properties were proved. Unproved liveness properties are left open. The budget grows
/// with the states that the explicit search has `visited`.
pub(crate) fn explore(system: &dyn NextState, limits: &Limits, visited: u64) -> Option<Findings> {
    let mut search = SymbolicSearch::new(system, limits, visited)?;
    let (all, transitions) = search.explore()?;
    if search.has_zero_time_cycle(all)? {
        return None; // The explicit search decides whether the cycle can be left.
    }
    system.note_live_ids(search.names.most_live_ids());
    let open = search.open_properties(all)?;
    let number = |number: u64| usize::try_from(number).unwrap_or(usize::MAX);
    let mut findings = Findings {
        asked: system.checks().asked,
        statistics: Statistics {
            states: number(search.size(all)),
            transitions: number(transitions),
            time: search.begin.elapsed(),
            ..Statistics::default()
        },
        ..Findings::default()
    };
    findings.complete(open);
    Some(findings)
}

impl Drop for SymbolicSearch<'_> {
    fn drop(&mut self) {
        crate::meter::count(self.diagrams.work().div_ceil(budget::WORK_PER_STATE), 0);
    }
}

impl<'a> SymbolicSearch<'a> {
    /// `None` if the model cannot be encoded in blocks.
    fn new(
        system: &'a dyn NextState,
        limits: &'a Limits,
        visited: u64,
    ) -> Option<SymbolicSearch<'a>> {
        if !system.derived().is_empty() {
            return None;
        }
        let blocks = Blocks::new(system);
        let violated = system.violated().map(|(slot, _)| slot);
        // Only the transitions of groups are examined for violations.
        if violated.is_some_and(|slot| {
            system.initial()[usize::from(slot)] != 0
                || system.parts().iter().any(|it| it.slots.contains(&slot))
        }) {
            return None;
        }
        // Fewest guards first, so that deliveries precede the steps they enable.
        let mut groups: Vec<usize> = (0..system.groups().len()).collect();
        groups.order_by(|group| system.groups()[*group].needs.len());
        let relation = |group: &usize| {
            let Group {
                reads,
                writes,
                needs,
                ..
            } = &system.groups()[*group];
            let slots = reads.iter().chain(writes).copied();
            let slots: SlotSet = slots.filter(|slot| Some(*slot) != violated).collect();
            Relation::new(&blocks, &slots, needs)
        };
        let relations: Vec<Relation<TransitionLabel>> = groups.iter().map(relation).collect();
        let urgency_guards = match system.dues() {
            [] => std::slice::from_ref(system.tick_reads()),
            urgency_guards => urgency_guards,
        };
        let mut initial = system.initial();
        naive::rename(system, &mut initial);
        Some(SymbolicSearch {
            clock: TickImage::new(system, &blocks)?,
            urgency_guards: urgency_guards
                .iter()
                .map(|reads| Relation::new(&blocks, reads, &[]))
                .collect(),
            done: vec![NONE; groups.len()],
            begin: Instant::now(),
            budget: Budget::new(system, visited),
            diagrams: Diagrams::new(),
            names: Normaliser::new(system),
            ticks: 0,
            system,
            limits,
            blocks,
            initial,
            groups,
            relations,
        })
    }

    /// The reachable set and the transition count. `None` on a violation, error or limit.
    fn explore(&mut self) -> Option<(Set, u64)> {
        let initial = self.blocks.cut(&self.initial).into_iter().rev();
        let initial = initial.fold(END, |rest, value| self.diagrams.make(&[(value, rest)]));
        let (mut all, mut begun, mut beginning) = (NONE, NONE, initial);
        while beginning != NONE {
            begun = self.diagrams.union(begun, beginning);
            let tick = self.within_tick(beginning, self.size(all))?;
            all = self.diagrams.union(all, tick);
            let next = self.tick(tick)?;
            beginning = self.diagrams.minus(next, begun);
            self.ticks += 1;
        }
        let over = self.can_tick(all)?;
        let mut transitions = self.size(over);
        for relation in &mut self.relations {
            let more = relation.count(all, &self.diagrams, &self.blocks);
            transitions = transitions.saturating_add(more);
        }
        Some((all, transitions))
    }

    /// The closure of a set under all transitions but the tick. `known` counts the states found
    /// earlier.
    fn within_tick(&mut self, beginning: Set, known: u64) -> Option<Set> {
        let mut all = beginning;
        loop {
            let before = all;
            for number in 0..self.groups.len() {
                loop {
                    let new = self.diagrams.minus(all, self.done[number]);
                    if new == NONE {
                        break;
                    }
                    self.done[number] = self.diagrams.union(self.done[number], new);
                    let next = self.follow(number, new)?;
                    all = self.diagrams.union(all, next);
                    if !self.budget.covers(self.diagrams.work()) {
                        self.check(known.saturating_add(self.size(all)))?;
                    }
                }
            }
            self.check(known.saturating_add(self.size(all)))?;
            if all == before {
                return Some(all);
            }
        }
    }

    /// The image under one group. `None` on a violation or error.
    fn follow(&mut self, number: usize, set: Set) -> Option<Set> {
        let (system, group) = (self.system, self.groups[number]);
        let violated = system.violated().map(|(slot, _)| usize::from(slot));
        let mut holds = true;
        let mut fire = |state: &[u16], visit: &mut dyn FnMut(TransitionLabel, &[u16])| {
            system.fire(group, state, &mut |kind, after| {
                holds &= violated.is_none_or(|slot| after[slot] == 0);
                visit(kind, after);
            })
        };
        let both = (&mut self.diagrams, &mut self.blocks);
        let relation = &mut self.relations[number];
        let next = relation.learn_image(set, &self.initial, both, &mut fire);
        let next = next.ok().filter(|_| holds)?;
        Some(
            self.names
                .rename(next, &mut self.diagrams, &mut self.blocks),
        )
    }

    /// The subset in which the tick is enabled.
    fn can_tick(&mut self, set: Set) -> Option<Set> {
        self.without_urgent(set, 0..self.urgency_guards.len())
    }

    /// The subset in which none of these urgency conditions holds.
    fn without_urgent(
        &mut self,
        mut set: Set,
        urgency_guards: impl IntoIterator<Item = usize>,
    ) -> Option<Set> {
        let system = self.system;
        for guard in urgency_guards {
            let relation = &mut self.urgency_guards[guard];
            let both = (&mut self.diagrams, &mut self.blocks);
            let mut stay = |state: &[u16], visit: &mut dyn FnMut((), &[u16])| {
                let can_tick = match system.dues() {
                    [] => system.can_tick(state),
                    _ => !system.is_due(guard, state),
                };
                if can_tick {
                    visit((), state);
                }
                Ok(())
            };
            set = relation
                .learn_image(set, &self.initial, both, &mut stay)
                .ok()?;
        }
        Some(set)
    }

    /// The successors of these states under the tick.
    fn tick(&mut self, set: Set) -> Option<Set> {
        let over = self.can_tick(set)?;
        let both = (&mut self.diagrams, &mut self.blocks);
        let next = self.clock.tick((over, 0), &self.initial, self.system, both);
        Some(
            self.names
                .rename(next, &mut self.diagrams, &mut self.blocks),
        )
    }

    fn size(&self, set: Set) -> u64 {
        size(set, &self.diagrams, &mut HashMap::default())
    }

    /// `None` if a limit is reached or the budget for this many states is spent.
    fn check(&mut self, states: u64) -> Option<()> {
        self.budget.raise_for(states);
        let states = usize::try_from(states).unwrap_or(usize::MAX);
        let progress = Progress {
            states,
            depth: self.ticks,
            waiting: 0,
        };
        if let Some(watch) = &self.limits.watch {
            watch.publish(progress);
        }
        let is_worth_it = self.budget.covers(self.diagrams.work());
        let is_over = self.limits.is_over(self.begin).is_some();
        (is_worth_it && !is_over && self.has_capacity()).then_some(())
    }

    /// Whether there is memory to grow by half.
    fn has_capacity(&self) -> bool {
        let groups = self.relations.iter().map(Relation::bytes);
        let learned: usize = groups
            .chain(self.urgency_guards.iter().map(Relation::bytes))
            .sum();
        let taken = learned + self.names.bytes() + self.diagrams.bytes();
        let max = self.limits.memory.unwrap_or(usize::MAX);
        let all = memory::resident().unwrap_or(taken);
        all.saturating_add(taken / 2) < max && memory::can_allocate(taken / 2)
    }
}
