//! The plain engine: the sequential search of [`plain_search`] and the cycle detection of [`lasso`], without reductions. The other
//! engines are tested against it.
//!
//! The *cost* of a path counts its faults first, and then its steps. The counterexample to a safety property is a path. The
//! counterexample to a liveness property is a *lasso*: a path, called the *stem*, followed by a cycle without faults. An *acceptance
//! condition* describes the violating cycles, in terms of the *facts* of their states and the *marks* of their transitions, which are
//! both bit sets.
//!
//! Counters are stored as *ranks*, which keep only their order. That is inexact if a counter has *lagged*, which means that it was
//! incremented although it was not the highest.

use std::collections::BTreeMap;

use fencepost_document::collections::IntoTree;
use fencepost_semantics::choice::path_of;
use fencepost_semantics::coverage::Coverage;
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::next_state::AcceptanceCondition;
use fencepost_semantics::property::{CheckId, CheckSet};
use fencepost_semantics::space::{InterpretedSpace, StateSpace};
use web_time::Instant;

use super::cancel::{self, Deadline};
use super::lasso::{self, Edge};
use super::memory::MemoryGuard;
use super::plain_search::{self, Explored, Panicked};
use crate::counterexample::Counterexample;
use crate::engine::{Abort, Engine, Pass, Restart, Until};
use crate::failure::{Cause, Failure};
use crate::findings::{Findings, Statistics, Stop};
use crate::limits::{Limit, Limits};

/// Sequential search over the interpreter's states.
#[derive(Clone, Copy, Debug, Default)]
pub struct Plain;

impl Engine for Plain {
    fn search(&self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        let space = InterpretedSpace::new(Product::new(&pass.program, pass.asked));
        let findings = search_space(&space, pass.asked, pass.until, limits);
        if let Some(class) = space.lagged() {
            return Err(Restart::InexactRanks(class).into());
        }
        let mut findings = findings?;
        findings.cutoffs.extend(space.checked.cutoffs.met());
        if findings.stop == Stop::Complete {
            findings.coverage = Some(Coverage::of(&pass.program, space.taken()));
            let subjects = space.checked.monitors().subjects();
            findings.without_subject = subjects.absent(&[]);
        }
        if !pass.builds_lassos {
            findings.violations.retain(|it, _| !it.is_liveness());
        }
        Ok(findings)
    }
}

/// Explores any state space and checks the given properties.
///
/// # Errors
///
/// A run-time error of the model or a panic of the checker.
pub fn search_space<S: StateSpace>(
    space: &S,
    asked: CheckSet,
    until: Until,
    limits: &Limits,
) -> Result<Findings, Failure> {
    let begin = Instant::now();
    let memory_guard = MemoryGuard::default();
    let stop = |progress| {
        let limit = limits.exceeded(begin, progress);
        limit.or_else(|| memory_guard.limit(|| 0))
    };
    // After an inexact rank the search is repeated anyway.
    let is_answered = |violated| {
        until.is_met(asked, violated) || until != Until::Complete && space.lagged().is_some()
    };
    let deadline = Deadline::new(limits, begin);
    let _scope = deadline.enter();
    let found = plain_search::explore_until(space, stop, is_answered).map_err(|it| failure(&it))?;
    let mut findings = Findings {
        asked,
        ..Findings::default()
    };
    let rebuild = || first_violations(space, &found, asked);
    let limit = match deadline.for_counterexamples().run(rebuild) {
        Ok(violations) => {
            findings.violations = violations;
            found.cut_off
        }
        Err(limit) => Some(limit),
    };
    if let Some(limit) = limit {
        findings.stop = Stop::Limit(limit);
    } else if found.answered_at.is_none() {
        match cancel::catch(|| liveness(space, &found, begin, limits)).and_then(|it| it) {
            Ok(lassos) => {
                findings.violations.extend(lassos);
                findings.complete(CheckSet::EMPTY);
            }
            Err(limit) => findings.stop = Stop::Limit(limit),
        }
    }
    let costs = (0..found.len()).map(|state| found.cost(state));
    let costs = costs.filter(|cost| found.answered_at.is_none_or(|last| *cost <= last));
    findings.statistics = Statistics {
        states: costs.clone().count(),
        transitions: found.transitions,
        depth: costs.map(|cost| cost.steps as usize).max().unwrap_or(0),
        is_reduced: false,
        time: begin.elapsed(),
    };
    Ok(findings)
}

