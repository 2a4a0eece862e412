//! The fault-free transitions among the states that [`super::graph`] finds on some cycle, with their marks and facts.
//! They are computed once, and every acceptance condition is checked on them.

use fencepost_semantics::next_state::TransitionLabel;

use super::budget::Claim;
use super::columns::BATCH;
use super::components::Edge;
use super::edges::Edges;
use super::space::Space;
use super::stored_successors::StoredSuccessors;
use crate::{Limit, threads};

pub(super) struct Recurrent {
    /// For each state number, its node plus one, or else zero.
    nodes: Vec<u32>,
    /// The liveness facts of each node.
    pub(super) facts: Vec<u64>,
    pub(super) edges: Edges<Edge>,
    claims: Vec<Claim>,
}

impl Recurrent {
    /// The nodes are the positions in `states`.
    pub(super) fn new(space: &Space, states: &[u32]) -> Result<Recurrent, Limit> {
        let mut claim = Claim::new(&space.job.budget);
        claim.add(size_of::<u32>() * space.end() as usize)?;
        let mut nodes = vec![0; space.end() as usize];
        for (state, node) in states.iter().zip(1..) {
            nodes[*state as usize] = node;
        }
        let share = states.len().div_ceil(space.job.threads).max(4 * BATCH);
        let parts = threads::each(states.chunks(share), |states| part(space, &nodes, states));
        let mut all = Recurrent {
            nodes,
            facts: Vec::new(),
            edges: Edges::default(),
            claims: vec![claim],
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
        self.nodes[state as usize].checked_sub(1)
    }
}

/// The facts and edges of consecutive nodes.
fn part(
    space: &Space,
    nodes: &[u32],
    states: &[u32],
) -> Result<(Vec<u64>, Edges<Edge>, Claim), Limit> {
    let (mut stored, mut claim) = (StoredSuccessors::new(space), Claim::new(&space.job.budget));
    let (mut facts, mut edges, mut found) = (Vec::new(), Edges::default(), Vec::new());
    for batch in states.chunks(BATCH) {
        let first = nodes[batch[0] as usize];
        facts.extend_from_slice(stored.facts(batch));
        found.clear();
        let is_fault_free = |kind: TransitionLabel| kind.faults == 0;
        stored.steps_where(batch.iter().copied(), &is_fault_free, |from, kind, to| {
            if let Some(to) = nodes[to as usize].checked_sub(1) {
                let from = (nodes[from as usize] - first) as usize;
                found.push((
                    from,
                    Edge {
                        to,
                        marks: kind.marks,
                    },
                ));
            }
        });
        claim.add(
            batch.len() * (size_of::<u64>() + size_of::<u32>()) + found.len() * size_of::<Edge>(),
        )?;
        edges.add(batch.len(), &found)?;
    }
    Ok((facts, edges, claim))
}
