//! Finds the states that can lie on the loop of a liveness violation. Usually they are few, and each acceptance
//! condition is then checked on them alone.
//!
//! The [`EdgeLog`] becomes a graph whose nodes are numbered by cost, so most edges lead to nearby nodes. A loop has no
//! fault, so its states need equally many faults, and the threads search ranges of fault counts independently. Without
//! a log, one thread computes the transitions again.

use std::ops::Range;
use std::sync::atomic::Ordering;

use prefetch_index::prefetch_index;

use super::budget::Claim;
use super::components::{Components, Edge, Seen, Subgraph};
use super::edge_log::{Block, EdgeLog, Repeatable};
use super::edges::Edges;
use super::huge_pages::{Atomics32, Pages};
use super::space::Space;
use super::stored_successors::StoredSuccessors;
use crate::{Limit, threads};

/// The states on a cycle of transitions that some acceptance condition allows.
pub(super) fn recurrent_states(space: &Space, log: Option<EdgeLog>) -> Result<Vec<u32>, Limit> {
    let budget = &space.job.budget;
    let Some(log) = log else {
        let graph = Recomputed(StoredSuccessors::new(space), Repeatable::new(&space.job));
        let components = Components::of(space.end(), budget, graph, 0..space.end());
        return components.map(|it| it.accepting.iter().collect());
    };
    let ranges = ranges(&log.blocks, space.job.threads);
    let graph = Graph::new(space, log)?;
    let search = |nodes: Range<u32>| {
        let (first, len) = (nodes.start, nodes.end - nodes.start);
        // From the deepest nodes up, so that most edges lead to a component that is complete.
        let components = Components::of(
            len,
            budget,
            Part {
                graph: &graph,
                nodes,
            },
            (0..len).rev(),
        );
        components.map(|it| (first, it.into_accepting()))
    };
    let mut recurrent = Vec::new();
    for part in threads::each(ranges, search) {
        let (first, nodes) = part?;
        recurrent.extend(nodes.iter().map(|it| graph.states[(first + it) as usize]));
    }
    Ok(recurrent)
}

/// At most `count` ranges of nodes, which divide no fault count. They are as equal as that allows.
fn ranges(blocks: &[Block], count: usize) -> Vec<Range<u32>> {
    let nodes = |blocks: &[Block]| {
        blocks
            .iter()
            .map(|it| narrow(it.sources.len()))
            .sum::<u32>()
    };
    let share = nodes(blocks).div_ceil(narrow(count)).max(1);
    let mut ranges: Vec<Range<u32>> = Vec::new();
    let part = |range: &Range<u32>| range.start.midpoint(range.end) / share;
    let (mut end, mut last_part) = (0, None);
    for layer in blocks.chunk_by(|one, next| one.cost.faults == next.cost.faults) {
        let range = end..end + nodes(layer);
        end = range.end;
        let is_same = last_part.replace(part(&range)) == last_part;
        match ranges.last_mut().filter(|_| is_same) {
            Some(last) => last.end = end,
            None => ranges.push(range),
        }
    }
    ranges
}

/// A log has fewer than 2^32 nodes.
fn narrow(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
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
        let entries = Atomics32::of(Pages::zeroed(bytes)?);
        for (state, entry) in states.iter().zip(1..) {
            entries.get()[*state as usize].store(entry, Ordering::Relaxed);
        }
        Ok(NodeTable {
            entries,
            _claim: claim,
        })
    }

    #[inline]
    pub(super) fn get(&self, state: u32) -> Option<u32> {
        let entry = self.entries.get()[state as usize].load(Ordering::Relaxed);
        entry.checked_sub(1)
    }
}

/// The states with a recorded transition, and the transitions among them.
struct Graph {
    /// The state number of each node.
    states: Vec<u32>,
    edges: Edges<u32>,
    _claim: Claim,
}

impl Graph {
    fn new(space: &Space, EdgeLog { mut blocks, claims }: EdgeLog) -> Result<Graph, Limit> {
        let (budget, share) = (
            &space.job.budget,
            blocks.len().div_ceil(space.job.threads).max(1),
        );
        let mut claim = Claim::new(budget);
        let words = blocks.iter().map(|it| 2 * it.sources.len() + it.from.len());
        claim.add(size_of::<u32>() * words.sum::<usize>())?;
        let states = threads::each(blocks.chunks(share), |blocks| source_numbers(space, blocks));
        let states = states.into_iter().collect::<Result<Vec<_>, _>>()?.concat();
        let nodes = NodeTable::new(space, &states)?;

        let firsts = (0..blocks.len()).step_by(share).rev();
        let shares: Vec<_> = firsts.map(|first| blocks.split_off(first)).collect();
        let parts = threads::each(shares.into_iter().rev(), |blocks| {
            edges(space, &nodes, blocks)
        });
        drop((nodes, claims));
        let edges = parts
            .into_iter()
            .try_fold(Edges::default(), |all, part| all.join(part?))?;
        Ok(Graph {
            states,
            edges,
            _claim: claim,
        })
    }
}

fn source_numbers(space: &Space, blocks: &[Block]) -> Result<Vec<u32>, Limit> {
    let mut numbers = Vec::with_capacity(blocks.iter().map(|it| it.sources.len()).sum());
    let mut roots = Vec::new();
    for block in blocks {
        space.job.budget.check_time()?;
        block.sources.unpack(&mut roots);
        let first = numbers.len();
        space.numbers(&roots, |_, number| numbers.push(number));
        assert_eq!(
            numbers.len() - first,
            roots.len(),
            "expanded states are stored"
        );
    }
    Ok(numbers)
}

/// The edges of the nodes of some blocks.
fn edges(space: &Space, nodes: &NodeTable, blocks: Vec<Block>) -> Result<Edges<u32>, Limit> {
    let count = |of: fn(&Block) -> usize| blocks.iter().map(of).sum();
    let mut all = Edges::with_capacity(count(|it| it.sources.len()), count(|it| it.from.len()));
    let (mut roots, mut edges) = (Vec::new(), Vec::new());
    for block in blocks {
        space.job.budget.check_time()?;
        block.targets.unpack(&mut roots);
        edges.clear();
        space.numbers(&roots, |index, state| {
            prefetch_index(nodes.entries.get(), state as usize);
            edges.push((usize::from(block.from[index]), state));
        });
        assert_eq!(edges.len(), roots.len(), "successors are stored");
        // Whether a target is a node is unpredictable, so this has no branch.
        let mut kept = 0;
        for at in 0..edges.len() {
            let (from, node) = (edges[at].0, nodes.get(edges[at].1));
            edges[kept] = (from, node.unwrap_or(u32::MAX));
            kept += usize::from(node.is_some());
        }
        all.add(block.sources.len(), &edges[..kept])?;
    }
    Ok(all)
}

/// A range of the graph's nodes, numbered from zero.
struct Part<'a> {
    graph: &'a Graph,
    nodes: Range<u32>,
}

impl Subgraph for Part<'_> {
    #[inline]
    fn facts(&mut self, _: u32) -> Option<u64> {
        Some(0)
    }

    #[inline]
    fn edges(&mut self, node: u32, edges: &mut Vec<Edge>) {
        let targets = self.graph.edges.of(self.nodes.start + node).iter();
        edges.extend(targets.filter(|it| self.nodes.contains(it)).map(|it| Edge {
            to: it - self.nodes.start,
            marks: 0,
        }));
    }

    #[inline]
    fn prefetch(&self, node: u32) {
        self.graph.edges.prefetch(self.nodes.start + node);
    }

    fn accepts(&self, _: Seen) -> bool {
        true
    }
}

/// The same graph on state numbers.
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