/// The cheapest counterexample of each violated safety property.
fn first_violations<S: StateSpace>(
    space: &S,
    found: &Explored<S::State>,
    asked: CheckSet,
) -> BTreeMap<CheckId, Counterexample> {
    // After an early stop, a state that was not expanded may have a cheaper path.
    let is_settled = |it: &usize| found.answered_at.is_none_or(|last| found.cost(*it) <= last);
    let cheapest = |property| {
        let violating = |number: &usize| space.violated(found.state(*number)).contains(property);
        let number = found.best((0..found.len()).filter(is_settled).filter(violating))?;
        let choices = path_of(&found.choices(number));
        Some((
            property,
            Counterexample {
                choices,
                loop_from: None,
            },
        ))
    };
    asked.iter().filter_map(cheapest).into_map()
}

/// The engine asks whether memory is available only before allocations above this size.
const UNPROBED_BYTES: usize = 1 << 20;

/// The cheapest lasso of each violated liveness property.
fn liveness<S: StateSpace>(
    space: &S,
    found: &Explored<S::State>,
    begin: Instant,
    limits: &Limits,
) -> Result<BTreeMap<CheckId, Counterexample>, Limit> {
    let loops = space.acceptance();
    let mut best = BTreeMap::new();
    if loops.is_empty() {
        return Ok(BTreeMap::new());
    }
    // Edges are held three times: all, those allowed, and their graph.
    let needed = found.transitions * 3 * size_of::<Edge>() + found.len() * size_of::<[u64; 4]>();
    if needed > UNPROBED_BYTES && !fencepost_memory::can_allocate(needed) {
        return Err(Limit::NoMemory);
    }
    let facts: Vec<u64> = (0..found.len())
        .map(|state| space.facts(found.state(state)))
        .collect();
    let edges = edges(space, found, begin, limits)?;
    for condition in &loops {
        limits.is_over(begin).map_or(Ok(()), Err)?;
        let lasso = lasso::find(
            &facts,
            &allowed_edges(condition, &edges, &facts),
            condition,
            |states| found.best(states),
        );
        let Some(lasso) = lasso else {
            continue;
        };
        let stem = found.choices(lasso.entry);
        let loop_from = Some(stem.len());
        let choices = path_of(&[stem, lasso.choices].concat());
        let new = Counterexample { choices, loop_from };
        let faults = found.cost(lasso.entry).faults;
        // Lassos are ranked by their faults, then their length, then their choices, and then the start of their cycle.
        let key = |faults: u32, it: &Counterexample| {
            (faults, it.choices.len(), it.choices.clone(), it.loop_from)
        };
        let is_better = |old: &(u32, Counterexample)| key(faults, &new) < key(old.0, &old.1);
        if best.get(&condition.property).is_none_or(is_better) {
            best.insert(condition.property, (faults, new));
        }
    }
    let violations = best.into_iter();
    Ok(violations
        .map(|(property, (_, it))| (property, it))
        .collect())
}

/// All fault-free transitions.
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

/// The edges that a condition allows.
fn allowed_edges(condition: &AcceptanceCondition, edges: &[Edge], facts: &[u64]) -> Vec<Edge> {
    let may_be_in = |state: usize| {
        facts[state] & condition.with == condition.with && facts[state] & condition.without == 0
    };
    let may_be = |edge: &&Edge| {
        edge.marks & condition.never == 0 && may_be_in(edge.from) && may_be_in(edge.to)
    };
    edges.iter().filter(may_be).copied().collect()
}

fn failure(panicked: &Panicked) -> Failure {
    let cause = if panicked.is_mistake {
        Cause::Model
    } else {
        Cause::Internal
    };
    Failure {
        choices: path_of(&panicked.choices),
        ..Failure::new(cause, panicked.message.clone())
    }
}
