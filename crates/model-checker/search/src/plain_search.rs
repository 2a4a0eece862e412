//! Sequential uniform-cost search (Dijkstra's algorithm) over uncompressed states.
//!
//! A path is a list of *choices*, each the index of a transition among the transitions of its state. Paths are ordered by their
//! number of faults, then by length, and then lexicographically. That order is independent of the traversal, so other engines can
//! find the same counterexample. The tests compare those engines with this search, which is deliberately unoptimised.

use std::collections::{BTreeMap, VecDeque};
use std::hash::Hash;
use std::panic::{AssertUnwindSafe, catch_unwind};

use fencepost_semantics::property::CheckSet;
use fencepost_semantics::space::{StateSpace, Transition};
use indexmap::IndexSet;
use serde::{Deserialize, Serialize};

use super::{Limit, Progress, cancel};

/// The cost of a path, ordered by faults and then steps.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize,
)]
pub struct Cost {
    /// How many of the transitions are faults.
    pub faults: u32,
    /// How many transitions there are.
    pub steps: u32,
}

impl Cost {
    /// The cost after a transition with the given number of faults.
    #[must_use]
    pub fn after_so_many(self, faults: u32) -> Cost {
        Cost {
            faults: self.faults + faults,
            steps: self.steps + 1,
        }
    }

    /// The cost after one more transition.
    #[must_use]
    pub fn after(self, is_fault: bool) -> Cost {
        Cost {
            faults: self.faults + u32::from(is_fault),
            steps: self.steps + 1,
        }
    }
}

/// The last edge of a state's cheapest path.
#[derive(Clone, Copy, Debug)]
struct Arrival {
    cost: Cost,
    /// Parent state and transition index; `None` for the initial state.
    from: Option<(usize, usize)>,
}

/// The visited states and their cheapest paths.
#[derive(Debug)]
pub struct Explored<S> {
    states: IndexSet<S>,
    arrivals: Vec<Arrival>,
    /// How many transitions were taken.
    pub transitions: usize,
    /// The limit that stopped the search, if any.
    pub cut_off: Option<Limit>,
    /// The cost of the last states that were expanded, if the search then had its answer.
    pub(crate) answered_at: Option<Cost>,
}

/// A run-time error of the model or a panic of the checker.
#[derive(Debug)]
pub struct Panicked {
    /// The error message.
    pub message: String,
    /// The path to the error, including a model's failing transition.
    pub choices: Vec<usize>,
    /// Whether it is a model error rather than a panic.
    pub is_mistake: bool,
}

impl Panicked {
    fn error(message: String, mut choices: Vec<usize>, last: Option<usize>) -> Panicked {
        choices.extend(last);
        Panicked {
            message,
            choices,
            is_mistake: true,
        }
    }
}

impl<S: Eq + Hash> Explored<S> {
    fn new() -> Explored<S> {
        Explored {
            states: IndexSet::new(),
            arrivals: Vec::new(),
            transitions: 0,
            cut_off: None,
            answered_at: None,
        }
    }

    /// The state with this number.
    #[must_use]
    pub fn state(&self, number: usize) -> &S {
        &self.states[number]
    }

    /// How many distinct states were found.
    #[must_use]
    pub fn len(&self) -> usize {
        self.states.len()
    }

    /// Whether no state was found: the model has no initial state.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.states.is_empty()
    }

    /// The number of a state that was found.
    #[must_use]
    pub fn number(&self, state: &S) -> Option<usize> {
        self.states.get_index_of(state)
    }

    /// The cost of the cheapest path to a state.
    #[must_use]
    pub fn cost(&self, number: usize) -> Cost {
        self.arrivals[number].cost
    }

    /// The cheapest path to a state, as the index of the action taken in each state on the way.
    #[must_use]
    pub fn choices(&self, mut number: usize) -> Vec<usize> {
        let mut choices = Vec::new();
        while let Some((before, choice)) = self.arrivals[number].from {
            choices.push(choice);
            number = before;
        }
        choices.reverse();
        choices
    }

    /// The state with the cheapest path; ties are broken lexicographically.
    #[must_use]
    pub fn best(&self, numbers: impl IntoIterator<Item = usize>) -> Option<usize> {
        numbers.into_iter().min_by(|one, other| {
            cancel::checkpoint();
            let by_cost = self.cost(*one).cmp(&self.cost(*other));
            by_cost.then_with(|| self.choices(*one).cmp(&self.choices(*other)))
        })
    }

    /// Makes room for more states. Returns `None` if there is not enough memory.
    fn reserve(&mut self, states: usize) -> Option<()> {
        self.states.try_reserve(states).ok()?;
        self.arrivals.try_reserve(states).ok()
    }

    /// Records that a state is reached at this cost from a parent and a choice, unless a better path is known. Returns the state's
    /// number if the state is new or its cost has improved.
    fn relax(&mut self, state: S, cost: Cost, from: Option<(usize, usize)>) -> Option<usize> {
        cancel::checkpoint();
        let (number, is_new) = self.states.insert_full(state);
        let arrival = Arrival { cost, from };
        if is_new {
            self.arrivals.push(arrival);
            return Some(number);
        }
        let known = self.arrivals[number];
        if cost < known.cost {
            self.arrivals[number] = arrival;
            return Some(number);
        }
        if cost == known.cost && self.comes_first(from, known.from) {
            self.arrivals[number].from = from;
        }
        None
    }

    /// Whether the first of two paths of equal cost comes first lexicographically. Each path is given by its last parent and choice.
    fn comes_first(&self, one: Option<(usize, usize)>, other: Option<(usize, usize)>) -> bool {
        match (one, other) {
            (Some((one, choice)), Some((other, other_choice))) if one == other => {
                choice < other_choice
            }
            (Some((one, _)), Some((other, _))) => self.choices(one) < self.choices(other),
            _ => false,
        }
    }
}

