//! Adds the counterexamples that need faster steps to a [`Run`](super::Run), which has only one program.

use std::sync::Arc;

use fencepost_language::pace::could_be_faster;
use fencepost_language::program::Program;
use fencepost_search::{Cause, Counterexample, Engine, Failure, Findings, Limits, Verdict};
use fencepost_semantics::interpreter::{Event, Product};
use fencepost_semantics::property::Property;
use fencepost_semantics::property::blind_writes::has_blind_write;
use fencepost_trace::Trace;

use crate::older_files::lockstep;
use crate::result::CheckResultExt;
use crate::search::{Local, QueryExt};
use crate::{CheckResult, PropertyResult, Query};

/// If faster steps give a further counterexample, updates the check of one search, and returns the program without
/// lockstep and the findings of both searches in it. Otherwise the check stays one in lockstep.
pub(super) fn add_counterexamples(
    check: &mut CheckResult,
    engine: &dyn Engine,
    limits: &Limits,
) -> Result<Option<(Arc<Program>, Findings)>, Failure> {
    let open = Vec::from_iter(check.rows().filter(|row| is_open(row)).map(|row| row.id));
    if open.is_empty() || !could_be_faster(&check.plan.model.program) {
        return Ok(None);
    }
    let plan = check
        .plan
        .rewritten(fencepost_loader::without_lockstep, open);
    let query = Query::new(plan.model.clone(), plan.properties.clone());
    let search = match query.search(&Local(engine), limits) {
        Ok(search) if !search.found.violations.is_empty() => search,
        Err(failure) if failure.cause != Cause::Model => return Err(failure),
        _ => return Ok(None),
    };
    let program = Arc::clone(&search.query.model.program);
    let mut found = check.searches[0].found.clone();
    let product = Product::new(&program, found.asked.into());
    let faster = CheckResult::new(&Arc::new(plan), vec![search]);
    for mut fast in faster.rows().cloned() {
        let row = &mut check.properties[&fast.id];
        let is_refuted = fast.verdict.counterexample().is_some();
        let is_same_overlap =
            row.verdict.counterexample().is_some() && row.unfenced() == fast.unfenced();
        if row.verdict.is_proof() || is_refuted && !is_same_overlap {
            lockstep::waive(row, &mut fast, faster.was_interrupted());
            *row = fast;
        }
    }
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

/// Whether a complete search has found no violation, or two holders whose harm depends on the
/// blind writes that it has seen.
fn is_open(row: &PropertyResult) -> bool {
    match row.verdict {
        Verdict::Unknown(why) => !why.is_limit(),
        Verdict::Violated(_) => {
            row.id == Property::BeliefOverlap.into() && has_blind_write(&row.model().program)
        }
        _ => row.verdict.is_proof(),
    }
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
