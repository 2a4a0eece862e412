//! Liveness checking: finds accepting cycles in the explored state space.
//!
//! A cycle exists exactly if a strongly connected component of the allowed states and transitions
//! meets the [`AcceptanceCondition`]. Components are found with Pearce's variant of Tarjan's
//! algorithm, which needs one integer per state. Only unexplored edges of the DFS stack are stored.
//!
//! A cycle of symmetry representatives unrolls to a concrete cycle by repeating its permutation, so
//! components are computed on the quotient. The lasso itself is built from concrete states.
//!
//! Client symmetry needs care, because `with` and `fair` may refer to one client. (`without`,
//! `never` and `each` must not, and the set of conditions must be closed under client
//! permutations.) Conditions that differ only in those two fields form a family, whose union is
//! symmetric. If no component satisfies the union, no member has a cycle. Otherwise the property
//! stays open, and the caller searches again without client symmetry.

use std::sync::Mutex;

use fencepost_semantics::next_state::{AcceptanceCondition, TransitionLabel};

use super::Reductions;
use super::budget::Budget;
use super::expand::Expander;
use super::paths::{Goal, Path, to_goals};
use super::space::{Cursor, Space};
use super::stored_successors::StoredSuccessors;
use crate::Limit;
use crate::result::{Choices, Property};
use crate::sequential::{Cost, cheapest_path};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum CycleVerdict {
    None,
    Found(Lasso),
    /// There may be one: deciding needs a search without client symmetry, or was not requested.
    Open,
    /// A cycle exists, but its lasso could not be rebuilt.
    Lost,
}

/// A liveness counterexample. The derived order ranks lassos as the reference engine does.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Lasso {
    cost: Cost,
    choices: Vec<usize>,
    loop_from: usize,
}

impl From<Lasso> for Choices {
    fn from(lasso: Lasso) -> Choices {
        Choices {
            choices: lasso.choices,
            loop_from: Some(lasso.loop_from),
        }
    }
}

/// Loops that differ only in `with` and in the contents of their `fair` entries.
#[derive(Debug)]
pub(super) struct Family<'a>(Vec<&'a AcceptanceCondition>);

impl<'a> Family<'a> {
    /// Groups conditions into families. Those that allow every state come first, as they take
    /// longest.
    pub(super) fn all(loops: &'a [AcceptanceCondition]) -> Vec<Family<'a>> {
        let key = |it: &'a AcceptanceCondition| {
            (it.property, it.without, it.never, &it.each, it.fair.len())
        };
        let mut families: Vec<Family<'a>> = Vec::new();
        for condition in loops {
            let is_like = |family: &&mut Family<'a>| key(family.0[0]) == key(condition);
            match families.iter_mut().find(is_like) {
                Some(family) => family.0.push(condition),
                None => families.push(Family(vec![condition])),
            }
        }
        families.sort_by_key(|family| family.0[0].needs_facts());
        families
    }

    pub(super) fn property(&self) -> Property {
        self.0[0].property
    }

