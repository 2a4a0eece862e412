//! Liveness checking: finds accepting cycles in the explored state space.
//!
//! A state has *facts* and a transition has *marks*, which are bit sets of the things that liveness properties test. An
//! [`AcceptanceCondition`] describes the *accepting* cycles, which violate a property. All states of such a cycle have the facts
//! `with` and none of the facts `without`, and no transition has a mark in `never`. The cycle must also meet each *requirement* in
//! `each` and `fair` somewhere. The counterexample is a *lasso*: a path, called the *stem*, followed by the cycle.
//!
//! An accepting cycle exists exactly if a strongly connected component of the allowed states and transitions meets the condition.
//! Only the [`Recurrent`] states, which lie on some cycle without a fault, are searched.
//!
//! Symmetry reduction stores one *representative* for all *concrete* states that differ only in the names of clients or servers. A
//! cycle of representatives unrolls to a concrete cycle by repeating its permutation, so the components are computed on the
//! representatives. The lasso itself is built from concrete states.
//!
//! Client symmetry needs care, because `with` and `fair` may refer to one client. (`without`, `never` and `each` must not, and the
//! set of conditions must be closed under client permutations.) Conditions that differ only in those two fields form a *family*,
//! whose union is symmetric. If no component satisfies the union, no member has a cycle. Otherwise the property stays open, and the
//! caller searches again without client symmetry. A property whose conditions name clients in other fields is decided in the same way
//! by its relaxed conditions, which do not name any client.

use std::ops::Range;

use fencepost_semantics::choice::path_of;
use fencepost_semantics::next_state::{AcceptanceCondition, TransitionLabel};
use prefetch_index::prefetch_index;

use super::components::{Components, Edge, Seen, StateSet, Subgraph, narrow};
use super::encoding::Scratch;
use super::expand::Expander;
use super::goal::LivenessMode;
use super::paths::{Goal, Path, to_goals};
use super::recurrent::Recurrent;
use super::space::Space;
use crate::Limit;
use crate::counterexample::Counterexample;
use crate::family::Family;
use crate::plain_search::{Cost, cheapest_path};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum CycleVerdict {
    None,
    Found(Lasso),
    /// There may be a cycle. Deciding that needs a search without client symmetry, or was not requested.
    Open,
    /// A cycle exists, but its lasso could not be rebuilt.
    Lost,
}

/// A liveness counterexample. The derived order ranks lassos as the plain engine does.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Lasso {
    cost: Cost,
    choices: Vec<usize>,
    loop_from: usize,
}

impl From<Lasso> for Counterexample {
    fn from(lasso: Lasso) -> Counterexample {
        Counterexample {
            choices: path_of(&lasso.choices),
            loop_from: Some(lasso.loop_from),
        }
    }
}

impl Family<'_> {
    /// Finds the cheapest lasso of any condition in the family. `self.0` is the list of these conditions.
    pub(super) fn find(
        &self,
        space: &Space,
        recurrent: &Recurrent,
        threads: usize,
        mode: LivenessMode,
    ) -> Result<CycleVerdict, Limit> {
        let withs: Vec<u64> = self.0.iter().map(|condition| condition.with).collect();
        let union = self.union();
        let (is_one, needs_lasso) = (self.0.len() == 1, mode == LivenessMode::FindLassos);
        let in_union = Allowed {
            graph: recurrent,
            candidates: None,
            condition: &union,
            withs: &withs,
            needs_all: needs_lasso || !is_one,
        };
        let components = Cycles::of(space, in_union)?;
        if components.found.accepting.is_empty() {
            return Ok(CycleVerdict::None);
        }
        // Under client symmetry, the union's result is exact only for a single condition that does not require any facts.
        if space.job.merges_clients && !(is_one && union.with == 0) {
            return Ok(CycleVerdict::Open);
        }
        if is_one {
            return Ok(components.verdict(threads, mode));
        }
        // The memory budget covers one decomposition into components at a time, so only the accepting states are kept.
        let candidates = components.found.into_accepting();
        let mut lassos = Vec::new();
        for condition in &self.0 {
            let allowed = Allowed {
                graph: recurrent,
                candidates: Some(&candidates),
                condition,
                withs: &[condition.with],
                needs_all: needs_lasso,
            };
            match Cycles::of(space, allowed)?.verdict(threads, mode) {
                CycleVerdict::None => {}
                CycleVerdict::Found(lasso) => lassos.push(lasso),
                undecided => return Ok(undecided),
            }
        }
        Ok(lassos
            .into_iter()
            .min()
            .map_or(CycleVerdict::None, CycleVerdict::Found))
    }
}

