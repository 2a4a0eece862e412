//! A proof in lockstep was enough for safety before format 7, and for progress before format 8.

use std::sync::Arc;

use fencepost_search::meter::Purpose;
use fencepost_search::{Steps, Verdict};
use fencepost_semantics::property::{Property, PropertyId};

use super::changed_rules::in_doubt;
use crate::plan::{CheckPlan, CheckPlanExt};
use crate::result::{CheckResult, CheckResultExt, PropertyResult};
use crate::status::{Status, Waiver};

/// Whether the format of the file promised this property one step per tick.
fn was_promised(row: &PropertyResult) -> bool {
    row.plan.model.format.number < if row.check().is_liveness() { 8 } else { 7 }
}

/// Whether the release of the file's format made no search with faster steps for this property.
fn was_enough(row: &PropertyResult) -> bool {
    let model = &row.plan.model;
    was_promised(row) || model.format.number == 7 && model.program.has_unlimited_pauses()
}

/// Turns a failure that only faster steps cause into a warning, if the format allows that.
pub(crate) fn waive(lockstep: &PropertyResult, fast: &mut PropertyResult, was_interrupted: bool) {
    let only_warns = match fast.verdict {
        Verdict::Violated(_) | Verdict::Reached(_) => was_promised(lockstep),
        Verdict::Unknown(why) if why.is_limit() => was_promised(lockstep) && !was_interrupted,
        _ => was_enough(lockstep),
    };
    if only_warns && lockstep.status.passes() && !fast.status.passes() {
        (fast.status, fast.waiver) = (Status::Note, Some(Waiver::Lockstep));
    }
}

pub(crate) fn plan(plan: &CheckPlan, properties: Vec<PropertyId>) -> Arc<CheckPlan> {
    let slower = CheckPlan {
        steps: Steps::AsGiven,
        ..plan.rewritten(Clone::clone, properties)
    };
    Arc::new(slower.metered(&plan.meter, Some(Purpose::OlderRules)))
}

/// For the failures that faster steps may have caused, if there are any.
pub(crate) fn plan_after(own: &CheckPlan, result: &CheckResult) -> Option<Arc<CheckPlan>> {
    let failed = in_doubt(result).into_iter().filter(|row| {
        let is_in_lockstep = row.verdict.counterexample().is_some()
            && !row.needs_fast_steps()
            && row.unfenced().is_none();
        !is_in_lockstep && !row.is_skipped()
    });
    let mut failed = Vec::from_iter(failed.map(|row| row.id));
    // Whether two holders fail a check depends on the other verdicts.
    if result.error.is_some() || failed.contains(&Property::BeliefOverlap.into()) {
        failed.clone_from(&own.properties);
    }
    (!failed.is_empty()).then(|| plan(own, failed))
}

/// Applies the verdicts in lockstep to the failures of a check.
pub(crate) fn merge(plan: &Arc<CheckPlan>, result: &mut CheckResult, slower: CheckResult) {
    if result.error.is_some() {
        let mut unrefuted = slower
            .rows()
            .filter(|row| row.verdict.counterexample().is_none());
        if slower.error.is_some() || !unrefuted.all(was_enough) {
            return;
        }
        result.error_with_fast_steps = result.error.take();
        (result.plan, result.searches) = (Arc::clone(plan), slower.searches.clone());
        result.properties = slower
            .rows()
            .map(|row| (row.id, row.after_model_error()))
            .collect();
    }
    let was_interrupted = result.was_interrupted();
    for slow in slower.rows() {
        match result.properties.get_mut(&slow.id) {
            Some(row) if slow.verdict.is_proof() || row.verdict.counterexample().is_some() => {
                waive(slow, row, was_interrupted);
            }
            Some(row) if row.status == Status::Unknown => row.clone_from(slow),
            _ => {}
        }
    }
}
