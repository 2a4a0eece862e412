//! Rebuilds cheapest paths without stored parent pointers or costs.
//!
//! The *cost* of a path counts its faults first, and then its steps. A *level* is the set of states whose cheapest paths have one
//! cost. A *goal* is a set of states to reach, such as the states that violate a property. A path is a list of *choices*, each the
//! index of a transition among the transitions of its state.
//!
//! 1. A forward pass in cost order assigns states to levels, up to the last goal.
//! 2. A backward pass marks the states that lie on a cheapest path to each goal.
//! 3. From the initial state, always taking the first transition to a marked state gives the path.
//!
//! The result is the lexicographically first cheapest path. Symmetry reduction stores one *representative* for all *concrete* states
//! that differ only in the names of clients or servers. Step 3 follows concrete states, so symmetry reduction does not change the
//! path.

use fencepost_document::collections::IntoTree;
use fencepost_semantics::choice::path_of;
use fencepost_semantics::property::CheckId;
use std::collections::{BTreeMap, BTreeSet};

use super::encoding::Scratch;
use super::expand::{Expander, after};
use super::explore::FailedState;
use super::paged_table::PagedTable;
use super::space::Space;
use super::stored_successors::StoredSuccessors;
use crate::counterexample::Counterexample;
use crate::plain_search::Cost;
use crate::{Cause, Failure, cancel, threads};

/// Bit set of the goals that a state leads to.
type Marks = u32;

/// A test of a state, given by its number.
pub(super) type Test<'a> = dyn Fn(u32) -> bool + 'a;

/// A set of target states of equal cost.
pub(super) struct Goal<'a> {
    /// `None` selects the cheapest states that pass the test.
    pub(super) cost: Option<Cost>,
    pub(super) is: Box<Test<'a>>,
}

pub(super) struct Path {
    pub(super) choices: Vec<usize>,
    pub(super) cost: Cost,
    /// The concrete final state, packed.
    pub(super) end: Vec<u64>,
}

/// Builds the counterexample to each violated safety property. `first` maps a property's bit to the cost of its cheapest violation.
pub(super) fn to_violations(
    space: &Space,
    first: &BTreeMap<usize, Cost>,
    threads: usize,
) -> BTreeMap<CheckId, Counterexample> {
    let violated = |number| {
        let state = space.job.violations.field.zip(space.state(number));
        state.map_or(0, |(field, state)| field.of(&state))
    };
    let goals: Vec<_> = first
        .iter()
        .map(|(bit, cost)| Goal {
            cost: Some(*cost),
            is: Box::new(move |number| violated(number) >> bit & 1 == 1),
        })
        .collect();
    let paths = to_goals(space, &goals, threads).into_iter();
    let found = first.keys().zip(paths).filter_map(|(bit, path)| {
        let choices = Counterexample {
            choices: path_of(&path?.choices),
            loop_from: None,
        };
        Some((space.job.violations.properties[*bit], choices))
    });
    found.into_map()
}

/// The error with the cheapest path, if any.
pub(super) fn to_error(
    space: &Space,
    failed_states: &[FailedState],
    threads: usize,
) -> Option<Failure> {
    // The order of the list depends on the threads' timing, so take the least state to get the same result every time.
    let first = failed_states.iter().min_by_key(|failed| &failed.state)?;
    let mut scratch = Scratch::default();
    let states = failed_states
        .iter()
        .filter_map(|it| space.find(&mut scratch, &it.state));
    let states: BTreeSet<u32> = states.into_set();
    let goal = Goal {
        cost: Some(first.cost),
        is: Box::new(move |number| states.contains(&number)),
    };
    let path = to_goals(space, &[goal], threads).pop().flatten();
    Some(failure(space, first, path))
}

fn failure(space: &Space, failed: &FailedState, path: Option<Path>) -> Failure {
    let cause = if failed.is_model_error {
        Cause::Model
    } else {
        Cause::Internal
    };
    let message = match &path {
        Some(path) => error_message(space, &path.end).unwrap_or_else(|| failed.message.clone()),
        None => failed.message.clone(),
    };
    Failure {
        choices: path.map(|path| path_of(&path.choices)).unwrap_or_default(),
        ..Failure::new(cause, message)
    }
}

/// The error message of the concrete state, which may differ from its representative's.
fn error_message(space: &Space, state: &[u64]) -> Option<String> {
    let mut expander = Expander::new(&space.job);
    expander.concrete(state).err().map(|it| it.to_string())
}

