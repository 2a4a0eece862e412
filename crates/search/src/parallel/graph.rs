//! Finds the states that can lie on the loop of a liveness violation. Usually they are few, and each acceptance
//! condition is then checked on them alone.
//!
//! Cycle detection is sequential, and would spend most of its time recomputing successors. So all threads first list
//! the transitions that some condition allows, at four bytes each. Blocks of states that do not fit into memory are left
//! out, and their transitions are recomputed when they are needed.

use std::sync::Mutex;

use fencepost_semantics::next_state::{AcceptanceCondition, TransitionLabel};
use prefetch_index::prefetch_index;

use super::budget::Claim;
use super::components::{Components, Edge, Seen, StateSet, Subgraph};
use super::space::Space;
use super::stored_successors::{Filter, StoredSuccessors};
use crate::{Limit, threads};

/// State numbers per block. Small in debug builds, so that tests have several blocks.
const BLOCK: u32 = if cfg!(debug_assertions) {
    1 << 8
} else {
    1 << 14
};

/// Small in debug builds, so that tests exceed it.
const MAX_BYTES: usize = if cfg!(debug_assertions) {
    1 << 18
} else {
    u32::MAX as usize
};

/// The states on a cycle of transitions that some acceptance condition allows.
pub(super) fn recurrent_states(space: &Space, threads: usize) -> Result<StateSet, Limit> {
    let graph = Graph::record(space, threads);
    Components::of(space, graph, 0..space.end()).map(Components::into_accepting)
}

struct Graph<'a> {
    space: &'a Space,
    stored: StoredSuccessors<'a>,
    blocks: Vec<Option<Block>>,
    _claim: Option<Claim>,
}

struct Block {
    /// For each state the index of its first target, then the end of the last.
    first: Box<[u32]>,
    targets: Box<[u32]>,
}

impl<'a> Graph<'a> {
    fn record(space: &'a Space, threads: usize) -> Graph<'a> {
        let budget = &space.job.budget;
        // The search for components needs memory too.
        let max = MAX_BYTES.min(budget.spare() / 3);
        let claim = Mutex::new((Claim::new(budget), max));
        let blocks = space.end().div_ceil(BLOCK);
        let record = |numbers: std::ops::Range<u32>| -> Vec<_> {
            let mut stored = StoredSuccessors::new(space);
            let blocks = numbers.map_while(|number| {
                let block = Block::record(space, number, &mut stored)?;
                let bytes = size_of_val(&*block.first) + size_of_val(&*block.targets);
                let (claim, left) = &mut *claim.lock().ok()?;
                *left = left.checked_sub(bytes)?;
                claim.add(bytes).ok().map(|()| (number, block))
            });
            blocks.collect()
        };
        let share = blocks.div_ceil(u32::try_from(threads).unwrap_or(1)).max(1);
        let shares = (0..blocks).step_by(share as usize);
        let shares = shares.map(|first| first..blocks.min(first + share));
        let mut all: Vec<_> = (0..blocks).map(|_| None).collect();
        for (number, block) in threads::each(shares, record).into_iter().flatten() {
            all[number as usize] = Some(block);
        }
        Graph {
            space,
            stored: StoredSuccessors::new(space),
            blocks: all,
            _claim: claim.into_inner().ok().map(|it| it.0),
        }
    }

    /// The recorded targets of a state; `None` if its block was left out.
    #[inline]
    fn recorded(&self, state: u32) -> Option<&[u32]> {
        let block = self.blocks[(state / BLOCK) as usize].as_ref()?;
        let at = (state % BLOCK) as usize;
        Some(&block.targets[block.first[at] as usize..block.first[at + 1] as usize])
    }
}

impl Subgraph for Graph<'_> {
    #[inline]
    fn facts(&mut self, state: u32) -> Option<u64> {
        let has_edges = self.recorded(state).is_none_or(|it| !it.is_empty());
        has_edges.then_some(0)
    }

    #[inline]
    fn edges(&mut self, state: u32, edges: &mut Vec<Edge>) {
        let mut push = |to| edges.push(Edge { to, marks: 0 });
        match self.recorded(state) {
            Some(targets) => targets.iter().copied().for_each(push),
            None => repeatable(self.space, state..state + 1, &mut self.stored, |_, to| {
                push(to);
            }),
        }
    }

    #[inline]
    fn prefetch(&self, state: u32) {
        if let Some(block) = &self.blocks[(state / BLOCK) as usize] {
            let at = (state % BLOCK) as usize;
            prefetch_index(&block.first, at);
        }
    }

    fn accepts(&self, _: Seen) -> bool {
        true
    }
}

impl Block {
    /// `None` if it has too many transitions.
    fn record(space: &Space, number: u32, stored: &mut StoredSuccessors<'_>) -> Option<Block> {
        let begin = number * BLOCK;
        let states = begin..space.end().min(begin.saturating_add(BLOCK));
        let mut first = vec![0_u32; states.len() + 1];
        let mut edges = Vec::new();
        repeatable(space, states, stored, |from, to| {
            edges.push((from - begin, to));
        });
        u32::try_from(edges.len()).ok()?;
        // A counting sort by source.
        edges
            .iter()
            .for_each(|(from, _)| first[*from as usize] += 1);
        for at in 1..first.len() {
            first[at] += first[at - 1];
        }
        let mut targets = vec![0; edges.len()];
        for (from, to) in edges {
            first[from as usize] -= 1;
            targets[first[from as usize] as usize] = to;
        }
        Some(Block {
            first: first.into(),
            targets: targets.into(),
        })
    }
}

/// Visits the source and target of the transitions that some acceptance condition allows.
fn repeatable(
    space: &Space,
    states: std::ops::Range<u32>,
    stored: &mut StoredSuccessors<'_>,
    mut visit: impl FnMut(u32, u32),
) {
    let filter = Repeatable(space.job.system.loops());
    stored.steps_where(states, &filter, |from, _, to| visit(from, to));
}

struct Repeatable<'a>(&'a [AcceptanceCondition]);

impl Repeatable<'_> {
    /// Whether a condition allows a state with these facts and a transition with these marks.
    #[inline]
    fn any(&self, facts: u64, marks: u32) -> bool {
        let allows = |it: &AcceptanceCondition| {
            (facts & (it.with | it.without) == it.with) & (marks & it.never == 0)
        };
        self.0.iter().fold(false, |any, it| any | allows(it))
    }
}

impl Filter for Repeatable<'_> {
    fn needs_facts(&self) -> bool {
        self.0.iter().any(|it| it.with | it.without != 0)
    }

    #[inline]
    fn allows_state(&self, facts: u64) -> bool {
        self.any(facts, 0)
    }

    #[inline]
    fn allows(&self, facts: u64, kind: TransitionLabel) -> bool {
        kind.faults == 0 && self.any(facts, kind.marks)
    }
}
