//! Infinite executions: a way in, and then a loop of a kind that the rules describe.
//!
//! The explored graph is finite, so an infinite execution stays, from some point on, inside one strongly
//! connected part of the graph of the states and transitions that the loop may have. If such a part has
//! all that the loop has to have, it is a counterexample, and without one there is none.
//!
//! The parts are found by Pearce's variant of Tarjan's algorithm, which needs one number a state besides
//! the path that it stands on. Edges are stored only as long as they have not been followed, from states
//! on this path.
//!
//! A loop among representatives unrolls to a loop among real states, which repeats the permutation until
//! it is the identity; so a transition lies inside a part of the one graph exactly if it does in the
//! other. The counterexample itself is looked for among real states.
//!
//! Client symmetry needs care, because `with` and `fair` may refer to one client. (`without`, `never` and
//! `each` must not, and the set of loops must be closed under permutation of interchangeable clients.)
//! Loops that differ only in those two fields form a family, and the union of their conditions is
//! symmetric. If no component satisfies the union, no member has a cycle. Otherwise the property stays open,
//! and the caller searches again without client symmetry.

use std::sync::Mutex;

use fencepost_semantics::next_state::{AcceptanceCondition, TransitionLabel};

use super::Reductions;
use super::budget::Budget;
use super::expand::Expander;
use super::paths::{Goal, Path, to_goals};
use super::space::{Space, Walker};
use super::stored_successors::Guide;
use crate::Limit;
use crate::result::{Choices, Property};
use crate::sequential::{Cost, cheapest_path};

/// What is known of the infinite executions that violate a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Endless {
    /// There is none.
    None,
    /// The best of them.
    Found(Lasso),
    /// There may be one: deciding needs a search without client symmetry, or was not requested.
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
    /// All loops, by families. Those that any state can have come first: they take the longest.
    pub(super) fn all(loops: &'a [AcceptanceCondition]) -> Vec<Family<'a>> {
        let key = |it: &'a AcceptanceCondition| {
            (it.property, it.without, it.never, &it.each, it.fair.len())
        };
        let mut families: Vec<Family<'a>> = Vec::new();
        for wanted in loops {
            let is_like = |family: &&mut Family<'a>| key(family.0[0]) == key(wanted);
            match families.iter_mut().find(is_like) {
                Some(family) => family.0.push(wanted),
                None => families.push(Family(vec![wanted])),
            }
        }
        families.sort_by_key(|family| family.0[0].needs_facts());
        families
    }

    /// The property that they violate.
    pub(super) fn property(&self) -> Property {
        self.0[0].property
    }

    /// Finds the best execution of one of these kinds, if there is one.
    ///
    /// # Errors
    /// If a limit is reached before it is known.
    pub(super) fn find(
        &self,
        space: &Space,
        threads: usize,
        endings: Endings,
    ) -> Result<Endless, Limit> {
        let withs: Vec<u64> = self.0.iter().map(|wanted| wanted.with).collect();
        let union = self.union();
        let parts = Parts::of(space, &union, &withs)?;
        if !parts.any {
            return Ok(Endless::None);
        }
        let is_one = self.0.len() == 1;
        if space.job.merges_clients && !(is_one && union.with == 0) {
            return Ok(Endless::Open);
        }
        if is_one {
            return Ok(parts.verdict(threads, endings));
        }
        drop(parts); // The memory budget covers one decomposition at a time.
        let mut lassos = Vec::new();
        for wanted in &self.0 {
            match Parts::of(space, wanted, &[wanted.with])?.verdict(threads, endings) {
                Endless::None => {}
                Endless::Found(lasso) => lassos.push(lasso),
                undecided => return Ok(undecided),
            }
        }
        Ok(lassos
            .into_iter()
            .min()
            .map_or(Endless::None, Endless::Found))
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

/// What the part of a graph has, or what is seen on a way through it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Seen {
    marks: u32,
    facts: u64,
    /// Whether there is any transition at all.
    moves: bool,
}

impl Seen {
    fn add(&mut self, other: Seen) {
        self.marks |= other.marks;
        self.facts |= other.facts;
        self.moves |= other.moves;
    }
}

/// Whether this is all that the loop has to have.
fn is_enough(wanted: &AcceptanceCondition, seen: Seen) -> bool {
    let each = wanted.each.iter().all(|marks| seen.marks & marks != 0);
    let mut fair = wanted.fair.iter();
    each && seen.moves
        && fair.all(|(marks, facts)| seen.marks & marks != 0 || seen.facts & facts != 0)
}