/// The cheapest path to each goal. The goals are handled in groups of 32, because each needs one bit of the marks.
pub(super) fn to_goals(space: &Space, goals: &[Goal<'_>], threads: usize) -> Vec<Option<Path>> {
    let max = Marks::BITS as usize;
    let chunks = goals.chunks(max).flat_map(|goals| {
        let mut marked = Marked::towards(space, goals, threads);
        marked.per_thread.clear(); // Returns their expanders to the pool.
        (0..goals.len())
            .map(|goal| marked.follow(goal))
            .collect::<Vec<_>>()
    });
    chunks.collect()
}

/// The result of the forward and backward passes.
struct Marked<'a> {
    space: &'a Space,
    per_thread: Vec<StoredSuccessors<'a>>,
    /// The cost of each level. `place_of` maps a cost back to its index plus one.
    costs: Vec<Cost>,
    place_of: BTreeMap<Cost, u32>,
    /// The level and the marks of each state. If the goals are near, the table uses little memory, however many states there are.
    reached: PagedTable<Reached>,
    /// The cost of each goal reached.
    goals: Vec<Option<Cost>>,
    /// Depth bound: the length of the longest goal path, if known.
    max_steps: u32,
}

#[derive(Clone, Copy, Debug, Default)]
struct Reached {
    /// Index into `costs`, plus one; 0 if unreached.
    level: u32,
    marks: Marks,
}

/// A level with fewer states is handled by one thread.
const MIN_PARALLEL: usize = 1024;

