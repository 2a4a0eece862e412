//! Strongly connected components of a subgraph of the stored states.
//!
//! A liveness property is violated by a cycle that can repeat forever, and every cycle lies within one component. A state has *facts*
//! and an edge has *marks*. Both are bit sets of the things that liveness conditions test, such as whether a client waits for the
//! lock or whether time advances. A component is *accepting* if it has a cycle, and its facts and marks together meet the condition
//! for a violation.
//!
//! This is Pearce's variant of Tarjan's algorithm, which needs one integer per state. Of the edges, it stores only the unexplored
//! edges of the states on the stack of the depth-first search (DFS).

use std::sync::Arc;

use prefetch_index::prefetch_index;

use super::budget::{Budget, Claim};
use crate::Limit;

/// The graph to search, with the condition that makes a component accepting.
pub(super) trait Subgraph {
    /// The facts of a state, if it belongs to the subgraph.
    fn facts(&mut self, state: u32) -> Option<u64>;
    /// Appends the edges of a state. Their targets need not belong to the subgraph.
    fn edges(&mut self, state: u32, edges: &mut Vec<Edge>);
    /// Announces that [`Subgraph::edges`] may soon be asked for a state.
    fn prefetch(&self, _: u32) {}
    /// Whether a component with a cycle is accepting.
    fn accepts(&self, seen: Seen) -> bool;
    /// Whether the search goes on to further roots once it has an accepting component.
    fn needs_all(&self) -> bool {
        true
    }
}

#[derive(Clone, Copy, Default)]
pub(super) struct Edge {
    pub(super) to: u32,
    pub(super) marks: u32,
}

/// The marks and facts seen in a component or along a path.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Seen {
    pub(super) marks: u32,
    pub(super) facts: u64,
}

/// A set of state numbers, stored as one bit per state.
pub(super) struct StateSet(Vec<u64>);

impl StateSet {
    /// An empty set of numbers below `end`.
    pub(super) fn new(end: u32) -> StateSet {
        StateSet(vec![0; end.div_ceil(64) as usize])
    }

    #[inline]
    pub(super) fn contains(&self, state: u32) -> bool {
        self.0[state as usize / 64] >> (state % 64) & 1 == 1
    }

    #[inline]
    pub(super) fn insert(&mut self, state: u32) {
        self.0[state as usize / 64] |= 1 << (state % 64);
    }

    #[inline]
    pub(super) fn remove(&mut self, state: u32) {
        self.0[state as usize / 64] &= !(1 << (state % 64));
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.iter().all(|word| *word == 0)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = u32> {
        let words = (0_u32..).zip(&self.0).filter(|(_, word)| **word != 0);
        let states = words.flat_map(|(at, _)| (0..64).map(move |bit| 64 * at + bit));
        states.filter(|state| self.contains(*state))
    }
}

pub(super) struct Components {
    /// Pearce's `rindex`: 0 if unvisited, then a DFS rank, finally a component number above every rank.
    pub(super) component: Vec<u32>,
    /// The states of accepting components.
    pub(super) accepting: StateSet,
    /// The memory that this structure is charged to the search's budget.
    claim: Claim,
}

/// The states of some components, one component after another.
#[derive(Default)]
pub(super) struct Groups {
    pub(super) states: Vec<u32>,
    pub(super) sizes: Vec<u32>,
}

/// A count of states, as a state number.
pub(super) fn narrow(count: usize) -> u32 {
    u32::try_from(count).expect("state numbers have 32 bits")
}

/// A frame of the DFS stack.
struct Frame {
    state: u32,
    /// Whether no edge so far leads back to an earlier state. If that stays true, this state completes a component.
    is_root: bool,
    /// Whether an edge inside the component was seen.
    has_cycle: bool,
    /// Number of stacked edges that belong to earlier frames.
    edges: usize,
    /// Marks of the edge followed last.
    marks: u32,
    seen: Seen,
}

struct Dfs<G> {
    graph: G,
    found: Components,
    rank: u32,
    next_component: u32,
    has_accepted: bool,
    path: Vec<Frame>,
    /// Unexplored edges of all frames, in stack order.
    edges: Vec<Edge>,
    /// The states that the DFS has left, but whose component is not complete yet.
    open: Vec<u32>,
    /// The states of completed components. Most edges lead to them, and this set fits the processor's cache.
    completed: StateSet,
}

/// The number of steps between two checks of the limits on time and memory.
const STRIDE: usize = 1 << 12;

impl Components {
    /// Finds the components that can be reached from `roots`. States are numbers below `end`.
    pub(super) fn of(
        end: u32,
        budget: &Arc<Budget>,
        graph: impl Subgraph,
        roots: impl Iterator<Item = u32>,
    ) -> Result<Components, Limit> {
        let states = end as usize;
        let (mut claim, mut stacks) = (Claim::new(budget), Claim::new(budget));
        // Each state needs one number, and one bit in each of two sets.
        claim.add(states * size_of::<u32>() + states / 4)?;
        let mut dfs = Dfs {
            graph,
            found: Components {
                component: vec![0; states],
                accepting: StateSet::new(end),
                claim,
            },
            rank: 1,
            next_component: u32::MAX,
            has_accepted: false,
            path: Vec::new(),
            edges: Vec::new(),
            open: Vec::new(),
            completed: StateSet::new(end),
        };
        let mut steps = 0_usize;
        for root in roots {
            if dfs.found.component[root as usize] == 0
                && let Some(facts) = dfs.graph.facts(root)
            {
                dfs.enter(root, facts);
            }
            loop {
                steps += 1;
                if steps.is_multiple_of(STRIDE) {
                    budget.check_time()?;
                    stacks.raise_to(dfs.bytes())?;
                }
                let Some(frame) = dfs.path.pop() else { break };
                dfs.advance(frame);
            }
            if dfs.has_accepted && !dfs.graph.needs_all() {
                break;
            }
        }
        Ok(dfs.found)
    }