    /// Finds the cheapest lasso of any member.
    pub(super) fn find(
        &self,
        space: &Space,
        threads: usize,
        mode: LivenessMode,
    ) -> Result<CycleVerdict, Limit> {
        let withs: Vec<u64> = self.0.iter().map(|condition| condition.with).collect();
        let union = self.union();
        let components = Components::of(space, &union, &withs)?;
        if !components.any {
            return Ok(CycleVerdict::None);
        }
        let is_one = self.0.len() == 1;
        if space.job.merges_clients && !(is_one && union.with == 0) {
            return Ok(CycleVerdict::Open);
        }
        if is_one {
            return Ok(components.verdict(threads, mode));
        }
        drop(components); // The memory budget covers one decomposition at a time.
        let mut lassos = Vec::new();
        for condition in &self.0 {
            match Components::of(space, condition, &[condition.with])?.verdict(threads, mode) {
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

    /// The first member, with each `fair` entry widened to the union over all members.
    fn union(&self) -> AcceptanceCondition {
        let mut union = self.0[0].clone();
        for member in &self.0 {
            for (all, (marks, facts)) in union.fair.iter_mut().zip(&member.fair) {
                *all = (all.0 | marks, all.1 | facts);
            }
        }
        union
    }
}

/// The marks and facts seen in a component or along a path.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Seen {
    marks: u32,
    facts: u64,
    /// Whether any transition was seen.
    moves: bool,
}

impl Seen {
    fn add(&mut self, other: Seen) {
        self.marks |= other.marks;
        self.facts |= other.facts;
        self.moves |= other.moves;
    }
}

fn is_accepting(condition: &AcceptanceCondition, seen: Seen) -> bool {
    let each = condition.each.iter().all(|marks| seen.marks & marks != 0);
    let mut fair = condition.fair.iter();
    each && seen.moves
        && fair.all(|(marks, facts)| seen.marks & marks != 0 || seen.facts & facts != 0)
}

/// The strongly connected components of the subgraph that a condition allows.
struct Components<'a> {
    space: &'a Space,
    condition: &'a AcceptanceCondition,
    /// An allowed state has all facts of at least one of these masks.
    withs: &'a [u64],
    needs_facts: bool,
    /// Pearce's `rindex`: 0 if unvisited, then a DFS rank, finally a component number above every
    /// rank.
    component: Vec<u32>,
    /// Bit set of the states in accepting components.
    accepting: Vec<u64>,
    any: bool,
}

/// A frame of the DFS stack.
struct Frame {
    state: u32,
    is_root: bool,
    /// Number of stacked edges that belong to earlier frames.
    edges: usize,
    /// Marks of the edge followed last.
    marks: u32,
    seen: Seen,
}

#[derive(Clone, Copy)]
struct Edge {
    to: u32,
    marks: u32,
}

/// Steps between limit checks.
const STRIDE: usize = 1 << 12;

impl<'a> Components<'a> {
    fn of(
        space: &'a Space,
        condition: &'a AcceptanceCondition,
        withs: &'a [u64],
    ) -> Result<Components<'a>, Limit> {
        let states = space.end();
        let mut memory = Memory::new(&space.job.budget);
        memory.take(states as usize * size_of::<u32>() + states as usize / 8)?;
        let mut components = Components {
            space,
            condition,
            withs,
            needs_facts: condition.needs_facts() || withs.iter().any(|with| *with != 0),
            component: vec![0; states as usize],
            accepting: vec![0; (states as usize).div_ceil(64)],
            any: false,
        };
        let mut dfs = Dfs::new(space);
        let mut steps = 0_usize;
        for root in 0..states {
            if components.component[root as usize] != 0 {
                continue;
            }
            let Some(facts) = components.facts_if_allowed(root, &mut dfs) else {
                continue;
            };
            components.enter(root, facts, &mut dfs);
            while !dfs.path.is_empty() {
                components.advance(&mut dfs);
                steps += 1;
                if steps.is_multiple_of(STRIDE) {
                    space.job.budget.is_over().map_or(Ok(()), Err)?;
                    memory.take(components.bytes() + dfs.bytes())?;
                }
            }
        }
        Ok(components)
    }

    fn bytes(&self) -> usize {
        size_of_val(self.component.as_slice()) + size_of_val(self.accepting.as_slice())
    }

    /// The facts of a state, if it exists and the cycle may visit it.
    fn facts_if_allowed(&self, number: u32, dfs: &mut Dfs<'_>) -> Option<u64> {
        let facts = dfs.stored.state_label(number)?.facts;
        (!self.needs_facts || self.allows(facts)).then_some(facts)
    }

    fn allows(&self, facts: u64) -> bool {
        let mut withs = self.withs.iter();
        withs.any(|with| facts & with == *with) && facts & self.condition.without == 0
    }

    fn counts(&self, kind: TransitionLabel) -> bool {
        kind.faults == 0 && kind.marks & self.condition.never == 0
    }

    fn enter(&mut self, state: u32, facts: u64, dfs: &mut Dfs<'_>) {
        self.component[state as usize] = dfs.rank;
        dfs.rank += 1;
        dfs.path.push(Frame {
            state,
            is_root: true,
            edges: dfs.edges.len(),
            marks: 0,
            seen: Seen {
                facts,
                ..Seen::default()
            },
        });
        self.push_edges(state, dfs);
    }

    /// Pushes a state's edges so that they pop in order.
    fn push_edges(&self, state: u32, dfs: &mut Dfs<'_>) {
        let first = dfs.edges.len();
        let edges = &mut dfs.edges;
        dfs.stored.steps(state, |kind, to| {
            if self.counts(kind) {
                let marks = kind.marks;
                edges.push(Edge { to, marks });
            }
        });
        dfs.edges[first..].reverse();
    }

