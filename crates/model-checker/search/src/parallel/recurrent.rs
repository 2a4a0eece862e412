//! The fault-free transitions among the states that [`super::graph`] finds on some cycle, with their marks and facts.
//! They are computed once, and every acceptance condition is checked on them.
//!
//! A loop stays in one of the components that were found there, so only transitions within such a *group* are kept.
//! Most groups are small, and most conditions can be ruled out in them without a search.
//!
//! A liveness property is violated by a loop that repeats forever, and an *acceptance condition* describes such loops in terms
//! of *marks* (bits that describe a transition) and *facts* (bits that describe a state). A state is *recurrent* if it lies on a cycle. A
//! state is given by its number in the `Space` of all stored states, and its *node* is its index among the recurrent states. The nodes
//! of a group are consecutive.

use std::iter::repeat_n;
use std::ops::Range;

use fencepost_semantics::next_state::TransitionLabel;

use super::budget::Claim;
use super::columns::BATCH;
use super::components::{Edge, Groups};
use super::edges::Edges;
use super::graph::NodeTable;
use super::space::Space;
use super::stored_successors::StoredSuccessors;
use crate::{Limit, threads};

pub(super) struct Recurrent {
    nodes: NodeTable,
    /// The liveness facts of each node.
    pub(super) facts: Vec<u64>,
    pub(super) edges: Edges<Edge>,
    /// The number of nodes in each group.
    sizes: Vec<u32>,
    claims: Vec<Claim>,
}

impl Recurrent {
    /// Computes the graph on these states. The node of a state is its position in `states`.
    pub(super) fn new(space: &Space, Groups { states, sizes }: Groups) -> Result<Recurrent, Limit> {
        let nodes = NodeTable::new(space, &states)?;
        let share = states.len().div_ceil(space.job.threads).max(4 * BATCH);
        let parts = threads::each(states.chunks(share), |states| {
            part(space, &nodes, &sizes, states)
        });
        let mut all = Recurrent {
            nodes,
            facts: Vec::new(),
            edges: Edges::default(),
            sizes,
            claims: Vec::new(),
        };
        for part in parts {
            let (facts, edges, claim) = part?;
            all.facts.extend(facts);
            all.edges = all.edges.join(edges)?;
            all.claims.push(claim);
        }
        Ok(all)
    }

    pub(super) fn node(&self, state: u32) -> Option<u32> {
        self.nodes.get(state)
    }

    /// The nodes of each group.
    pub(super) fn groups(&self) -> impl Iterator<Item = Range<u32>> {
        ranges(&self.sizes)
    }
}

fn ranges(sizes: &[u32]) -> impl Iterator<Item = Range<u32>> {
    sizes.iter().scan(0, |end, size| {
        *end += size;
        Some(*end - size..*end)
    })
}

/// The facts and edges of consecutive nodes.
fn part(
    space: &Space,
    nodes: &NodeTable,
    sizes: &[u32],
    states: &[u32],
) -> Result<(Vec<u64>, Edges<Edge>, Claim), Limit> {
    let (mut stored, mut claim) = (StoredSuccessors::new(space), Claim::new(&space.job.budget));
    let (mut facts, mut edges, mut found) = (Vec::new(), Edges::default(), Vec::new());
    let mut steps = Vec::new();
    let node = |state| nodes.get(state).expect("a recurrent state is a node");
    let of_each_node = ranges(sizes).flat_map(|it| repeat_n(it.clone(), it.len()));
    let mut of_each_node = of_each_node.skip(states.first().map_or(0, |it| node(*it) as usize));
    for batch in states.chunks(BATCH) {
        let first = node(batch[0]);
        let groups = Vec::from_iter(of_each_node.by_ref().take(batch.len()));
        batch.iter().for_each(|state| nodes.prefetch(*state));
        let is_fault_free = |kind: TransitionLabel| kind.faults == 0;
        let of_batch = stored.facts_and_steps(batch, &is_fault_free, |from, kind, to| {
            nodes.prefetch(to);
            steps.push((from, kind.marks, to));
        });
        found.clear();
        for (from, marks, to) in steps.drain(..) {
            let from = (node(from) - first) as usize;
            if let Some(to) = nodes.get(to).filter(|to| groups[from].contains(to)) {
                found.push((from, Edge { to, marks }));
            }
        }
        facts.extend_from_slice(of_batch);
        claim.add(
            batch.len() * (size_of::<u64>() + size_of::<u32>()) + found.len() * size_of::<Edge>(),
        )?;
        edges.add(batch.len(), &found)?;
    }
    Ok((facts, edges, claim))
}
