//! The model executions to replay: a counterexample, the same schedule under a repair, or a random path.

use std::sync::Arc;

use fencepost::Property;
use fencepost::check::{Run, one_world};
use fencepost::search::{Fast, Verdict};
use fencepost_language::program::Program;
use fencepost_loader::{ModelFile, Override};
use fencepost_search::Limits;
use fencepost_semantics::interpreter::concrete::{Execution, Step};
use fencepost_semantics::interpreter::{Event, Observation, Product, Response};
use fencepost_semantics::property::PropertySet;

use crate::error::{Error, Result};
use crate::interrupt;

const MAX_STEPS_PER_TICK: usize = 1000;

/// A random path takes a fault, or ends a pause or outage, this many times less often than another event.
const FAULT_RARITY: u8 = 8;

/// Searches for the counterexample that `fencepost check` prints. `None` means that the property is proved.
pub(crate) fn counterexample(
    file: &ModelFile,
    variant: Option<&str>,
    overrides: &[Override],
    property: Property,
) -> Result<Option<Execution>> {
    let job = one_world(file, variant, overrides, &[property])
        .map_err(|error| Error::Setup(error.render(false)))?;
    let limits = Limits {
        interrupt: Some(interrupt::FLAG.clone()),
        ..Limits::default()
    };
    let run = Run::of(job, &Fast::default(), &limits).map_err(|it| Error::setup(it.message))?;
    let found = match run.outcome.verdict(property, &[]) {
        Verdict::Violated(found) | Verdict::Reached(found) => found,
        Verdict::Proved | Verdict::ProvedWithin(_) => return Ok(None),
        Verdict::Unknown(_) => {
            return Err(Error::setup(
                "the search reached no verdict; `fencepost check` says why",
            ));
        }
    };
    let program = &run.job.model.program;
    let product = Product::new(program, PropertySet::EMPTY);
    let (mut state, mut execution) = (product.initial(), Execution::new(program));
    for choice in found.choices {
        let event = &product.events(&state)[choice];
        state = product.step(&state, event).map_err(Error::setup)?;
        execution.push(event).map_err(Error::setup)?;
    }
    Ok(Some(execution))
}

/// Follows a counterexample's schedule in a repaired model, up to the first step at which the repair refuses a
/// request that was accepted before.
pub(crate) fn until_refusal(
    original: &Execution,
    repair: &Arc<Program>,
    property: Property,
) -> Result<Execution> {
    let unsuitable = |why: &str| Error::setup(format!("the repair {why}; choose another --repair"));
    let exact = repair.with_kept_grants().map(Arc::new);
    let product = Product::new(
        exact.as_ref().unwrap_or(repair),
        PropertySet::from_iter([property]),
    );
    let (mut state, mut execution) = (product.initial(), Execution::new(repair));
    for Step { event, .. } in &original.steps {
        if !product.events(&state).contains(event) {
            break;
        }
        state = product.step(&state, event).map_err(Error::setup)?;
        execution.push(event).map_err(Error::setup)?;
        if state.violated.contains(property) {
            return Err(unsuitable(&format!("also violates `{}`", property.name())));
        }
    }
    let is_refusal = |pair| matches!(pair, (Response::Yes, Response::No | Response::Silence));
    let mut steps = original.steps.iter().zip(&execution.steps);
    let last = steps
        .position(|(old, new)| answers(old).zip(answers(new)).any(is_refusal))
        .ok_or_else(|| unsuitable("leaves this schedule without a server refusing a request"))?;
    execution.steps.truncate(last + 1);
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
            let internal = events.iter().find(|it| matches!(it, Event::Serve { .. }));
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
            if is_rare && random.u8(..FAULT_RARITY) > 0 {
                execution.steps.pop();
            } else if *event == Event::Tick {
                break;
            }
        }
    }
    Ok(execution)
}