/// Explores all reachable states, cheapest first. `stop` is polled after each state.
///
/// # Errors
///
/// The first model error or panic in search order.
pub fn explore<S: StateSpace>(
    space: &S,
    stop: impl Fn(Progress) -> Option<Limit>,
) -> Result<Explored<S::State>, Panicked> {
    explore_until(space, stop, |_| false)
}

/// Like [`explore`], but ends after the states of one cost if `is_answered` accepts the properties violated so far.
pub(crate) fn explore_until<S: StateSpace>(
    space: &S,
    stop: impl Fn(Progress) -> Option<Limit>,
    is_answered: impl Fn(CheckSet) -> bool,
) -> Result<Explored<S::State>, Panicked> {
    let mut found = Explored::new();
    match cancel::catch(|| explore_into(&mut found, space, stop, is_answered)) {
        Ok(result) => result?,
        Err(limit) => found.cut_off = Some(limit),
    }
    Ok(found)
}

fn explore_into<S: StateSpace>(
    found: &mut Explored<S::State>,
    space: &S,
    stop: impl Fn(Progress) -> Option<Limit>,
    is_answered: impl Fn(CheckSet) -> bool,
) -> Result<(), Panicked> {
    let mut violated = CheckSet::EMPTY;
    let mut waiting: BTreeMap<Cost, VecDeque<usize>> = BTreeMap::new();
    let mut explored: usize = 0;
    let initial = guarded(|| space.initial(), Vec::new)?;
    let reached = found.relax(initial, Cost::default(), None);
    waiting.entry(Cost::default()).or_default().extend(reached);
    while let Some((cost, numbers)) = waiting.pop_first() {
        // Of the errors at one cost, the one whose choices come first is reported.
        let mut errors = Vec::new();
        for number in numbers {
            if found.cost(number) != cost {
                continue; // A cheaper path was found meanwhile, and the state explored from there.
            }
            explored += 1;
            let before = found.states[number].clone();
            violated = violated.union(space.violated(&before));
            let successors = guarded(|| space.transitions(&before), || found.choices(number))?;
            let error = guarded(
                || model_error(space, &before, &successors),
                || found.choices(number),
            )?;
            if let Some((message, last)) = error {
                errors.push(Panicked::error(message, found.choices(number), last));
                continue;
            }
            if found.reserve(successors.len()).is_none() {
                found.cut_off = Some(Limit::NoMemory);
                break;
            }
            for (choice, (kind, state)) in successors.into_iter().flatten().enumerate() {
                found.transitions += 1;
                let cost = cost.after_so_many(kind.faults.into());
                if let Some(number) = found.relax(state, cost, Some((number, choice))) {
                    waiting.entry(cost).or_default().push_back(number);
                }
            }
            found.cut_off = stop(Progress {
                states: found.states.len(),
                depth: cost.steps as usize,
                waiting: found.states.len().saturating_sub(explored),
            });
            if found.cut_off.is_some() {
                break;
            }
        }
        if let Some(first) = errors.into_iter().min_by(|a, b| a.choices.cmp(&b.choices)) {
            return Err(first);
        }
        if found.cut_off.is_some() {
            break;
        }
        if is_answered(violated) {
            found.answered_at = Some(cost);
            break;
        }
    }
    Ok(())
}

/// The model error in a state, with the choice of the failing transition. A state in which time can never advance is an error too,
/// but does not have a failing transition.
fn model_error<S: StateSpace>(
    space: &S,
    state: &S::State,
    transitions: &[Transition<S::State>],
) -> Option<(String, Option<usize>)> {
    let mut all = transitions.iter().enumerate();
    let failed = all.find_map(|(choice, it)| Some((it.as_ref().err()?.clone(), Some(choice))));
    failed.or_else(|| Some((space.stops_time(state, transitions)?, None)))
}