    /// Returns the accepting components, with the function `state` applied to the number of each member.
    pub(super) fn into_groups(mut self, state: impl Fn(u32) -> u32) -> Result<Groups, Limit> {
        let count = self.accepting.iter().count();
        self.claim.add(count * size_of::<(u32, u32)>())?;
        let mut members = Vec::with_capacity(count);
        let with_component = |it: u32| (self.component[it as usize], it);
        members.extend(self.accepting.iter().map(with_component));
        drop(self.component);
        members.sort_unstable();
        let groups = || members.chunk_by(|(one, _), (next, _)| one == next);
        let words = count + groups().count();
        self.claim.add(words * size_of::<u32>())?;
        Ok(Groups {
            sizes: groups().map(|group| narrow(group.len())).collect(),
            states: members.iter().map(|it| state(it.1)).collect(),
        })
    }

    pub(super) fn into_accepting(self) -> StateSet {
        drop(self.claim);
        self.accepting
    }
}

impl<G: Subgraph> Dfs<G> {
    fn bytes(&self) -> usize {
        self.path.capacity() * size_of::<Frame>()
            + self.edges.capacity() * size_of::<Edge>()
            + self.open.capacity() * size_of::<u32>()
    }

    /// Visits a new state, and pushes its frame and its edges.
    fn enter(&mut self, state: u32, facts: u64) {
        self.found.component[state as usize] = self.rank;
        self.rank += 1;
        self.path.push(Frame {
            state,
            is_root: true,
            has_cycle: false,
            edges: self.edges.len(),
            marks: 0,
            seen: Seen { marks: 0, facts },
        });
        let first = self.edges.len();
        self.graph.edges(state, &mut self.edges);
        // Drop the edges into completed components, which cannot lie on a cycle with this state.
        let mut end = first;
        for at in first..self.edges.len() {
            self.edges[end] = self.edges[at];
            end += usize::from(!self.completed.contains(self.edges[at].to));
        }
        self.edges.truncate(end);
        for edge in &self.edges[first..] {
            prefetch_index(&self.found.component, edge.to as usize);
            self.graph.prefetch(edge.to);
        }
    }

    /// Descends to the next unvisited successor of a frame, or backtracks.
    fn advance(&mut self, mut frame: Frame) {
        while self.edges.len() > frame.edges
            && let Some(Edge { to, marks }) = self.edges.pop()
        {
            frame.marks = marks;
            if self.completed.contains(to) {
                continue;
            }
            if self.found.component[to as usize] != 0 {
                self.reach_back(&mut frame, to);
            } else if let Some(facts) = self.graph.facts(to) {
                self.path.push(frame);
                return self.enter(to, facts);
            }
        }
        self.leave(&frame);
    }

    /// Handles a frame's last edge, to a visited state whose component is incomplete. The edge lies in that component.
    fn reach_back(&mut self, from: &mut Frame, to: u32) {
        let component = &mut self.found.component;
        let reached = component[to as usize];
        from.seen.marks |= from.marks;
        from.has_cycle = true;
        if reached < component[from.state as usize] {
            component[from.state as usize] = reached;
            from.is_root = false;
        }
    }

    /// Backtracks, completing a component if the frame is its root.
    fn leave(&mut self, frame: &Frame) {
        let own = self.found.component[frame.state as usize];
        if frame.is_root {
            let is_accepting = frame.has_cycle && self.graph.accepts(frame.seen);
            while let Some(state) = self
                .open
                .pop_if(|top| self.found.component[*top as usize] >= own)
            {
                self.complete(state, is_accepting);
            }
            self.complete(frame.state, is_accepting);
            self.next_component -= 1;
            self.has_accepted |= is_accepting;
        } else {
            self.open.push(frame.state);
        }
        if let Some(mut before) = self.path.pop() {
            if !frame.is_root {
                before.seen.marks |= frame.seen.marks;
                before.seen.facts |= frame.seen.facts;
                self.reach_back(&mut before, frame.state);
            }
            self.path.push(before);
        }
    }

    fn complete(&mut self, state: u32, is_accepting: bool) {
        self.rank -= 1;
        self.found.component[state as usize] = self.next_component;
        self.completed.insert(state);
        if is_accepting {
            self.found.accepting.insert(state);
        }
    }
}
