//! Adds the counterexamples that need faster steps to a [`Run`](super::Run), which has only one program.

use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_search::{Cause, Counterexample, Engine, Failure, Findings, Limits, Verdict};
use fencepost_semantics::interpreter::{Event, Product};
use fencepost_trace::Trace;

use crate::result::CheckResultExt;
use crate::search::{Local, QueryExt};
use crate::{CheckResult, Query, pace};

/// If faster steps give a further counterexample, updates the check of one search, and returns the program without
/// lockstep and the findings of both searches in it. Otherwise the check stays one in lockstep.
pub(super) fn add_counterexamples(
    check: &mut CheckResult,
    engine: &dyn Engine,
    limits: &Limits,
) -> Result<Option<(Arc<Program>, Findings)>, Failure> {
    let Some(plan) = pace::second_plan(check) else {
        return Ok(None);
    };
    let query = Query::new(plan.model.clone(), plan.properties.clone());
    let search = match query.search(&Local(engine), limits) {
        Ok(search) if !search.found.violations.is_empty() => search,
        Err(failure) if failure.cause != Cause::Model => return Err(failure),
        _ => return Ok(None),
    };
    let program = Arc::clone(&search.query.model.program);
    let mut found = check.searches[0].found.clone();
    let product = Product::new(&program, found.asked.into());
    pace::merge(check, CheckResult::new(&Arc::new(plan), vec![search]));
    for row in check.properties.values_mut() {
        let (key, trace) = (row.check(), row.trace());
        if let (Verdict::Violated(path) | Verdict::Reached(path), Some(trace)) =
            (&mut row.verdict, trace)
        {
            *path = path_in(&product, &trace).ok_or_else(|| Failure {
                cause: Cause::World,
                message: "a counterexample does not replay with faster steps".to_owned(),
                choices: path.choices.clone(),
            })?;
            found.violations.insert(key, path.clone());
        }
    }
    let is_unviolated = |it| {
        check
            .rows()
            .any(|row| row.check() == it && row.verdict.is_proof())
    };
    found.unviolated = found.unviolated.filter(is_unviolated);
    Ok(Some((program, found)))
}

/// The same events in a program whose links may be larger.
fn path_in(product: &Product, trace: &Trace) -> Option<Counterexample> {
    let (from, to) = (&trace.program().network, &product.world.program.network);
    let (mut node, mut choices) = (product.initial(), Vec::new());
    for step in &trace.steps {
        let mut event = step.event.clone();
        if let Event::Deliver { letter, .. } = &mut event {
            let link = from.link_of(*letter)?;
            *letter = *letter - from.links[link].first + to.links[link].first;
        }
        choices.push(product.choice(&node, &event)?);
        node = product.step(&node, &event).ok()?;
    }
    Some(Counterexample {
        choices,
        loop_from: trace.loop_from,
    })
}
