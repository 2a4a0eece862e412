//! Chooses the execution of a model to replay on real servers: a counterexample, the same schedule under a repair, or a random path.
//!
//! A *counterexample* is an execution that violates a property, and its *schedule* is its order of events. A *repair* is a variant of
//! the model that is meant to prevent the violation. A *tick* is the model's unit of time.

use fencepost_check::advice::compare::Comparison;
use fencepost_check::{Backend, CheckPlan, PropertyResult, Session};
use fencepost_language::program::Program;
use fencepost_search::{Fast, Limits};
use fencepost_semantics::interpreter::concrete::Execution;
use fencepost_semantics::interpreter::{Event, Observation, Response, runs_rule};
use fencepost_semantics::property::Property;
use fencepost_trace::{Step, Trace};

use crate::error::{Error, Result};
use crate::interrupt;

/// If a random path takes this many steps in one tick, time is taken to have stopped.
const MAX_STEPS_PER_TICK: usize = 1000;

/// A random path takes a fault, or ends a pause or outage, this many times less often than another event.
const FAULT_RARITY: u8 = 8;

/// The counterexample that `fencepost check` prints for a plan with one property.
pub(crate) fn counterexample(plan: CheckPlan) -> Result<Trace> {
    let limits = Limits {
        interrupt: Some(interrupt::FLAG.clone()),
        ..Limits::default()
    };
    let check = Session::new(Backend::Fast(Fast::default()), &limits).check_one(plan, None);
    let check = check.map_err(|it| Error::setup(it.0))?;
    if let Some(failed) = check.model_error() {
        return Err(vec![failed.error.clone()].into());
    }
    let row = check.properties().next();
    if let Some(proved) = row.filter(|it| it.verdict.is_proof()) {
        return Err(Error::setup(format!(
            "`{}` is {}, so there is no counterexample; choose another --variant",
            proved.id,
            proved.predicate()
        )));
    }
    let unknown = || Error::setup("the search reached no verdict; `fencepost check` says why");
    row.and_then(PropertyResult::trace).ok_or_else(unknown)
}

/// Follows a counterexample's schedule in a repair, as `--compare` does, up to the first request that only the repair rejects.
pub(crate) fn until_refusal(
    original: &Trace,
    repair: &CheckPlan,
    property: Property,
) -> Result<Trace> {
    let unsuitable = |why: &str| Error::setup(format!("the repair {why}; choose another --repair"));
    let comparison = Comparison::in_plan(repair, property.into(), original);
    let mut trace = comparison.trace;
    if trace.violation(property).is_some() {
        return Err(unsuitable(&format!("also violates `{}`", property.name())));
    }
    let is_refusal = |pair| matches!(pair, (Response::Yes, Response::No | Response::Silence));
    // The first difference can precede the refusal, as when a lease lasts longer.
    let difference = comparison.original_step.zip(comparison.step);
    let (old_start, start) = difference.unwrap_or((0, 0));
    let refusal = std::iter::zip(&original.steps[old_start..], &trace.steps[start..])
        .take_while(|(old, new)| old.event.without_choices() == new.event.without_choices())
        .position(|(old, new)| answers(old).zip(answers(new)).any(is_refusal))
        .ok_or_else(|| unsuitable("does not make a server reject a request in this schedule"))?;
    trace.steps.truncate(start + refusal + 1);
    Ok(trace)
}

/// The steps of a trace with concrete values.
pub(crate) fn execution(trace: &Trace) -> Result<Execution> {
    let mut execution = Execution::new(trace.program());
    for step in &trace.steps {
        execution.push(&step.event).map_err(Error::setup)?;
    }
    Ok(execution)
}

fn answers(step: &Step) -> impl Iterator<Item = Response> {
    step.seen.iter().filter_map(|seen| match seen {
        Observation::Called { answer, .. } => Some(*answer),
        _ => None,
    })
}

/// A random execution of `ticks` ticks. Internal server actions go first, because a real expiry cannot be delayed.
pub(crate) fn random(program: &Program, seed: u64, ticks: u16) -> Result<Execution> {
    let mut random = fastrand::Rng::with_seed(seed);
    let mut execution = Execution::new(program);
    for tick in 0..ticks {
        let limit = execution.steps.len() + MAX_STEPS_PER_TICK;
        loop {
            interrupt::check()?;
            let events = execution.events();
            let internal = events.iter().find(|it| runs_rule(program, it));
            let event = internal.or_else(|| random.choice(&events));
            let Some(event) = event.filter(|_| execution.steps.len() < limit) else {
                return Err(Error::setup(format!(
                    "with seed {seed}, time stops in tick {tick}; try another --seed"
                )));
            };
            execution.push(event).map_err(Error::setup)?;
            let is_rare = matches!(
                event,
                Event::Resume(_) | Event::Recover { .. } | Event::Heal
            ) || execution.steps.last().is_some_and(|step| step.faults > 0);
            // Undo a rare event most of the time, and choose again.
            if is_rare && random.u8(..FAULT_RARITY) > 0 {
                execution.steps.pop();
            } else if *event == Event::Tick {
                break;
            }
        }
    }
    Ok(execution)
}