    /// Descends to the next unvisited successor of the top frame, or backtracks.
    fn advance(&mut self, dfs: &mut Dfs<'_>) {
        let Some(mut frame) = dfs.path.pop() else {
            return;
        };
        while dfs.edges.len() > frame.edges
            && let Some(Edge { to, marks }) = dfs.edges.pop()
        {
            if self.component[to as usize] != 0 {
                self.reach_back(&mut frame, to, marks, dfs.rank);
            } else if let Some(facts) = self.facts_if_allowed(to, dfs) {
                frame.marks = marks;
                dfs.path.push(frame);
                return self.enter(to, facts, dfs);
            }
        }
        self.leave(frame, dfs);
    }

    /// Handles an edge to a visited state. If that state's component is incomplete, the edge lies
    /// in it.
    fn reach_back(&mut self, from: &mut Frame, to: u32, marks: u32, rank: u32) {
        let reached = self.component[to as usize];
        if reached >= rank {
            return; // A completed component.
        }
        from.seen.add(Seen {
            marks,
            facts: 0,
            moves: true,
        });
        if reached < self.component[from.state as usize] {
            self.component[from.state as usize] = reached;
            from.is_root = false;
        }
    }

    /// Backtracks, completing a component if the frame is its root.
    fn leave(&mut self, frame: Frame, dfs: &mut Dfs<'_>) {
        let own = self.component[frame.state as usize];
        if frame.is_root {
            let accepting = is_accepting(self.condition, frame.seen);
            self.any |= accepting;
            dfs.rank -= 1;
            while let Some(state) = dfs.open.pop_if(|top| self.component[*top as usize] >= own) {
                self.complete(state, dfs.next_component, accepting);
                dfs.rank -= 1;
            }
            self.complete(frame.state, dfs.next_component, accepting);
            dfs.next_component -= 1;
        } else {
            dfs.open.push(frame.state);
        }
        if let Some(mut before) = dfs.path.pop() {
            if !frame.is_root {
                before.seen.add(frame.seen);
            }
            let marks = before.marks;
            self.reach_back(&mut before, frame.state, marks, dfs.rank);
            dfs.path.push(before);
        }
    }

    fn complete(&mut self, state: u32, component: u32, accepting: bool) {
        self.component[state as usize] = component;
        self.accepting[state as usize / 64] |= u64::from(accepting) << (state % 64);
    }

    fn is_accepting(&self, state: u32) -> bool {
        self.accepting[state as usize / 64] >> (state % 64) & 1 == 1
    }