/// The strongly connected parts of the graph of the states and transitions that the loop may have.
struct Parts<'a> {
    space: &'a Space,
    wanted: &'a AcceptanceCondition,
    /// The facts of which a state has to have one set.
    withs: &'a [u64],
    /// Whether the loop depends on facts at all.
    needs_facts: bool,
    /// For each state zero if it was not visited, its rank while its part is not known, then the
    /// number of its part, which is larger than every rank.
    part: Vec<u32>,
    /// For each state whether its part has all that the loop has to have.
    enough: Vec<u64>,
    any: bool,
}

/// A state on the path that is being followed.
struct Frame {
    state: u32,
    is_root: bool,
    /// How many edges wait that begin in states before it on the path.
    edges: usize,
    /// The marks of the transition that was followed last.
    marks: u32,
    /// What its part is known to have.
    seen: Seen,
}

/// A transition that the loop may have, to the state of this number.
#[derive(Clone, Copy)]
struct Edge {
    to: u32,
    marks: u32,
}

/// How often the clock is looked at.
const STRIDE: usize = 1 << 12;

impl<'a> Parts<'a> {
    fn of(
        space: &'a Space,
        wanted: &'a AcceptanceCondition,
        withs: &'a [u64],
    ) -> Result<Parts<'a>, Limit> {
        let states = space.end();
        let mut memory = Memory::new(&space.job.budget);
        memory.take(states as usize * size_of::<u32>() + states as usize / 8)?;
        let mut parts = Parts {
            space,
            wanted,
            withs,
            needs_facts: wanted.needs_facts() || withs.iter().any(|with| *with != 0),
            part: vec![0; states as usize],
            enough: vec![0; (states as usize).div_ceil(64)],
            any: false,
        };
        let mut walk = Walk::new(space);
        let mut steps = 0_usize;
        for root in 0..states {
            if parts.part[root as usize] != 0 {
                continue;
            }
            let Some(facts) = parts.facts_if_allowed(root, &mut walk) else {
                continue;
            };
            parts.enter(root, facts, &mut walk);
            while !walk.path.is_empty() {
                parts.advance(&mut walk);
                steps += 1;
                if steps.is_multiple_of(STRIDE) {
                    space.job.budget.is_over().map_or(Ok(()), Err)?;
                    memory.take(parts.bytes() + walk.bytes())?;
                }
            }
        }
        Ok(parts)
    }

    fn bytes(&self) -> usize {
        size_of_val(self.part.as_slice()) + size_of_val(self.enough.as_slice())
    }

    /// The facts of the state with this number, which is looked at from now on, if there is one and the
    /// loop may have it.
    fn facts_if_allowed(&self, number: u32, walk: &mut Walk<'_>) -> Option<u64> {
        let facts = walk.guide.traits(number)?.facts;
        (!self.needs_facts || self.allows(facts)).then_some(facts)
    }

    fn allows(&self, facts: u64) -> bool {
        let mut withs = self.withs.iter();
        withs.any(|with| facts & with == *with) && facts & self.wanted.without == 0
    }

    fn counts(&self, kind: TransitionLabel) -> bool {
        kind.faults == 0 && kind.marks & self.wanted.never == 0
    }

    /// Enters the state that is looked at.
    fn enter(&mut self, state: u32, facts: u64, walk: &mut Walk<'_>) {
        self.part[state as usize] = walk.rank;
        walk.rank += 1;
        walk.path.push(Frame {
            state,
            is_root: true,
            edges: walk.edges.len(),
            marks: 0,
            seen: Seen {
                facts,
                ..Seen::default()
            },
        });
        self.note_edges(state, walk);
    }

    /// Notes the transitions of a state, so that the first is the last in line.
    fn note_edges(&self, state: u32, walk: &mut Walk<'_>) {
        let first = walk.edges.len();
        let edges = &mut walk.edges;
        walk.guide.steps(state, |kind, to| {
            if self.counts(kind) {
                let marks = kind.marks;
                edges.push(Edge { to, marks });
            }
        });
        walk.edges[first..].reverse();
    }

    /// Follows the transitions of the last state of the path up to the first that leads to a state
    /// which was not visited, or leaves the state if there is none.
    fn advance(&mut self, walk: &mut Walk<'_>) {
        let Some(mut frame) = walk.path.pop() else {
            return;
        };
        while walk.edges.len() > frame.edges
            && let Some(Edge { to, marks }) = walk.edges.pop()
        {
            if self.part[to as usize] != 0 {
                self.reach_back(&mut frame, to, marks, walk.rank);
            } else if let Some(facts) = self.facts_if_allowed(to, walk) {
                frame.marks = marks;
                walk.path.push(frame);
                return self.enter(to, facts, walk);
            }
        }
        self.leave(frame, walk);
    }

    /// Follows an edge to a visited state. If the part of that state is not known yet, it leads back
    /// to the path, so that the edge is inside a part.
    fn reach_back(&mut self, from: &mut Frame, to: u32, marks: u32, rank: u32) {
        let reached = self.part[to as usize];
        if reached >= rank {
            return; // It is the number of a part.
        }
        from.seen.add(Seen {
            marks,
            facts: 0,
            moves: true,
        });
        if reached < self.part[from.state as usize] {
            self.part[from.state as usize] = reached;
            from.is_root = false;
        }
    }

    /// Leaves a state that was the last of the path. If it leads no further back, its part is complete.
    fn leave(&mut self, frame: Frame, walk: &mut Walk<'_>) {
        let own = self.part[frame.state as usize];
        if frame.is_root {
            let enough = is_enough(self.wanted, frame.seen);
            self.any |= enough;
            walk.rank -= 1;
            while let Some(state) = walk.open.pop_if(|top| self.part[*top as usize] >= own) {
                self.complete(state, walk.next_part, enough);
                walk.rank -= 1;
            }
            self.complete(frame.state, walk.next_part, enough);
            walk.next_part -= 1;
        } else {
            walk.open.push(frame.state);
        }
        if let Some(mut before) = walk.path.pop() {
            if !frame.is_root {
                before.seen.add(frame.seen);
            }
            let marks = before.marks;
            self.reach_back(&mut before, frame.state, marks, walk.rank);
            walk.path.push(before);
        }
    }

    fn complete(&mut self, state: u32, part: u32, enough: bool) {
        self.part[state as usize] = part;
        self.enough[state as usize / 64] |= u64::from(enough) << (state % 64);
    }

    fn is_enough(&self, state: u32) -> bool {
        self.enough[state as usize / 64] >> (state % 64) & 1 == 1
    }

    fn verdict(&self, threads: usize, endings: Endings) -> Endless {
        match endings {
            _ if !self.any => Endless::None,
            Endings::RuledOut => Endless::Open,
            Endings::Settled => self.lasso(threads).map_or(Endless::Lost, Endless::Found),
        }
    }

    /// The counterexample: the best way to a state from which a transition with the first of the marks
    /// starts inside a part that has all, the first such choice, and the cheapest way back that has the
    /// rest. With what it costs: the faults of the way in, and all transitions.
    fn lasso(&self, threads: usize) -> Option<Lasso> {
        let way_in = self.way_in(threads)?;
        let mut real = RealSteps::new(self);
        let entry = way_in.end;
        let inside = real.inside(&entry);
        let (choice, kind, next) = inside.into_iter().find(|(_, kind, _)| self.begins(*kind))?;
        let mut seen = real.seen_at(&entry, kind);
        seen.add(real.seen_at(&next, kind));
        let goal = (entry.clone(), self.missing(None));
        let start = (next, self.missing(Some(seen)));
        let back = cheapest_path(start, &goal, |(state, missing)| {
            let steps = real.inside(state).into_iter().map(|(choice, kind, next)| {
                let seen = real.seen_at(&next, kind);
                let left = missing & self.missing(Some(seen));
                (choice, false, (next, left))
            });
            steps.collect()
        })?;
        let loop_from = way_in.choices.len();
        let mut choices = way_in.choices;
        choices.push(choice);
        choices.extend(back);
        let cost = Cost {
            faults: way_in.cost.faults,
            steps: u32::try_from(choices.len()).unwrap_or(u32::MAX),
        };
        Some(Lasso {
            cost,
            choices,
            loop_from,
        })
    }

    /// Whether the loop may begin with this transition.
    fn begins(&self, kind: TransitionLabel) -> bool {
        let first = self.wanted.each.first();
        first.is_none_or(|marks| kind.marks & marks != 0)
    }

    /// What is missing still, one bit for each thing that the loop has to have.
    fn missing(&self, seen: Option<Seen>) -> u64 {
        let Some(seen) = seen else {
            return 0;
        };
        let each = self.wanted.each.iter().map(|marks| (*marks, 0));
        let all = each.chain(self.wanted.fair.iter().copied());
        let mut missing = 0;
        for (bit, (marks, facts)) in all.enumerate() {
            let has = seen.marks & marks != 0 || seen.facts & facts != 0;
            missing |= u64::from(!has) << bit;
        }
        missing
    }

    fn way_in(&self, threads: usize) -> Option<Path> {
        let guide = Mutex::new(Guide::new(self.space));
        let begins = |number: u32| {
            let guide = || guide.lock().ok();
            self.is_enough(number)
                && guide().is_some_and(|mut guide| self.begins_at(number, &mut guide))
        };
        let goal = Goal {
            cost: None,
            is: Box::new(begins),
        };
        to_goals(self.space, &[goal], threads).pop().flatten()
    }

    /// Whether a loop may begin in this state.
    fn begins_at(&self, number: u32, guide: &mut Guide<'_>) -> bool {
        let part = self.part[number as usize];
        let mut any = false;
        guide.steps(number, |kind, to| {
            any |= self.counts(kind) && self.begins(kind) && self.part[to as usize] == part;
        });
        any
    }
}

