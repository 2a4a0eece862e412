//! The plain search as an engine: it decides verdicts, on the interpreter or on any other space.

use std::collections::BTreeMap;
use std::time::Instant;

use fencepost_semantics::coverage::Coverage;
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::next_state::AcceptanceCondition;
use fencepost_semantics::property::{Property, PropertySet};
use fencepost_semantics::space::{InterpretedSpace, StateSpace};

use super::cancel::{self, Deadline};
use super::lasso::{self, Edge};
use super::memory::{self, MemoryGuard};
use super::sequential::{self, Explored, Panicked};
use super::{Cause, Counterexample, Engine, Failure, Limit, Limits, Outcome, Task};

/// The plain search over the interpreter.
#[derive(Clone, Copy, Debug, Default)]
pub struct Reference;

impl Engine for Reference {
    fn explore(&self, task: &Task, limits: &Limits) -> Result<Outcome, Failure> {
        let space = InterpretedSpace::new(Product::new(&task.program, task.asked));
        let mut outcome = walk(&space, task.asked, limits)?;
        outcome.lagged = space.lagged();
        outcome.bounds = space.checked.cutoffs.reasons();
        if outcome.cut_off.is_none() {
            outcome.coverage = Some(Coverage::of(&task.program, space.taken()));
        }
        Ok(outcome)
    }
}

/// Walks a whole space, and answers what is asked.
///
/// # Errors
/// If the model makes a mistake, or the checker panics.
pub fn walk<S: StateSpace>(
    space: &S,
    asked: PropertySet,
    limits: &Limits,
) -> Result<Outcome, Failure> {
    let begin = Instant::now();
    let lookout = MemoryGuard::default();
    let stop = |extent| {
        let limit = limits.exceeded(begin, extent);
        limit.or_else(|| lookout.limit(|| 0))
    };
    let deadline = Deadline::new(limits, begin);
    let _scope = deadline.enter();
    let found = sequential::explore(space, stop).map_err(|panicked| failure(&panicked))?;
    let rebuilt = deadline
        .with_grace()
        .run(|| first_violations(space, &found, asked));
    let (mut violations, mut cut_off) = match rebuilt {
        Ok(violations) => (violations, found.cut_off),
        Err(limit) => (BTreeMap::new(), Some(limit)),
    };
    if cut_off.is_none() {
        match cancel::catch(|| endless(space, &found, begin, limits)).and_then(|it| it) {
            Ok(more) => violations.extend(more),
            Err(limit) => cut_off = Some(limit),
        }
    }
    Ok(Outcome {
        asked,
        states: found.len(),
        transitions: found.transitions,
        depth: (0..found.len())
            .map(|state| found.cost(state).steps as usize)
            .max()
            .unwrap_or(0),
        cut_off,
        violations,
        cheapest: true,
        reduced: false,
        bounds: Vec::new(),
        coverage: None,
        lagged: None,
        time: begin.elapsed(),
    })
}

/// The cheapest path to a violation of each property that has one.
fn first_violations<S: StateSpace>(
    space: &S,
    found: &Explored<S::State>,
    asked: PropertySet,
) -> BTreeMap<Property, Counterexample> {
    let cheapest = |property| {
        let violating = |number: &usize| space.violated(found.state(*number)).contains(property);
        let number = found.best((0..found.len()).filter(violating))?;
        let choices = found.choices(number);
        Some((
            property,
            Counterexample {
                choices,
                loop_from: None,
            },
        ))
    };
    asked.iter().filter_map(cheapest).collect()
}

/// What takes less memory is not worth a look.
const LITTLE: usize = 1 << 20;

/// The infinite executions that are looked for, and exist: of each property the first.
fn endless<S: StateSpace>(
    space: &S,
    found: &Explored<S::State>,
    begin: Instant,
    limits: &Limits,
) -> Result<BTreeMap<Property, Counterexample>, Limit> {
    let loops = space.loops();
    let mut best = BTreeMap::new();
    if loops.is_empty() {
        return Ok(BTreeMap::new());
    }
    // The transitions, those of them that one loop may have, and the graph that they make.
    let needed = found.transitions * 3 * size_of::<Edge>() + found.len() * size_of::<[u64; 4]>();
    if needed > LITTLE && !memory::has_room_for(needed) {
        return Err(Limit::NoMemory);
    }
    let facts: Vec<u64> = (0..found.len())
        .map(|state| space.facts(found.state(state)))
        .collect();
    let edges = edges(space, found, begin, limits)?;
    for wanted in &loops {
        limits.is_over(begin).map_or(Ok(()), Err)?;
        let lasso = lasso::find(&facts, &of(wanted, &edges, &facts), wanted, |states| {
            found.best(states)
        });
        let Some(lasso) = lasso else {
            continue;
        };
        let way_in = found.choices(lasso.entry);
        let loop_from = Some(way_in.len());
        let choices = way_in.into_iter().chain(lasso.choices).collect();
        let new = Counterexample { choices, loop_from };
        let faults = found.cost(lasso.entry).faults;
        let key = |faults: u32, it: &Counterexample| {
            (faults, it.choices.len(), it.choices.clone(), it.loop_from)
        };
        let is_better = |old: &(u32, Counterexample)| key(faults, &new) < key(old.0, &old.1);
        if best.get(&wanted.property).is_none_or(is_better) {
            best.insert(wanted.property, (faults, new));
        }
    }
    let violations = best.into_iter();
    Ok(violations
        .map(|(property, (_, it))| (property, it))
        .collect())
}

/// Every transition without a fault.
fn edges<S: StateSpace>(
    space: &S,
    found: &Explored<S::State>,
    begin: Instant,
    limits: &Limits,
) -> Result<Vec<Edge>, Limit> {
    let mut edges = Vec::with_capacity(found.transitions);
    for from in 0..found.len() {
        if from.is_multiple_of(1 << 10) {
            limits.is_over(begin).map_or(Ok(()), Err)?;
        }
        let transitions = space.transitions(found.state(from)).into_iter().enumerate();
        for (choice, transition) in transitions {
            let Ok((kind, next)) = transition else {
                continue;
            };
            if kind.faults == 0
                && let Some(to) = found.number(&next)
            {
                edges.push(Edge {
                    from,
                    to,
                    choice,
                    marks: kind.marks,
                });
            }
        }
    }
    Ok(edges)
}

/// The transitions that this loop may have.
fn of(wanted: &AcceptanceCondition, edges: &[Edge], facts: &[u64]) -> Vec<Edge> {
    let may_be_in = |state: usize| {
        facts[state] & wanted.with == wanted.with && facts[state] & wanted.without == 0
    };
    let may_be =
        |edge: &&Edge| edge.marks & wanted.never == 0 && may_be_in(edge.from) && may_be_in(edge.to);
    edges.iter().filter(may_be).copied().collect()
}

/// What the search stumbled over.
pub(super) fn failure(panicked: &Panicked) -> Failure {
    let cause = if panicked.is_mistake {
        Cause::Model
    } else {
        Cause::World
    };
    Failure {
        choices: panicked.choices.clone(),
        ..Failure::new(cause, panicked.message.clone())
    }
}