/// The lexicographically first cheapest path between two states. `successors` returns `(choice,
/// is_fault, target)` triples.
pub fn cheapest_path<S: Eq + Hash + Clone>(
    from: S,
    to: &S,
    mut successors: impl FnMut(&S) -> Vec<(usize, bool, S)>,
) -> Option<Vec<usize>> {
    let mut space = Explored::new();
    let mut waiting: BTreeMap<Cost, VecDeque<usize>> = BTreeMap::new();
    let start = space.relax(from, Cost::default(), None);
    waiting.entry(Cost::default()).or_default().extend(start);
    while let Some((cost, numbers)) = waiting.pop_first() {
        for number in numbers {
            if space.cost(number) != cost {
                continue;
            }
            // All cheaper states are expanded, so this path is final.
            if space.state(number) == to {
                return Some(space.choices(number));
            }
            for (choice, is_fault, state) in successors(&space.states[number]) {
                let cost = cost.after(is_fault);
                if let Some(number) = space.relax(state, cost, Some((number, choice))) {
                    waiting.entry(cost).or_default().push_back(number);
                }
            }
        }
    }
    None
}

/// Calls `run`, and turns a panic into an error. `path` gives the choices that led to the panic.
pub(super) fn guarded<T>(
    run: impl FnOnce() -> T,
    path: impl FnOnce() -> Vec<usize>,
) -> Result<T, Panicked> {
    catch_unwind(AssertUnwindSafe(run)).map_err(|payload| {
        let payload = cancel::pass_through(payload);
        let message = payload
            .downcast_ref::<String>()
            .cloned()
            .or_else(|| payload.downcast_ref::<&str>().map(ToString::to_string))
            .unwrap_or_else(|| "panic without a message".to_string());
        Panicked {
            message,
            choices: path(),
            is_mistake: false,
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use fencepost_language::program::ClassId;
    use fencepost_semantics::next_state::{AcceptanceCondition, TransitionLabel};

    /// Counts to `end` by ones, or by twos at a cost of `fault` faults.
    struct Count {
        end: u32,
        fault: u8,
        error_at: Option<u32>,
    }

    impl StateSpace for Count {
        type State = u32;

        fn initial(&self) -> u32 {
            0
        }

        fn transitions(&self, state: &u32) -> Vec<Transition<u32>> {
            let ways = [(2, self.fault), (1, 0)].map(|(by, faults)| (state + by, faults));
            let ways = ways.into_iter().filter(|(next, _)| *next <= self.end);
            ways.map(|(next, faults)| {
                if Some(next) == self.error_at {
                    return Err(format!("no further than {state}"));
                }
                Ok((TransitionLabel { faults, marks: 0 }, next))
            })
            .collect()
        }

        fn violated(&self, _: &u32) -> CheckSet {
            CheckSet::EMPTY
        }

        fn facts(&self, _: &u32) -> u64 {
            0
        }

        fn acceptance(&self) -> Vec<AcceptanceCondition> {
            Vec::new()
        }

        fn lagged(&self) -> Option<ClassId> {
            None
        }
    }

    fn no_limit(_: Progress) -> Option<Limit> {
        None
    }

    fn max(states: usize) -> impl Fn(Progress) -> Option<Limit> {
        move |progress| (progress.states > states).then_some(Limit::States(states))
    }

    fn count(end: u32, fault: u8) -> Count {
        Count {
            end,
            fault,
            error_at: None,
        }
    }

    #[test]
    fn fewer_faults_are_cheaper_than_fewer_steps() {
        let space = explore(&count(4, 1), no_limit).unwrap();
        assert_eq!((space.len(), space.transitions), (5, 7));
        let four = space.number(&4).unwrap();
        assert_eq!(
            space.choices(four),
            [1, 1, 1, 0],
            "four steps without a fault"
        );
        assert_eq!(
            space.cost(four),
            Cost {
                faults: 0,
                steps: 4
            }
        );
    }

    #[test]
    fn without_faults_the_fewest_steps_win_and_then_the_choices_that_come_first() {
        let space = explore(&count(3, 0), no_limit).unwrap();
        let three = space.number(&3).unwrap();
        assert_eq!(
            space.choices(three),
            [0, 0],
            "by two, then by one, the only way left"
        );
    }

    #[test]
    fn a_reached_limit_is_reported() {
        assert!(explore(&count(9, 0), max(5)).unwrap().cut_off.is_some());
        let all = explore(&count(9, 0), max(10)).unwrap();
        assert!(all.cut_off.is_none(), "there are just ten");
    }

    #[test]
    fn a_model_error_carries_its_path() {
        let model = Count {
            error_at: Some(3),
            ..count(9, 0)
        };
        let found = explore(&model, no_limit).unwrap_err();
        assert_eq!(found.choices, [0, 1], "by two, then by one");
        assert!(found.is_mistake);
        assert_eq!(found.message, "no further than 2");
    }
}
