//! Symbolic fair-cycle detection: a forward Emerson-Lei fixpoint.
//!
//! The hull starts as the reachable states that an [`AcceptanceCondition`] allows. Each condition
//! in turn shrinks it to the states reachable, inside the hull, from a transition or state that
//! meets the condition. No state of a fair cycle is ever removed. At the fixpoint, a strongly
//! connected component without predecessors meets every condition by itself, so the hull is
//! non-empty exactly if a fair cycle exists.

use fencepost_semantics::next_state::{AcceptanceCondition, TransitionLabel};
use fencepost_semantics::property::CheckSet;

use super::SymbolicSearch;
use super::mdd::{NONE, Set};
use super::relation::{Relation, Selection};

/// A subset of the fault-free transitions.
struct Steps {
    /// Indices into [`SymbolicSearch::relations`], with the transitions selected from each.
    groups: Vec<(usize, Selection)>,
    has_tick: bool,
}

/// A cycle must take one of these steps or visit one of these states.
struct Condition {
    steps: Steps,
    states: Set,
}

impl SymbolicSearch<'_> {
    /// The liveness properties that are violated, or whose check exceeded a limit.
    pub(super) fn open_properties(&mut self, all: Set) -> Option<CheckSet> {
        let system = self.system;
        // The identity relation, labelled with the facts of each state.
        let mut facts = Relation::new(&self.blocks, &system.fact_reads(), &[]);
        if !system.checks().acceptance.is_empty() {
            let mut label = |state: &[u16], visit: &mut dyn FnMut(u64, &[u16])| {
                visit(system.facts(state), state);
                Ok(())
            };
            let both = (&mut self.diagrams, &mut self.blocks);
            facts
                .learn_image(all, &self.initial, both, &mut label)
                .ok()?;
        }
        let mut open = CheckSet::EMPTY;
        for wanted in &system.checks().acceptance {
            if !open.contains(wanted.property)
                && self.fair_hull(wanted, all, &mut facts) != Some(NONE)
            {
                open.insert(wanted.property);
            }
        }
        Some(open)
    }

    /// Whether some fault-free cycle has a recurring due in every state. Stopped time needs such a cycle.
    pub(super) fn has_zero_time_cycle(&mut self, all: Set) -> Option<bool> {
        let idle = self.without_urgent(all, self.system.recurring_dues())?;
        let mut busy = self.diagrams.minus(all, idle);
        if busy == NONE {
            return Some(false);
        }
        let (steps, total) = (self.steps(|_| true), self.size(all));
        loop {
            self.check(total)?;
            let next = self.successors(busy, &steps)?;
            let next = self.diagrams.intersection(next, busy);
            if next == busy {
                return Some(busy != NONE);
            }
            busy = next;
        }
    }

    /// The states on a fair cycle or reachable from one. `None` if a limit is reached.
    fn fair_hull(
        &mut self,
        wanted: &AcceptanceCondition,
        all: Set,
        facts: &mut Relation<u64>,
    ) -> Option<Set> {
        let is_allowed = |facts| facts & wanted.with == wanted.with && facts & wanted.without == 0;
        let mut hull = self.states_with(all, facts, is_allowed);
        let conditions = self.conditions(wanted, hull, facts);
        let allowed = self.steps(|marks| marks & wanted.never == 0);
        let total = self.size(all);
        loop {
            let before = hull;
            for condition in &conditions {
                let entered = self.successors(hull, &condition.steps)?;
                let seeds = self.diagrams.union(entered, condition.states);
                hull = self.reachable(seeds, hull, &allowed, total)?;
            }
            if hull == before {
                return Some(hull);
            }
        }
    }

    fn conditions(
        &mut self,
        wanted: &AcceptanceCondition,
        hull: Set,
        facts: &mut Relation<u64>,
    ) -> Vec<Condition> {
        let each = wanted.each.iter().map(|marks| (*marks, 0));
        let mut conditions = Vec::new();
        for (any_mark, any_fact) in wanted.fair.iter().copied().chain(each) {
            conditions.push(Condition {
                steps: self.steps(|marks| marks & wanted.never == 0 && marks & any_mark != 0),
                states: self.states_with(hull, facts, |facts| facts & any_fact != 0),
            });
        }
        if wanted.each.is_empty() {
            // A cycle has at least one transition.
            conditions.push(Condition {
                steps: self.steps(|marks| marks & wanted.never == 0),
                states: NONE,
            });
        }
        conditions
    }

    /// The states reachable from `seeds` by paths inside `hull`. `total` is the size of the whole space.
    fn reachable(&mut self, seeds: Set, hull: Set, steps: &Steps, total: u64) -> Option<Set> {
        let mut reached = self.diagrams.intersection(seeds, hull);
        let mut before = NONE;
        while reached != before && reached != hull {
            self.check(total)?;
            before = reached;
            for group in &steps.groups {
                let next = self.image(reached, *group);
                reached = self.extend(reached, next, hull);
            }
            if steps.has_tick && reached == before {
                let next = self.tick(reached)?;
                reached = self.extend(reached, next, hull);
            }
        }
        Some(reached)
    }

    fn extend(&mut self, set: Set, more: Set, hull: Set) -> Set {
        let inside = self.diagrams.intersection(more, hull);
        self.diagrams.union(set, inside)
    }

    fn states_with(
        &mut self,
        set: Set,
        facts: &mut Relation<u64>,
        test: impl Fn(u64) -> bool,
    ) -> Set {
        let selection = facts.select(test, &mut self.diagrams);
        facts.image(set, selection, &mut self.diagrams, &mut self.blocks)
    }

    /// The fault-free transitions whose marks pass a test.
    fn steps(&mut self, test: impl Fn(u32) -> bool) -> Steps {
        let test = |kind: TransitionLabel| kind.faults == 0 && test(kind.marks);
        let relations = self.relations.iter();
        let groups = relations.map(|it| it.select(test, &mut self.diagrams));
        Steps {
            groups: groups.enumerate().filter(|it| !it.1.is_empty()).collect(),
            has_tick: test(self.system.tick_kind()),
        }
    }

    fn successors(&mut self, set: Set, steps: &Steps) -> Option<Set> {
        let mut all = match steps.has_tick {
            true => self.tick(set)?,
            false => NONE,
        };
        for group in &steps.groups {
            let next = self.image(set, *group);
            all = self.diagrams.union(all, next);
        }
        Some(all)
    }

    fn image(&mut self, set: Set, (relation, selection): (usize, Selection)) -> Set {
        let (diagrams, blocks) = (&mut self.diagrams, &mut self.blocks);
        let next = self.relations[relation].image(set, selection, diagrams, blocks);
        self.names.rename(next, diagrams, blocks)
    }
}
