//! The rules for calls that came with formats 8 and 9 only warn in an older file.
//!
//! Every file is searched by the current rules. What fails is checked again without them, unless its counterexample
//! does not need them, and is a warning if it then passes.

use std::sync::Arc;

use fencepost_language::failed_calls;
use fencepost_loader::Model;
use fencepost_search::{Undecided, Verdict};
use fencepost_semantics::property::{Property, PropertyId};
use fencepost_trace::Trace;

use crate::plan::CheckPlan;
use crate::result::{CheckResult, CheckResultExt, PropertyResult};
use crate::search::SearchExt;
use crate::status::{Status, StatusExt, Waiver};

/// `check` runs a further plan.
pub(crate) fn waive<E>(
    plan: &CheckPlan,
    result: &mut CheckResult,
    mut check: impl FnMut(CheckPlan) -> Result<CheckResult, E>,
) -> Result<(), E> {
    let (program, work) = (&plan.model.program, Property::WorkDone.into());
    if plan.may_pool_values() && failures(result).contains(&work) {
        let older = check(plan.rewritten(with_pooled_values, vec![work]))?;
        waive_passing(result, &older, Waiver::EachValue);
    }
    if !plan.predates_format_8() {
        return Ok(());
    }
    if failures(result).contains(&work) {
        let older = check(plan.rewritten(without_refusals, vec![work]))?;
        waive_passing(result, &older, Waiver::Refusals);
    }
    if failed_calls::lossy_calls(program).next().is_none() {
        return Ok(());
    }
    let mut failed = failures(result);
    // Whether two holders fail a check depends on the other verdicts.
    if result.error.is_some() || failed.contains(&Property::BeliefOverlap.into()) {
        failed.clone_from(&plan.properties);
    }
    if failed.is_empty() {
        return Ok(());
    }
    let older = check(plan.rewritten(as_in_format_7, failed))?;
    if result.error.is_some() && older.error.is_none() {
        result.replace_by(without_proofs(older));
    } else {
        waive_passing(result, &older, Waiver::LostCalls);
    }
    Ok(())
}

/// The rows that do not pass, but may by the rules of the file's format. Once the check has failed by those rules, an
/// unknown row stays unknown: no further search could change the result.
pub(super) fn in_doubt(result: &CheckResult) -> Vec<&PropertyResult> {
    let failed = result.rows().filter(|row| !row.status.passes());
    let (certain, mut others): (Vec<_>, Vec<_>) =
        failed.partition(|row| fails_in_every_format(row));
    others.retain(|row| certain.is_empty() || !matches!(row.verdict, Verdict::Unknown(_)));
    others
}

/// Whether the row has a counterexample to safety that replays in lockstep by the oldest rules, and that no other
/// verdict or search can excuse.
fn fails_in_every_format(row: &PropertyResult) -> bool {
    let needs_others = row.id == Property::BeliefOverlap.into()
        || row.plan.harmless_if(row.id).is_some()
        || row.search.assumed_verdict(row.id).is_some();
    let replays = |trace: Trace| {
        let events = trace.steps.into_iter().map(|step| step.event).collect();
        fencepost_oracle::witness(
            &as_in_format_7(row.model()).program,
            row.check(),
            events,
            None,
        )
        .is_ok()
    };
    row.status.is_failure()
        && !needs_others
        && !row.check().is_liveness()
        && !row.needs_fast_steps()
        && row.trace().is_some_and(replays)
}

/// The properties in doubt whose search no limit has stopped.
fn failures(result: &CheckResult) -> Vec<PropertyId> {
    let finished = in_doubt(result).into_iter().filter(|row| {
        !matches!(row.verdict, Verdict::Unknown(why) if why.is_limit() || why == Undecided::Skipped)
    });
    finished.map(|row| row.id).collect()
}

fn waive_passing(result: &mut CheckResult, older: &CheckResult, waiver: Waiver) {
    for id in failures(result) {
        if older
            .properties
            .get(&id)
            .is_some_and(|row| row.status.passes())
        {
            let row = &mut result.properties[&id];
            (row.status, row.waiver) = (Status::Note, Some(waiver));
        }
    }
}

/// For a check that ends in a model error by the current rules.
fn without_proofs(mut older: CheckResult) -> CheckResult {
    for row in older.properties.values_mut() {
        if row.verdict.is_proof() && row.status.passes() {
            *row = row.after_model_error();
            (row.status, row.waiver) = (Status::Note, Some(Waiver::LostCalls));
        }
    }
    older
}

fn with_pooled_values(model: &Model) -> Model {
    let mut model = model.clone();
    failed_calls::pool_values(Arc::make_mut(&mut model.program));
    model
}

fn without_refusals(model: &Model) -> Model {
    let mut model = with_pooled_values(model);
    failed_calls::ignore_refusals(Arc::make_mut(&mut model.program));
    model
}

fn as_in_format_7(model: &Model) -> Model {
    let mut model = without_refusals(model);
    failed_calls::fix_failure_times(Arc::make_mut(&mut model.program));
    model
}