/// Steps of real states inside the part of their representatives.
struct RealSteps<'a> {
    parts: &'a Parts<'a>,
    /// Leaves every state as it is.
    steps: Expander,
    /// Finds representatives.
    names: Expander,
    walker: Walker,
    unpacked: std::cell::RefCell<Vec<u16>>,
}

impl RealSteps<'_> {
    fn new<'a>(parts: &'a Parts<'a>) -> RealSteps<'a> {
        let job = &parts.space.job;
        RealSteps {
            parts,
            steps: Expander::new(job, Reductions::NONE),
            names: job.expander(),
            walker: parts.space.walker(),
            unpacked: std::cell::RefCell::default(),
        }
    }

    fn part_of(&mut self, state: &[u64]) -> Option<u32> {
        let mut representative = state.to_vec();
        self.names.represent(&mut representative).ok()?;
        let number = self.parts.space.find(&mut self.walker, &representative)?;
        Some(self.parts.part[number as usize]).filter(|part| *part != 0)
    }

    fn seen_at(&self, state: &[u64], kind: TransitionLabel) -> Seen {
        let job = &self.parts.space.job;
        let mut unpacked = self.unpacked.borrow_mut();
        job.packing.unpack(state, &mut unpacked);
        Seen {
            marks: kind.marks,
            facts: job.rules.facts(&unpacked),
            moves: true,
        }
    }

    /// The transitions from a state that stay inside its part, and where they lead.
    fn inside(&mut self, state: &[u64]) -> Vec<(usize, TransitionLabel, Vec<u64>)> {
        if self.steps.open(state).is_err() {
            return Vec::new();
        }
        let steps = self.steps.steps().enumerate();
        let mut inside: Vec<_> = steps
            .filter(|(_, (kind, _))| self.parts.counts(*kind))
            .map(|(choice, (kind, next))| (choice, kind, next.to_vec()))
            .collect();
        let part = self.part_of(state);
        inside.retain(|(_, _, next)| part.is_some() && self.part_of(next) == part);
        inside
    }
}

/// Where the search for parts stands.
struct Walk<'a> {
    guide: Guide<'a>,
    rank: u32,
    next_part: u32,
    path: Vec<Frame>,
    /// The edges that wait, those of each state of the path behind those of the states before it.
    edges: Vec<Edge>,
    open: Vec<u32>,
}

impl<'a> Walk<'a> {
    fn new(space: &'a Space) -> Walk<'a> {
        Walk {
            guide: Guide::new(space),
            rank: 1,
            next_part: u32::MAX,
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

/// The memory that the search for parts has claimed; handed back when it is over.
struct Memory<'a> {
    budget: &'a Budget,
    claimed: usize,
}

impl Memory<'_> {
    fn new(budget: &Budget) -> Memory<'_> {
        Memory { budget, claimed: 0 }
    }

    /// Notes that so much is taken in all.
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

/// What is wanted of infinite executions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Endings {
    /// The best that violates each property.
    Settled,
    /// Whether there are none; what may have one is left open.
    RuledOut,
}
