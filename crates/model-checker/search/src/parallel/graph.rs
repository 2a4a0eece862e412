//! Finds the states that can lie on the loop of a liveness violation. Usually they are few, and each acceptance
//! condition is then checked on them alone.
//!
//! A loop has no fault, so its states need equally many faults. The threads therefore search each such *layer* of the
//! [`EdgeLog`] independently: they [`trim`] it, and decompose what is left into strongly connected components. Without a
//! log, one thread computes the transitions again.
//!
//! A liveness property is violated by a loop that repeats forever, and an *acceptance condition* describes such loops. A state
//! is *recurrent* if it lies on a cycle. Each stored state has a compressed form (its *root*) and a *number* in the `Space`. A *node* is
//! the index of a state in a smaller graph that has only some of the states. A `Claim` charges memory to the search's limit.

use std::cmp::Reverse;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use fencepost_document::collections::OrderBy;
use prefetch_index::prefetch_index;

use super::budget::{Budget, Claim};
use super::components::{Components, Edge, Groups, Seen, StateSet, Subgraph, narrow};
use super::edge_log::{Block, EdgeLog, Repeatable};
use super::edges::Edges;
use super::huge_pages::{Atomics32, Pages};
use super::space::Space;
use super::stored_successors::StoredSuccessors;
use crate::{Limit, threads};

/// The source and target numbers of the recorded transitions of one batch.
type Batch = Vec<(u32, u32)>;

/// Trimming ends with a sweep that removes less than one in this many edges.
const MIN_YIELD: usize = 16;

/// The states on a cycle of transitions that some acceptance condition allows, by their components.
pub(super) fn recurrent_states(space: &Space, log: Option<EdgeLog>) -> Result<Groups, Limit> {
    let (budget, threads) = (&space.job.budget, space.job.threads);
    let Some(EdgeLog { blocks, claims }) = log else {
        let graph = Recomputed(StoredSuccessors::new(space), Repeatable::new(&space.job));
        let components = Components::of(space.end(), budget, graph, 0..space.end());
        return components?.into_groups(|state| state);
    };
    let mut claim = Claim::new(budget);
    claim.add(size_of::<(u32, u32)>() * blocks.iter().map(|it| it.from.len()).sum::<usize>())?;
    let layers = blocks.chunk_by(|one, next| one.cost.faults == next.cost.faults);
    let sizes: Vec<_> = layers.map(<[Block]>::len).collect();
    let mut batches = threads::map(threads, blocks, |it| numbered(space, &it)).into_iter();
    drop(claims);
    let layers = sizes.iter().map(|it| batches.by_ref().take(*it).collect());
    let mut layers: Vec<Vec<Batch>> = layers.collect::<Result<_, _>>()?;
    layers.order_by(|it| Reverse(it.len()));
    let nodes = NodeTable::new(space, &[])?;
    let recurrent = threads::map(threads, layers, |mut layer| {
        trim(&mut layer, space.end(), &space.job.budget)?;
        on_cycles(space, &nodes, layer)
    });
    let mut all = Groups::default();
    for groups in recurrent {
        let groups = groups?;
        all.states.extend(groups.states);
        all.sizes.extend(groups.sizes);
    }
    Ok(all)
}

/// Translates the transitions of a block from roots to state numbers.
fn numbered(space: &Space, block: &Block) -> Result<Batch, Limit> {
    space.job.budget.check_time()?;
    let roots: Vec<_> = block.sources.roots().chain(block.targets.roots()).collect();
    let mut numbers = Vec::with_capacity(roots.len());
    space.numbers(&roots, |_, number| numbers.push(number));
    assert_eq!(numbers.len(), roots.len(), "recorded states are stored");
    let (sources, targets) = numbers.split_at(block.sources.len());
    let sources = block.from.iter().map(|it| sources[usize::from(*it)]);
    Ok(sources.zip(targets.iter().copied()).collect())
}