    fn verdict(&self, threads: usize, mode: LivenessMode) -> CycleVerdict {
        match mode {
            _ if !self.any => CycleVerdict::None,
            LivenessMode::RuleOut => CycleVerdict::Open,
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
        let (choice, kind, next) = inside.into_iter().find(|(_, kind, _)| self.begins(*kind))?;
        let mut seen = concrete.seen_at(&entry, kind);
        seen.add(concrete.seen_at(&next, kind));
        let goal = (entry.clone(), self.missing(None));
        let start = (next, self.missing(Some(seen)));
        let back = cheapest_path(start, &goal, |(state, missing)| {
            let steps = concrete
                .inside(state)
                .into_iter()
                .map(|(choice, kind, next)| {
                    let seen = concrete.seen_at(&next, kind);
                    let left = missing & self.missing(Some(seen));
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

    /// Whether the cycle may start with this transition.
    fn begins(&self, kind: TransitionLabel) -> bool {
        let first = self.condition.each.first();
        first.is_none_or(|marks| kind.marks & marks != 0)
    }

    /// Bit set of the conditions not yet met.
    fn missing(&self, seen: Option<Seen>) -> u64 {
        let Some(seen) = seen else {
            return 0;
        };
        let each = self.condition.each.iter().map(|marks| (*marks, 0));
        let all = each.chain(self.condition.fair.iter().copied());
        let mut missing = 0;
        for (bit, (marks, facts)) in all.enumerate() {
            let has = seen.marks & marks != 0 || seen.facts & facts != 0;
            missing |= u64::from(!has) << bit;
        }
        missing
    }

    fn stem(&self, threads: usize) -> Option<Path> {
        let stored = Mutex::new(StoredSuccessors::new(self.space));
        let begins = |number: u32| {
            let stored = || stored.lock().ok();
            self.is_accepting(number)
                && stored().is_some_and(|mut stored| self.begins_at(number, &mut stored))
        };
        let goal = Goal {
            cost: None,
            is: Box::new(begins),
        };
        to_goals(self.space, &[goal], threads).pop().flatten()
    }

    fn begins_at(&self, number: u32, stored: &mut StoredSuccessors<'_>) -> bool {
        let component = self.component[number as usize];
        let mut any = false;
        stored.steps(number, |kind, to| {
            any |=
                self.counts(kind) && self.begins(kind) && self.component[to as usize] == component;
        });
        any
    }
}

/// Transitions between concrete states whose representatives share a component.
struct ConcreteSteps<'a> {
    components: &'a Components<'a>,
    /// Without symmetry reduction.
    steps: Expander,
    /// Computes representatives.
    reducer: Expander,
    cursor: Cursor,
    unpacked: std::cell::RefCell<Vec<u16>>,
}

impl ConcreteSteps<'_> {
    fn new<'a>(components: &'a Components<'a>) -> ConcreteSteps<'a> {
        let job = &components.space.job;
        ConcreteSteps {
            components,
            steps: Expander::new(job, Reductions::NONE),
            reducer: job.expander(),
            cursor: components.space.cursor(),
            unpacked: std::cell::RefCell::default(),
        }
    }

    fn component_of(&mut self, state: &[u64]) -> Option<u32> {
        let mut representative = state.to_vec();
        self.reducer.canonicalise(&mut representative).ok()?;
        let number = self
            .components
            .space
            .find(&mut self.cursor, &representative)?;
        Some(self.components.component[number as usize]).filter(|component| *component != 0)
    }

    fn seen_at(&self, state: &[u64], kind: TransitionLabel) -> Seen {
        let job = &self.components.space.job;
        let mut unpacked = self.unpacked.borrow_mut();
        job.packing.unpack(state, &mut unpacked);
        Seen {
            marks: kind.marks,
            facts: job.rules.facts(&unpacked),
            moves: true,
        }
    }

    fn inside(&mut self, state: &[u64]) -> Vec<(usize, TransitionLabel, Vec<u64>)> {
        if self.steps.open(state).is_err() {
            return Vec::new();
        }
        let steps = self.steps.steps().enumerate();
        let mut inside: Vec<_> = steps
            .filter(|(_, (kind, _))| self.components.counts(*kind))
            .map(|(choice, (kind, next))| (choice, kind, next.to_vec()))
            .collect();
        let component = self.component_of(state);
        inside.retain(|(_, _, next)| component.is_some() && self.component_of(next) == component);
        inside
    }
}

struct Dfs<'a> {
    stored: StoredSuccessors<'a>,
    rank: u32,
    next_component: u32,
    path: Vec<Frame>,
    /// Unexplored edges of all frames, in stack order.
    edges: Vec<Edge>,
    open: Vec<u32>,
}

impl<'a> Dfs<'a> {
    fn new(space: &'a Space) -> Dfs<'a> {
        Dfs {
            stored: StoredSuccessors::new(space),
            rank: 1,
            next_component: u32::MAX,
            path: Vec::new(),
            edges: Vec::new(),
            open: Vec::new(),
        }
    }

    fn bytes(&self) -> usize {
        self.path.capacity() * size_of::<Frame>()
            + self.edges.capacity() * size_of::<Edge>()
            + self.open.capacity() * size_of::<u32>()
    }
}

/// A claim on the memory budget, released on drop.
struct Memory<'a> {
    budget: &'a Budget,
    claimed: usize,
}

impl Memory<'_> {
    fn new(budget: &Budget) -> Memory<'_> {
        Memory { budget, claimed: 0 }
    }

    /// Raises the claim to `bytes` in total.
    fn take(&mut self, bytes: usize) -> Result<(), Limit> {
        let more = bytes.saturating_sub(self.claimed);
        self.budget.claim(more)?;
        self.claimed += more;
        Ok(())
    }
}

impl Drop for Memory<'_> {
    fn drop(&mut self) {
        self.budget.release(self.claimed);
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LivenessMode {
    /// Find the cheapest lasso of each property.
    FindLassos,
    /// Only prove the absence of cycles; leave other properties open.
    RuleOut,
}
