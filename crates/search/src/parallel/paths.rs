//! Cheapest paths, without a path, a predecessor or a cost in any state.
//!
//! The space is walked once more, in the order of cost, up to the level of the last goal, and no further
//! than the longest path has steps; this time it is noted which states are in which level. From the goals one walks backwards through the levels: a
//! state lies on a cheapest path if it has a transition to a marked state whose cost is exactly that of
//! the transition more. A few bits a state say to which goals it leads. Then one walks forwards from the
//! initial state, and takes the first choice that leads to a mark; that is the cheapest path whose
//! choices come first. The walk is over real states, of which the marks are looked up for their
//! representative: with or without reductions it is the same path.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;

use super::Reductions;
use super::dataflow::{Summary, Trouble};
use super::expand::{Expander, after};
use super::paged_table::Sheets;
use super::space::Space;
use super::stored_successors::Guide;
use crate::result::{Choices, Property};
use crate::sequential::{Cost, guarded};
use crate::{Cause, Failure, cancel, threads};

/// Which goals a state leads to, one bit each.
type Marks = u32;

/// Whether the state with this number is one of those that a path shall lead to.
pub(super) type Test<'a> = dyn Fn(u32) -> bool + Sync + 'a;

/// States that a path shall lead to, all of one cost.
pub(super) struct Goal<'a> {
    /// Their cost; if it is not known, it is that of the cheapest of them.
    pub(super) cost: Option<Cost>,
    /// Which of the states of this cost they are.
    pub(super) is: Box<Test<'a>>,
}

/// A path, and the real state that it leads to.
pub(super) struct Path {
    /// What is chosen in each state.
    pub(super) choices: Vec<usize>,
    /// What they cost.
    pub(super) cost: Cost,
    /// Where it ends, packed.
    pub(super) end: Vec<u64>,
}

/// The cheapest path to the first violation of each of these properties.
pub(super) fn to_violations(
    space: &Space,
    first: &BTreeMap<usize, Cost>,
    threads: usize,
) -> BTreeMap<Property, Choices> {
    let guide = Mutex::new(Guide::new(space));
    let violated = |number| {
        let traits = guide.lock().ok().and_then(|mut guide| guide.traits(number));
        traits.unwrap_or_default().violated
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
        let choices = Choices {
            choices: path?.choices,
            loop_from: None,
        };
        Some((space.job.violable[*bit], choices))
    });
    found.collect()
}

/// The failure to which the cheapest path leads on which something is wrong, if there is one.
pub(super) fn to_trouble(space: &Space, summaries: &[Summary], threads: usize) -> Option<Failure> {
    let troubles = || summaries.iter().flat_map(|summary| &summary.troubles);
    let first = troubles().min_by_key(|trouble| trouble.cost)?;
    let mut walker = space.walker();
    let states: BTreeSet<u32> = troubles()
        .filter(|trouble| trouble.cost == first.cost)
        .filter_map(|trouble| space.find(&mut walker, &trouble.state))
        .collect();
    let goal = Goal {
        cost: Some(first.cost),
        is: Box::new(move |number| states.contains(&number)),
    };
    let path = to_goals(space, &[goal], threads).pop().flatten();
    Some(failure(space, first, path))
}

fn failure(space: &Space, trouble: &Trouble, path: Option<Path>) -> Failure {
    let cause = if trouble.is_of_model {
        Cause::Model
    } else {
        Cause::World
    };
    let message = match &path {
        Some(path) => what_is_wrong(space, &path.end).unwrap_or_else(|| trouble.message.clone()),
        None => trouble.message.clone(),
    };
    Failure {
        choices: path.map(|path| path.choices).unwrap_or_default(),
        ..Failure::new(cause, message)
    }
}

/// What is to be said of the real state that the path leads to.
fn what_is_wrong(space: &Space, state: &[u64]) -> Option<String> {
    let mut steps = Expander::new(&space.job, Reductions::NONE);
    match guarded(|| steps.open(state), Vec::new) {
        Ok(opened) => opened.err().map(|misfit| misfit.to_string()),
        Err(panicked) => Some(panicked.message),
    }
}

/// For each goal the cheapest path to it whose choices come first.
pub(super) fn to_goals(space: &Space, goals: &[Goal<'_>], threads: usize) -> Vec<Option<Path>> {
    let most = Marks::BITS as usize;
    let chunks = goals.chunks(most).flat_map(|goals| {
        let mut marked = Marked::towards(space, goals, threads);
        (0..goals.len())
            .map(|goal| marked.walk(goal))
            .collect::<Vec<_>>()
    });
    chunks.collect()
}

/// The levels up to the last goal, and the states that lie on cheapest paths to goals.
struct Marked<'a> {
    space: &'a Space,
    guides: Vec<Guide<'a>>,
    /// The costs of which there are states, and the place of each.
    costs: Vec<Cost>,
    place_of: BTreeMap<Cost, u32>,
    /// What is known of the states. Few are reached if the goals are near, however large the space.
    reached: Sheets<Reached>,
    /// The cost of each goal that is reached.
    goals: Vec<Option<Cost>>,
    /// The steps of the longest path to a goal, if that is known: no state behind more is on one.
    most_steps: u32,
}

/// What is known of a state.
#[derive(Clone, Copy, Debug, Default)]
struct Reached {
    /// The place of its cost, and one more; 0 if it was not reached.
    level: u32,
    /// Which goals it leads to.
    marks: Marks,
}