/// The states and transitions that a condition allows.
#[derive(Clone, Copy)]
struct Allowed<'a> {
    graph: &'a Recurrent,
    /// The nodes to consider, if not all.
    candidates: Option<&'a StateSet>,
    condition: &'a AcceptanceCondition,
    /// An allowed state has all facts of at least one of these masks.
    withs: &'a [u64],
    /// Whether every accepting component must be found. If not, one accepting component is enough.
    needs_all: bool,
}

impl Subgraph for Allowed<'_> {
    #[inline]
    fn facts(&mut self, node: u32) -> Option<u64> {
        let facts = self.graph.facts[node as usize];
        let has_with = self.withs.iter().any(|with| facts & with == *with);
        let is_candidate = self.candidates.is_none_or(|it| it.contains(node));
        (has_with && facts & self.condition.without == 0 && is_candidate).then_some(facts)
    }

    #[inline]
    fn edges(&mut self, node: u32, edges: &mut Vec<Edge>) {
        let all = self.graph.edges.of(node).iter();
        edges.extend(all.filter(|it| it.marks & self.condition.never == 0));
    }

    #[inline]
    fn prefetch(&self, node: u32) {
        self.graph.edges.prefetch(node);
        prefetch_index(&self.graph.facts, node as usize);
    }

    fn accepts(&self, seen: Seen) -> bool {
        unmet(self.condition, seen).all(|is_unmet| !is_unmet)
    }

    fn needs_all(&self) -> bool {
        self.needs_all
    }
}

impl Allowed<'_> {
    /// Whether these nodes together meet the requirements. If they do not, no component among them can be accepting, and they do not
    /// need to be searched.
    fn may_accept(mut self, mut nodes: Range<u32>) -> bool {
        let mut seen = Seen::default();
        nodes.any(|node| {
            let Some(facts) = self.facts(node) else {
                return false;
            };
            let marks = self.graph.edges.of(node).iter().map(|it| it.marks);
            let allowed = marks.filter(|it| it & self.condition.never == 0);
            seen.marks = allowed.fold(seen.marks, |all, it| all | it);
            seen.facts |= facts;
            self.accepts(seen)
        })
    }
}

/// For each requirement of a condition, whether it is still unmet on a path with the facts and marks in `seen`.
fn unmet(condition: &AcceptanceCondition, seen: Seen) -> impl Iterator<Item = bool> {
    let each = condition.each.iter().map(|marks| (*marks, 0));
    let all = each.chain(condition.fair.iter().copied());
    all.map(move |(marks, facts)| seen.marks & marks == 0 && seen.facts & facts == 0)
}

/// The strongly connected components of the subgraph that a condition allows.
struct Cycles<'a> {
    space: &'a Space,
    graph: &'a Recurrent,
    condition: &'a AcceptanceCondition,
    found: Components,
}

