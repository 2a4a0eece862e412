//! Lasso search on an explicit graph: the plain engine's liveness check.
//!
//! A lasso is a stem followed by a cycle that meets an [`AcceptanceCondition`]. In a finite graph
//! one exists exactly if a strongly connected component (Kosaraju's algorithm) of the allowed
//! transitions meets every condition. stateright's `eventually` ignores cycles, and is not used.
//!
//! A *liveness* property says that something good eventually happens, so its counterexample is an endless execution. The *stem* is the
//! path from the initial state to the cycle, which then repeats forever. *Marks* are bits that describe a transition, such as "time
//! passes", and *facts* are bits that describe a state. The cycle must have a mark from each mask in `condition.each`. For each pair in
//! `condition.fair`, it must have a transition with one of the pair's marks or a state with one of its facts. The *cheapest* path has
//! the fewest faults, and then the fewest steps.

use std::collections::{HashMap, HashSet};

use fencepost_semantics::next_state::AcceptanceCondition;
use fencepost_semantics::trap::components;

use super::plain_search::cheapest_path;

/// A fault-free transition that the cycle may take.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Edge {
    /// Source state.
    pub from: usize,
    /// Target state.
    pub to: usize,
    /// Index among the transitions of the source.
    pub choice: usize,
    /// Acceptance marks.
    pub marks: u32,
}

/// An accepting cycle.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lasso {
    /// The state where the stem ends and the cycle starts.
    pub entry: usize,
    /// The index of each transition of the cycle.
    pub choices: Vec<usize>,
}

/// Finds the canonical accepting cycle: the cheapest stem to a transition with the first required
/// mark, the first such transition, then the cheapest path back through the other conditions. Ties
/// are broken lexicographically.
///
/// `facts` is indexed by state. `best` selects the state with the cheapest stem.
#[must_use]
pub fn find(
    facts: &[u64],
    edges: &[Edge],
    condition: &AcceptanceCondition,
    best: impl Fn(Vec<usize>) -> Option<usize>,
) -> Option<Lasso> {
    let component = components(facts.len(), edges.iter().map(|it| (it.from, it.to)));
    let mut inside: Vec<Edge> = edges
        .iter()
        .copied()
        .filter(|edge| component[edge.from] == component[edge.to])
        .collect();
    let has_all = accepting_components(&component, &inside, facts, condition);
    inside.retain(|edge| has_all.contains(&component[edge.from]));
    let first = condition.each.first().copied().unwrap_or(u32::MAX);
    let begins = |edge: &&Edge| edge.marks & first != 0 || condition.each.is_empty();
    let entry = best(inside.iter().filter(begins).map(|edge| edge.from).collect())?;
    let begin = inside
        .iter()
        .filter(begins)
        .filter(|edge| edge.from == entry)
        .min_by_key(|edge| edge.choice)?;
    let mut choices = vec![begin.choice];
    choices.extend(close_cycle(&inside, begin, facts, condition));
    Some(Lasso { entry, choices })
}

/// The components that have every required mark and meet every fairness condition.
fn accepting_components(
    component: &[usize],
    inside: &[Edge],
    facts: &[u64],
    condition: &AcceptanceCondition,
) -> HashSet<usize> {
    let mut marks: HashMap<usize, Vec<u32>> = HashMap::new();
    for edge in inside {
        marks
            .entry(component[edge.from])
            .or_default()
            .push(edge.marks);
    }
    let mut states: HashMap<usize, u64> = HashMap::new();
    for edge in inside {
        *states.entry(component[edge.from]).or_default() |= facts[edge.from];
    }
    let has_all = |number: &usize| {
        let has = |mask: u32| marks[number].iter().any(|marks| marks & mask != 0);
        condition.each.iter().all(|mask| has(*mask))
            && condition
                .fair
                .iter()
                .all(|(mask, fact)| has(*mask) || states[number] & fact != 0)
    };
    marks.keys().copied().filter(has_all).collect()
}