/// Removes edges that lie on no cycle, because their source has no predecessor left. States are numbers below `end`.
///
/// It sweeps over the batches again and again. Between two visits to a state it follows every edge once, so an edge into
/// the state marks it in time. Most edges lead to later batches, so one sweep removes long paths.
fn trim(layer: &mut [Batch], end: u32, budget: &Arc<Budget>) -> Result<(), Limit> {
    let mut claim = Claim::new(budget);
    claim.add(end as usize / 8)?;
    let mut marked = StateSet::new(end);
    for sweep in 0.. {
        let (mut before, mut after) = (0, 0);
        for batch in &mut *layer {
            budget.check_time()?;
            before += batch.len();
            if sweep > 0 {
                retain(batch, |(source, _)| marked.contains(source));
            }
            batch.iter().for_each(|(source, _)| marked.remove(*source));
            batch.iter().for_each(|(_, target)| marked.insert(*target));
            after += batch.len();
        }
        if sweep > 0 && before - after <= before / MIN_YIELD {
            break;
        }
    }
    Ok(())
}

/// [`Vec::retain`] without a branch, for an unpredictable test.
#[inline]
fn retain<T: Copy>(items: &mut Vec<T>, keeps: impl Fn(T) -> bool) {
    let mut kept = 0;
    for at in 0..items.len() {
        let item = items[at];
        items[kept] = item;
        kept += usize::from(keeps(item));
    }
    items.truncate(kept);
}

/// The states on a cycle of a layer. Each layer numbers its own nodes in the table.
fn on_cycles(space: &Space, nodes: &NodeTable, layer: Vec<Batch>) -> Result<Groups, Limit> {
    // `states` maps each node to its state. The nodes that batch `n` adds are `ends[n]..ends[n + 1]`.
    let (budget, mut states, mut ends) = (&space.job.budget, Vec::new(), vec![0]);
    let mut claim = Claim::new(budget);
    claim.add(3 * size_of::<u32>() * layer.iter().map(Vec::len).sum::<usize>())?;
    for batch in &layer {
        batch.iter().for_each(|(source, _)| nodes.prefetch(*source));
        for (source, _) in batch {
            if nodes.get(*source).is_none() {
                nodes.set(*source, narrow(states.len()));
                states.push(*source);
            }
        }
        ends.push(states.len());
    }
    // All layers share the table, so a target's entry may be a node of another layer. Such an entry is ignored.
    let node = |state| {
        let is_own = |node: &u32| states.get(*node as usize) == Some(&state);
        nodes.get(state).filter(is_own)
    };
    let mut edges = Edges::default();
    for (batch, range) in layer.into_iter().zip(ends.windows(2)) {
        budget.check_time()?;
        // These passes have no branches, so their cache misses overlap.
        for (source, target) in &batch {
            nodes.prefetch(*source);
            nodes.prefetch(*target);
        }
        for (_, target) in &batch {
            prefetch_index(&states, nodes.get(*target).unwrap_or(0) as usize);
        }
        let edge = |(source, target)| Some((nodes.get(source)? as usize - range[0], node(target)?));
        edges.add(
            range[1] - range[0],
            &batch.into_iter().filter_map(edge).collect::<Vec<_>>(),
        )?;
    }
    // From the deepest nodes up, so that most edges lead to a component that is complete.
    let len = narrow(states.len());
    let components = Components::of(len, budget, edges, (0..len).rev())?;
    components.into_groups(|node| states[node as usize])
}

/// The node of each state number in a graph on some of the states.
pub(super) struct NodeTable {
    /// The node plus one, or else zero.
    entries: Atomics32,
    _claim: Claim,
}