impl<'a> Cycles<'a> {
    fn of(space: &'a Space, allowed: Allowed<'a>) -> Result<Cycles<'a>, Limit> {
        let Allowed {
            graph, condition, ..
        } = allowed;
        let nodes = narrow(graph.facts.len());
        let promising = graph.groups().filter(|it| allowed.may_accept(it.clone()));
        let roots = promising.flat_map(Iterator::rev);
        Ok(Cycles {
            space,
            graph,
            condition,
            found: Components::of(nodes, &space.job.budget, allowed, roots)?,
        })
    }

    fn verdict(&self, threads: usize, mode: LivenessMode) -> CycleVerdict {
        match mode {
            _ if self.found.accepting.is_empty() => CycleVerdict::None,
            LivenessMode::RuleOut | LivenessMode::LeaveOpen => CycleVerdict::Open,
            LivenessMode::FindLassos => self
                .lasso(threads)
                .map_or(CycleVerdict::Lost, CycleVerdict::Found),
        }
    }

    /// Builds the same canonical lasso as [`crate::lasso::find`].
    fn lasso(&self, threads: usize) -> Option<Lasso> {
        let stem = self.stem(threads)?;
        let mut concrete = ConcreteSteps::new(self);
        let entry = stem.end;
        let inside = concrete.inside(&entry);
        let (choice, kind, next) = inside
            .into_iter()
            .find(|(_, kind, _)| self.begins(kind.marks))?;
        let missing = concrete.missing_at(&entry, kind) & concrete.missing_at(&next, kind);
        // Search for the shortest way back to the entry. Each state is paired with the requirements that are still unmet, and none
        // may be left at the end.
        let (start, goal) = ((next, missing), (entry, 0));
        let back = cheapest_path(start, &goal, |(state, missing)| {
            let steps = concrete
                .inside(state)
                .into_iter()
                .map(|(choice, kind, next)| {
                    let left = missing & concrete.missing_at(&next, kind);
                    // `false` says that the transition is not a fault.
                    (choice, false, (next, left))
                });
            steps.collect()
        })?;
        let loop_from = stem.choices.len();
        let mut choices = stem.choices;
        choices.push(choice);
        choices.extend(back);
        let cost = Cost {
            faults: stem.cost.faults,
            steps: u32::try_from(choices.len()).unwrap_or(u32::MAX),
        };
        Some(Lasso {
            cost,
            choices,
            loop_from,
        })
    }

    /// Whether the cycle may start with a transition that has these marks.
    fn begins(&self, marks: u32) -> bool {
        let first = self.condition.each.first();
        marks & self.condition.never == 0 && first.is_none_or(|first| marks & first != 0)
    }

    /// The cheapest path to a state at which an accepting cycle can begin.
    fn stem(&self, threads: usize) -> Option<Path> {
        let component = |node: u32| self.found.component[node as usize];
        let begins_at = |node: u32| {
            let mut edges = self.graph.edges.of(node).iter();
            self.found.accepting.contains(node)
                && edges.any(|it| self.begins(it.marks) && component(it.to) == component(node))
        };
        let goal = Goal {
            cost: None,
            is: Box::new(|number| self.graph.node(number).is_some_and(begins_at)),
        };
        to_goals(self.space, &[goal], threads).pop().flatten()
    }
}

/// Transitions between concrete states whose representatives share a component.
struct ConcreteSteps<'a> {
    cycles: &'a Cycles<'a>,
    expander: Expander,
    scratch: Scratch,
}

impl ConcreteSteps<'_> {
    fn new<'a>(cycles: &'a Cycles<'a>) -> ConcreteSteps<'a> {
        ConcreteSteps {
            cycles,
            expander: Expander::new(&cycles.space.job),
            scratch: Scratch::default(),
        }
    }

    fn component_of(&mut self, state: &[u64]) -> Option<u32> {
        let mut representative = state.to_vec();
        self.expander.canonicalise(&mut representative);
        let number = self.cycles.space.find(&mut self.scratch, &representative)?;
        let node = self.cycles.graph.node(number)?;
        Some(self.cycles.found.component[node as usize]).filter(|component| *component != 0)
    }

    /// Bit set of the requirements that neither a state nor a transition meets.
    fn missing_at(&mut self, state: &[u64], kind: TransitionLabel) -> u64 {
        let seen = Seen {
            marks: kind.marks,
            facts: self.expander.facts(state),
        };
        let unmet = unmet(self.cycles.condition, seen).enumerate();
        unmet
            .map(|(bit, is_unmet)| u64::from(is_unmet) << bit)
            .sum()
    }

    /// The allowed transitions that stay in the state's component, each as its index, its label and its target.
    fn inside(&mut self, state: &[u64]) -> Vec<(usize, TransitionLabel, Vec<u64>)> {
        let Ok(transitions) = self.expander.concrete(state) else {
            return Vec::new();
        };
        let steps = transitions.steps().enumerate();
        let mut inside: Vec<_> = steps
            .filter(|(_, (kind, _))| {
                kind.faults == 0 && kind.marks & self.cycles.condition.never == 0
            })
            .map(|(choice, (kind, next))| (choice, kind, next.to_vec()))
            .collect();
        let component = self.component_of(state);
        inside.retain(|(_, _, next)| component.is_some() && self.component_of(next) == component);
        inside
    }
}