/// The cheapest path that closes the cycle after `begin` and meets every condition.
fn close_cycle(
    inside: &[Edge],
    begin: &Edge,
    facts: &[u64],
    condition: &AcceptanceCondition,
) -> Vec<usize> {
    let mut leaving: HashMap<usize, Vec<&Edge>> = HashMap::new();
    for edge in inside {
        leaving.entry(edge.from).or_default().push(edge);
    }
    // The search runs on pairs of a state and the bit set of the conditions met so far. `all` has the bit of every condition.
    let all = (1_u64 << (condition.each.len() + condition.fair.len())) - 1;
    let had = |so_far: u64, edge: &Edge| so_far | conditions_met(edge, facts, condition);
    let start = (begin.to, had(0, begin));
    // Each successor is the index of a transition, whether it is a fault (never, on a cycle), and the resulting pair.
    let successors = |(state, so_far): &(usize, u64)| {
        let edges = leaving.get(state).into_iter().flatten();
        edges
            .map(|edge| (edge.choice, false, (edge.to, had(*so_far, edge))))
            .collect()
    };
    cheapest_path(start, &(begin.from, all), successors)
        .expect("the component is strongly connected and meets every condition")
}

/// Bit set of the conditions that an edge meets.
fn conditions_met(edge: &Edge, facts: &[u64], condition: &AcceptanceCondition) -> u64 {
    let each = condition.each.iter().map(|mask| edge.marks & mask != 0);
    let fair = condition
        .fair
        .iter()
        .map(|(mask, fact)| edge.marks & mask != 0 || facts[edge.from] & fact != 0);
    let bits = each.chain(fair).enumerate();
    bits.fold(0, |all, (at, has)| all | u64::from(has) << at)
}

#[cfg(test)]
mod tests {
    use super::*;
    use fencepost_semantics::property::Property;

    const TICK: u32 = 1;
    const WANTS: u32 = 2;

    fn edge(from: usize, to: usize, marks: u32) -> Edge {
        Edge {
            from,
            to,
            choice: 0,
            marks,
        }
    }

    fn condition(each: &[u32]) -> AcceptanceCondition {
        AcceptanceCondition {
            property: Property::StuckLock.into(),
            with: 0,
            without: 0,
            never: 0,
            each: each.to_vec(),
            fair: Vec::new(),
        }
    }

    /// Lower-numbered states count as cheaper.
    fn find_in(edges: &[Edge], condition: &AcceptanceCondition) -> Option<Lasso> {
        find(&[0; 4], edges, condition, |states| states.into_iter().min())
    }

    #[test]
    fn a_cycle_without_the_required_mark_is_rejected() {
        let edges = [edge(0, 1, TICK), edge(1, 2, 0), edge(2, 1, 0)];
        assert_eq!(find_in(&edges, &condition(&[TICK])), None);
    }

    #[test]
    fn an_acyclic_graph_has_no_lasso() {
        let edges = [edge(0, 1, TICK), edge(0, 2, TICK), edge(1, 3, TICK)];
        assert_eq!(find_in(&edges, &condition(&[TICK])), None);
    }

    #[test]
    fn a_cycle_starts_with_the_first_mark() {
        let edges = [
            edge(0, 1, 0),
            edge(1, 2, TICK),
            edge(2, 3, 0),
            edge(3, 1, 0),
        ];
        let lasso = Lasso {
            entry: 1,
            choices: vec![0, 0, 0],
        };
        assert_eq!(find_in(&edges, &condition(&[TICK])), Some(lasso));
        let itself = Lasso {
            entry: 2,
            choices: vec![0],
        };
        assert_eq!(
            find_in(&[edge(2, 2, TICK)], &condition(&[TICK])),
            Some(itself)
        );
    }

    #[test]
    fn a_cycle_visits_every_required_mark() {
        let second = Edge {
            choice: 1,
            ..edge(1, 2, WANTS)
        };
        let edges = [edge(1, 1, TICK), second, edge(2, 1, 0)];
        let lasso = Lasso {
            entry: 1,
            choices: vec![0, 1, 0],
        };
        assert_eq!(find_in(&edges, &condition(&[TICK, WANTS])), Some(lasso));
    }

    #[test]
    fn fairness_needs_a_step_or_a_disabled_state() {
        let fair = AcceptanceCondition {
            fair: vec![(WANTS, 1)],
            ..condition(&[TICK])
        };
        let edges = [edge(1, 1, TICK)];
        let first = |states: Vec<usize>| states.into_iter().min();
        assert_eq!(
            find(&[0, 0], &edges, &fair, first),
            None,
            "it could go on, and does not"
        );
        assert!(
            find(&[0, 1], &edges, &fair, first).is_some(),
            "it has nothing to do"
        );
    }
}