impl<'a> Marked<'a> {
    fn towards(space: &'a Space, goals: &[Goal<'_>], threads: usize) -> Marked<'a> {
        let steps = goals
            .iter()
            .map(|goal| goal.cost.map_or(u32::MAX, |it| it.steps));
        let mut marked = Marked {
            max_steps: steps.max().unwrap_or(u32::MAX),
            space,
            per_thread: (0..threads.max(1))
                .map(|_| StoredSuccessors::new(space))
                .collect(),
            costs: Vec::new(),
            place_of: BTreeMap::new(),
            reached: PagedTable::new(space.end()),
            goals: vec![None; goals.len()],
        };
        let levels = marked.reach(goals);
        let mut marked_levels = BTreeSet::new();
        for (cost, level) in levels.iter().rev() {
            // A state can lead to a goal only if a costlier level has marked states.
            let later = marked_levels.range(*cost..).next().is_some();
            let any = later && marked.mark_predecessors(*cost, level);
            let is_goal = marked.goals.contains(&Some(*cost));
            if is_goal {
                marked.mark_goals(*cost, level, goals);
            }
            if any || is_goal {
                marked_levels.insert(*cost);
            }
        }
        marked
    }

    /// The forward pass. Returns the levels by cost.
    fn reach(&mut self, goals: &[Goal<'_>]) -> BTreeMap<Cost, Vec<u32>> {
        let mut levels = BTreeMap::new();
        let mut waiting = BTreeMap::new();
        let initial = self.space.job.initial.canonical.clone();
        let initial = self.space.find(&mut Scratch::default(), &initial);
        let initial = initial.into_iter().collect();
        self.arrive(Cost::default(), initial, &mut waiting);
        while let Some((cost, mut level)) = waiting.pop_first() {
            // Drop the states for which a cheaper path was found after they were queued.
            level.retain(|number| self.cost(*number) == Some(cost));
            level.shrink_to_fit();
            self.look_for_goals(cost, &level, goals);
            if self.is_last(cost, goals) {
                levels.insert(cost, level);
                break;
            }
            let steps = cost.steps + 1;
            for (faults, found) in (cost.faults..).zip(self.successors(cost, &level)) {
                self.arrive(Cost { faults, steps }, found, &mut waiting);
            }
            levels.insert(cost, level);
        }
        levels
    }

    fn cost(&self, number: u32) -> Option<Cost> {
        self.cost_of(self.reached.get(number))
    }

    #[inline]
    fn cost_of(&self, reached: Reached) -> Option<Cost> {
        let place = reached.level.checked_sub(1)?;
        self.costs.get(place as usize).copied()
    }

    /// Queues the states for which `cost` is an improvement.
    fn arrive(&mut self, cost: Cost, found: Vec<u32>, waiting: &mut BTreeMap<Cost, Vec<u32>>) {
        if cost.steps > self.max_steps || found.is_empty() {
            return;
        }
        let costs = &mut self.costs;
        let place = self.place_of.entry(cost).or_insert_with(|| {
            costs.push(cost);
            u32::try_from(costs.len()).unwrap_or(u32::MAX)
        });
        let level = *place;
        let queue = waiting.entry(cost).or_default();
        for number in found {
            if self.cost(number).is_none_or(|known| cost < known) {
                self.reached.at(number).level = level;
                queue.push(number);
            }
        }
    }

    /// The successors whose cost improves. They are grouped by the number of faults of the transition that reaches them.
    fn successors(&mut self, cost: Cost, level: &[u32]) -> Vec<Vec<u32>> {
        let mut per_thread = std::mem::take(&mut self.per_thread);
        let of_part = |stored: &mut StoredSuccessors<'_>, part: &[u32]| {
            let mut found: Vec<Vec<u32>> = Vec::new();
            stored.steps(part.iter().copied(), |_, kind, to| {
                let cost = after(cost, kind);
                if self.cost(to).is_none_or(|known| cost < known) {
                    let faults = usize::from(kind.faults);
                    if found.len() <= faults {
                        found.resize(faults + 1, Vec::new());
                    }
                    found[faults].push(to);
                }
            });
            vec![found]
        };
        let mut parts = in_parts(&mut per_thread, level, of_part).into_iter();
        self.per_thread = per_thread;
        let mut all = parts.next().unwrap_or_default();
        for part in parts {
            all.resize(all.len().max(part.len()), Vec::new());
            for (all, mut found) in all.iter_mut().zip(part) {
                all.append(&mut found);
            }
        }
        all
    }

    fn look_for_goals(&mut self, cost: Cost, level: &[u32], goals: &[Goal<'_>]) {
        for (found, goal) in self.goals.iter_mut().zip(goals) {
            if goal.cost == Some(cost) {
                *found = Some(cost);
            } else if goal.cost.is_none() && found.is_none() {
                let is_it = level.iter().any(|number| (goal.is)(*number));
                *found = is_it.then_some(cost);
            }
        }
    }

    /// Whether the forward pass can end with this level, because no goal lies further away.
    fn is_last(&self, cost: Cost, goals: &[Goal<'_>]) -> bool {
        let mut all = self.goals.iter().zip(goals);
        all.all(|(found, goal)| found.is_some() || goal.cost.is_some_and(|last| last <= cost))
    }

    fn mark_goals(&mut self, cost: Cost, level: &[u32], goals: &[Goal<'_>]) {
        for (bit, goal) in goals.iter().enumerate() {
            if self.goals[bit] != Some(cost) {
                continue;
            }
            for number in level {
                if (goal.is)(*number) {
                    self.mark(*number, 1 << bit);
                }
            }
        }
    }

    /// One level of the backward pass. Returns whether it marked a state.
    fn mark_predecessors(&mut self, cost: Cost, level: &[u32]) -> bool {
        let mut per_thread = std::mem::take(&mut self.per_thread);
        let of_part = |stored: &mut StoredSuccessors<'_>, part: &[u32]| {
            let mut found = Vec::new();
            stored.steps(part.iter().copied(), |from, kind, to| {
                let marks = self.marks_at(to, after(cost, kind));
                found.extend((marks != 0).then_some((from, marks)));
            });
            found
        };
        let found = in_parts(&mut per_thread, level, of_part);
        self.per_thread = per_thread;
        for (number, marks) in &found {
            self.mark(*number, *marks);
        }
        !found.is_empty()
    }

    /// The marks of a state, if it has this cost.
    #[inline]
    fn marks_at(&self, number: u32, cost: Cost) -> Marks {
        let reached = self.reached.get(number);
        match reached.marks {
            0 => 0,
            marks if self.cost_of(reached) == Some(cost) => marks,
            _ => 0,
        }
    }

    fn mark(&mut self, number: u32, marks: Marks) {
        self.reached.at(number).marks |= marks;
    }

    /// Follows the marks from the initial state to a goal.
    fn follow(&mut self, goal: usize) -> Option<Path> {
        let to = self.goals[goal]?;
        let job = &self.space.job;
        let (mut steps, mut reducer) = (Expander::new(job), Expander::new(job));
        let mut scratch = Scratch::default();
        let mut path = Path {
            choices: Vec::new(),
            cost: Cost::default(),
            end: job.initial.concrete.clone(),
        };
        while path.cost != to {
            cancel::checkpoint();
            let step = steps
                .concrete(&path.end)
                .ok()?
                .steps()
                .enumerate()
                .find_map(|(choice, (kind, next))| {
                    let after = after(path.cost, kind);
                    let mut representative = next.to_vec();
                    reducer.canonicalise(&mut representative);
                    let number = self.space.find(&mut scratch, &representative)?;
                    let leads_on = self.marks_at(number, after) >> goal & 1 == 1;
                    leads_on.then(|| (choice, after, next.to_vec()))
                });
            let (choice, after, next) = step?;
            path.choices.push(choice);
            path.end = next;
            path.cost = after;
        }
        Some(path)
    }
}

/// Maps chunks of a level in parallel, preserving order.
fn in_parts<'a, T: Send>(
    per_thread: &mut [StoredSuccessors<'a>],
    level: &[u32],
    of_part: impl Fn(&mut StoredSuccessors<'a>, &[u32]) -> Vec<T> + Sync,
) -> Vec<T> {
    if level.len() < MIN_PARALLEL || per_thread.len() < 2 {
        return of_part(&mut per_thread[0], level);
    }
    let parts = level.chunks(level.len().div_ceil(per_thread.len()));
    let parts = per_thread.iter_mut().zip(parts);
    let found = threads::each(parts, |(stored, part)| of_part(stored, part));
    found.into_iter().flatten().collect()
}
