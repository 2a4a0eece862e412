//! Infinite executions: a way in, and then a loop that violates a property (see [`AcceptanceCondition`]).
//!
//! The explored graph is finite, so an infinite execution stays, from some point on, inside one strongly
//! connected part of the graph of the transitions that its loop may have. If such a part has all that the
//! loop has to have, it is a counterexample, and without one there is none.

use std::collections::{HashMap, HashSet};

use fencepost_semantics::next_state::AcceptanceCondition;
use petgraph::algo::kosaraju_scc;
use petgraph::graph::{DiGraph, NodeIndex};

use super::sequential::cheapest_path;

/// A transition that a loop may have: without faults, between states that it may be in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Edge {
    /// Where it starts.
    pub from: usize,
    /// Where it leads.
    pub to: usize,
    /// Its place among the transitions of the state it starts from.
    pub choice: usize,
    /// What happens in it.
    pub marks: u32,
}

/// A loop, and the state in which it begins and ends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lasso {
    /// The state that the way in leads to.
    pub entry: usize,
    /// What is chosen in each state of the loop.
    pub choices: Vec<usize>,
}

/// Finds the loop, if there is one: with the cheapest way in to a state from which a transition inside it
/// has the first of the marks that it needs; then the first choice that has it, then the cheapest way
/// through the others and back; of ways that cost the same, the one whose choices come first. `facts` are
/// those of each state, `best` says which of some states has the cheapest way in.
#[must_use]
pub fn find(
    facts: &[u64],
    edges: &[Edge],
    wanted: &AcceptanceCondition,
    best: impl Fn(Vec<usize>) -> Option<usize>,
) -> Option<Lasso> {
    let part = strongly_connected_parts(facts.len(), edges);
    let mut inside: Vec<Edge> = edges
        .iter()
        .copied()
        .filter(|edge| part[edge.from] == part[edge.to])
        .collect();
    let has_all = parts_with_all(&part, &inside, facts, wanted);
    inside.retain(|edge| has_all.contains(&part[edge.from]));
    let first = wanted.each.first().copied().unwrap_or(u32::MAX);
    let begins = |edge: &&Edge| edge.marks & first != 0 || wanted.each.is_empty();
    let entry = best(inside.iter().filter(begins).map(|edge| edge.from).collect())?;
    let begin = inside
        .iter()
        .filter(begins)
        .filter(|edge| edge.from == entry)
        .min_by_key(|edge| edge.choice)?;
    let mut choices = vec![begin.choice];
    choices.extend(way_back(&inside, begin, facts, wanted));
    Some(Lasso { entry, choices })
}

/// The parts that have every mark that the loop needs, and in which every slow thread goes on or has
/// nothing to do.
fn parts_with_all(
    part: &[usize],
    inside: &[Edge],
    facts: &[u64],
    wanted: &AcceptanceCondition,
) -> HashSet<usize> {
    let mut marks: HashMap<usize, Vec<u32>> = HashMap::new();
    for edge in inside {
        marks.entry(part[edge.from]).or_default().push(edge.marks);
    }
    let mut states: HashMap<usize, u64> = HashMap::new();
    for edge in inside {
        *states.entry(part[edge.from]).or_default() |= facts[edge.from];
    }
    let has_all = |number: &usize| {
        let has = |mask: u32| marks[number].iter().any(|marks| marks & mask != 0);
        wanted.each.iter().all(|mask| has(*mask))
            && wanted
                .fair
                .iter()
                .all(|(mask, fact)| has(*mask) || states[number] & fact != 0)
    };
    marks.keys().copied().filter(has_all).collect()
}

/// For each state the strongly connected part it belongs to.
fn strongly_connected_parts(states: usize, edges: &[Edge]) -> Vec<usize> {
    let mut graph = DiGraph::<(), (), usize>::with_capacity(states, edges.len());
    for _ in 0..states {
        graph.add_node(());
    }
    for edge in edges {
        graph.add_edge(NodeIndex::new(edge.from), NodeIndex::new(edge.to), ());
    }
    let mut part = vec![0; states];
    for (number, members) in kosaraju_scc(&graph).into_iter().enumerate() {
        for member in members {
            part[member.index()] = number;
        }
    }
    part
}

/// The cheapest choices that lead from behind the first transition of a loop back to its beginning, through
/// all that the loop has to have.
fn way_back(
    inside: &[Edge],
    begin: &Edge,
    facts: &[u64],
    wanted: &AcceptanceCondition,
) -> Vec<usize> {
    let mut leaving: HashMap<usize, Vec<&Edge>> = HashMap::new();
    for edge in inside {
        leaving.entry(edge.from).or_default().push(edge);
    }
    let all = (1_u64 << (wanted.each.len() + wanted.fair.len())) - 1;
    let had = |so_far: u64, edge: &Edge| so_far | had_by(edge, facts, wanted);
    let start = (begin.to, had(0, begin));
    let successors = |(state, so_far): &(usize, u64)| {
        let edges = leaving.get(state).into_iter().flatten();
        edges
            .map(|edge| (edge.choice, false, (edge.to, had(*so_far, edge))))
            .collect()
    };
    cheapest_path(start, &(begin.from, all), successors)
        .expect("the component is strongly connected and meets every condition")
}

/// What a transition contributes, one bit each.
fn had_by(edge: &Edge, facts: &[u64], wanted: &AcceptanceCondition) -> u64 {
    let each = wanted.each.iter().map(|mask| edge.marks & mask != 0);
    let fair = wanted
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

    fn wanted(each: &[u32]) -> AcceptanceCondition {
        AcceptanceCondition {
            property: Property::StuckLock,
            with: 0,
            without: 0,
            never: 0,
            each: each.to_vec(),
            fair: Vec::new(),
        }
    }

    /// States are cheaper the lower their number.
    fn find_in(edges: &[Edge], wanted: &AcceptanceCondition) -> Option<Lasso> {
        find(&[0; 4], edges, wanted, |states| states.into_iter().min())
    }

    #[test]
    fn a_loop_without_what_it_needs_is_no_lasso() {
        let edges = [edge(0, 1, TICK), edge(1, 2, 0), edge(2, 1, 0)];
        assert_eq!(find_in(&edges, &wanted(&[TICK])), None);
    }

    #[test]
    fn without_a_way_back_there_is_none() {
        let edges = [edge(0, 1, TICK), edge(0, 2, TICK), edge(1, 3, TICK)];
        assert_eq!(find_in(&edges, &wanted(&[TICK])), None);
    }

    #[test]
    fn a_loop_begins_with_the_first_mark_and_comes_back() {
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
        assert_eq!(find_in(&edges, &wanted(&[TICK])), Some(lasso));
        let itself = Lasso {
            entry: 2,
            choices: vec![0],
        };
        assert_eq!(find_in(&[edge(2, 2, TICK)], &wanted(&[TICK])), Some(itself));
    }

    #[test]
    fn all_marks_are_gone_through() {
        let second = Edge {
            choice: 1,
            ..edge(1, 2, WANTS)
        };
        let edges = [edge(1, 1, TICK), second, edge(2, 1, 0)];
        let lasso = Lasso {
            entry: 1,
            choices: vec![0, 1, 0],
        };
        assert_eq!(find_in(&edges, &wanted(&[TICK, WANTS])), Some(lasso));
    }

    #[test]
    fn a_slow_thread_goes_on_or_has_nothing_to_do() {
        let fair = AcceptanceCondition {
            fair: vec![(WANTS, 1)],
            ..wanted(&[TICK])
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