/// Levels of fewer states are left to one thread.
const FEW: usize = 1024;

impl<'a> Marked<'a> {
    fn towards(space: &'a Space, goals: &[Goal<'_>], threads: usize) -> Marked<'a> {
        let steps = goals
            .iter()
            .map(|goal| goal.cost.map_or(u32::MAX, |it| it.steps));
        let mut marked = Marked {
            most_steps: steps.max().unwrap_or(u32::MAX),
            space,
            guides: (0..threads.max(1)).map(|_| Guide::new(space)).collect(),
            costs: Vec::new(),
            place_of: BTreeMap::new(),
            reached: Sheets::new(space.end()),
            goals: vec![None; goals.len()],
        };
        let levels = marked.reach(goals);
        let mut marked_levels = BTreeSet::new();
        for (cost, level) in levels.iter().rev() {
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

    /// Walks the space up to the last goal. The answer are the levels, by their cost.
    fn reach(&mut self, goals: &[Goal<'_>]) -> BTreeMap<Cost, Vec<u32>> {
        let mut levels = BTreeMap::new();
        let mut waiting = BTreeMap::new();
        let initial = self.space.job.initial.clone();
        let initial = self.space.find(&mut self.space.walker(), &initial);
        let initial = initial.into_iter().collect();
        self.arrive(Cost::default(), initial, &mut waiting);
        while let Some((cost, mut level)) = waiting.pop_first() {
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

    /// Notes that some states are reached at a cost, those that are not known to be cheaper.
    fn arrive(&mut self, cost: Cost, found: Vec<u32>, waiting: &mut BTreeMap<Cost, Vec<u32>>) {
        if cost.steps > self.most_steps || found.is_empty() {
            return;
        }
        let costs = &mut self.costs;
        let place = self.place_of.entry(cost).or_insert_with(|| {
            costs.push(cost);
            u32::try_from(costs.len()).unwrap_or(u32::MAX)
        });
        let level = *place;
        let line = waiting.entry(cost).or_default();
        for number in found {
            if self.cost(number).is_none_or(|known| cost < known) {
                self.reached.at(number).level = level;
                line.push(number);
            }
        }
    }

    /// Where a level leads, by the faults of the transitions, apart from what is known to be as cheap.
    fn successors(&mut self, cost: Cost, level: &[u32]) -> Vec<Vec<u32>> {
        let mut guides = std::mem::take(&mut self.guides);
        let of_part = |guide: &mut Guide<'_>, part: &[u32]| {
            let mut found: Vec<Vec<u32>> = Vec::new();
            for number in part {
                guide.steps(*number, |kind, to| {
                    let cost = after(cost, kind);
                    if self.cost(to).is_none_or(|known| cost < known) {
                        let faults = usize::from(kind.faults);
                        if found.len() <= faults {
                            found.resize(faults + 1, Vec::new());
                        }
                        found[faults].push(to);
                    }
                });
            }
            vec![found]
        };
        let mut parts = in_parts(&mut guides, level, of_part).into_iter();
        self.guides = guides;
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

    /// Whether all goals are reached at this cost.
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

    /// Marks the states of a level that lead to marked states at the right cost.
    fn mark_predecessors(&mut self, cost: Cost, level: &[u32]) -> bool {
        let mut guides = std::mem::take(&mut self.guides);
        let of_part = |guide: &mut Guide<'_>, part: &[u32]| {
            let mut marks = vec![0; part.len()];
            for (number, all) in part.iter().zip(&mut marks) {
                guide.steps(*number, |kind, number| {
                    *all |= self.marks_at(number, after(cost, kind));
                });
            }
            marks
        };
        let marks = in_parts(&mut guides, level, of_part);
        self.guides = guides;
        let mut any = false;
        for (number, new) in level.iter().zip(marks) {
            self.mark(*number, new);
            any |= new != 0;
        }
        any
    }

    /// The marks of a state if it has this cost.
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
        if marks != 0 {
            self.reached.at(number).marks |= marks;
        }
    }

    /// The path from the initial state that takes the first choice that leads on to a goal.
    fn walk(&mut self, goal: usize) -> Option<Path> {
        let to = self.goals[goal]?;
        let job = &self.space.job;
        let mut steps = Expander::new(job, Reductions::NONE);
        let mut names = job.expander();
        let mut walker = self.space.walker();
        let mut path = Path {
            choices: Vec::new(),
            cost: Cost::default(),
            end: job.real_initial.clone(),
        };
        while path.cost != to {
            cancel::checkpoint();
            steps.open(&path.end).ok()?;
            let step = steps
                .steps()
                .enumerate()
                .find_map(|(choice, (kind, next))| {
                    let after = after(path.cost, kind);
                    let mut representative = next.to_vec();
                    names.represent(&mut representative).ok()?;
                    let number = self.space.find(&mut walker, &representative)?;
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

/// Shares a level out to all guides. The answer is what each brings, in the order of the level.
fn in_parts<'a, T: Send>(
    guides: &mut [Guide<'a>],
    level: &[u32],
    of_part: impl Fn(&mut Guide<'a>, &[u32]) -> Vec<T> + Sync,
) -> Vec<T> {
    if level.len() < FEW || guides.len() < 2 {
        return of_part(&mut guides[0], level);
    }
    let parts = level.chunks(level.len().div_ceil(guides.len()));
    let parts = guides.iter_mut().zip(parts);
    let found = threads::each(parts, |(guide, part)| of_part(guide, part));
    found.into_iter().flatten().collect()
}