impl NodeTable {
    /// The nodes are the positions in `states`.
    pub(super) fn new(space: &Space, states: &[u32]) -> Result<NodeTable, Limit> {
        let bytes = size_of::<u32>() * space.end() as usize;
        let mut claim = Claim::new(&space.job.budget);
        claim.add(bytes)?;
        let table = NodeTable {
            entries: Atomics32::of(Pages::zeroed(bytes)?),
            _claim: claim,
        };
        for (state, node) in states.iter().zip(0..) {
            table.set(*state, node);
        }
        Ok(table)
    }

    #[inline]
    fn set(&self, state: u32, node: u32) {
        self.entries.get()[state as usize].store(node + 1, Ordering::Relaxed);
    }

    #[inline]
    pub(super) fn prefetch(&self, state: u32) {
        prefetch_index(self.entries.get(), state as usize);
    }

    #[inline]
    pub(super) fn get(&self, state: u32) -> Option<u32> {
        let entry = self.entries.get()[state as usize].load(Ordering::Relaxed);
        entry.checked_sub(1)
    }
}

impl Subgraph for Edges<u32> {
    #[inline]
    fn facts(&mut self, _: u32) -> Option<u64> {
        Some(0)
    }

    #[inline]
    fn edges(&mut self, node: u32, edges: &mut Vec<Edge>) {
        edges.extend(self.of(node).iter().map(|to| Edge { to: *to, marks: 0 }));
    }

    #[inline]
    fn prefetch(&self, node: u32) {
        Edges::prefetch(self, node);
    }

    fn accepts(&self, _: Seen) -> bool {
        true
    }
}

/// The graph of the transitions that can lie on a loop, with state numbers as its nodes. Its edges are computed again on
/// demand, for a search that has no edge log.
struct Recomputed<'a>(StoredSuccessors<'a>, Repeatable);

impl Subgraph for Recomputed<'_> {
    fn facts(&mut self, _: u32) -> Option<u64> {
        Some(0)
    }

    fn edges(&mut self, state: u32, edges: &mut Vec<Edge>) {
        let push = |_, _, to| edges.push(Edge { to, marks: 0 });
        self.0.steps_where([state], &self.1, push);
    }

    fn accepts(&self, _: Seen) -> bool {
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Limits;

    fn trimmed(mut layer: Vec<Batch>) -> Vec<(u32, u32)> {
        trim(&mut layer, 100, &Arc::new(Budget::new(&Limits::default()))).unwrap();
        layer.concat()
    }

    #[test]
    fn trimming_keeps_cycles_and_what_they_lead_to() {
        let within_a_batch = vec![vec![(0, 1)], vec![(1, 2), (2, 1), (2, 3)], vec![(3, 4)]];
        assert_eq!(trimmed(within_a_batch), [(1, 2), (2, 1), (2, 3), (3, 4)]);
        let backwards = vec![vec![(0, 3), (1, 3)], vec![(2, 1)], vec![(3, 2), (4, 4)]];
        assert_eq!(trimmed(backwards), [(1, 3), (2, 1), (3, 2), (4, 4)]);
    }

    #[test]
    fn groups_are_the_components_with_a_cycle() {
        // Two interleaved cycles with an edge between them, a node on no cycle, and a loop.
        let pairs = [
            (0, 2),
            (2, 0),
            (1, 4),
            (4, 1),
            (2, 1),
            (4, 3),
            (3, 5),
            (5, 5),
        ];
        let mut edges = Edges::default();
        edges.add(6, &pairs).unwrap();
        let budget = Arc::new(Budget::new(&Limits::default()));
        let components = Components::of(6, &budget, edges, 0..6).unwrap();
        let groups = components.into_groups(|node| 10 + node).unwrap();
        assert_eq!(groups.states, [10, 12, 11, 14, 15]);
        assert_eq!(groups.sizes, [2, 2, 1]);
    }

    #[test]
    fn trimming_removes_paths_in_both_directions() {
        assert_eq!(trimmed((0..99).map(|it| vec![(it, it + 1)]).collect()), []);
        assert_eq!(trimmed((0..9).map(|it| vec![(it + 1, it)]).collect()), []);
    }
}
