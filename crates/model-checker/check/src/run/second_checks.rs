//! Plans the second check that a result can need before it may pass.

use fencepost_semantics::property::Property;

use crate::plan::check_plan::CheckPlan;
use crate::run::search::Method;
use crate::verdict::searched::Searched;

/// The plan for the other properties, if a timed margin's search has ended at a violation that need not fail the check.
pub(crate) fn after_early_end(result: &Searched) -> Option<CheckPlan> {
    let plan = &*result.plan;
    let mut rest = plan.properties.clone();
    rest.retain(|id| !result.properties.contains_key(id));
    let is_needed = matches!(plan.method, Method::Refuting(_))
        && result.error.is_none()
        && (result.properties()).all(|row| !row.status.is_failure() || plan.may_tolerate(row.id))
        && !rest.is_empty();
    is_needed.then(|| CheckPlan {
        properties: rest,
        ..plan.clone()
    })
}

/// Takes over the result of [`after_early_end`]. Returns whether it has a verdict.
pub(crate) fn merge_rest(result: &mut Searched, rest: Searched) -> bool {
    let has_verdict = !rest.properties.is_empty();
    if rest.error.is_some() {
        *result = rest;
    } else {
        result.extend(rest);
    }
    has_verdict
}

/// The plan that looks for the unlocked writes that are never tolerated by default, unless there are none at all.
pub(crate) fn for_writes_without_grant(result: &Searched) -> Option<CheckPlan> {
    let id = Property::UnlockedWrite.into();
    let row = result.properties.get(&id)?;
    if row.verdict.is_proof() || row.is_skipped() || !result.plan.forbids_writes_without_grant() {
        return None;
    }
    let mut plan = CheckPlan {
        model: result.plan.model.forbidding_writes_without_grant()?,
        properties: vec![id],
        any_clients: None,
        method: Method::Ordinary,
        ..CheckPlan::clone(&result.plan)
    };
    plan.deciding.insert(id);
    Some(plan)
}

/// Takes over the result of [`for_writes_without_grant`]. A proof leaves the first verdict, which is about all unlocked writes.
pub(crate) fn merge(result: &mut Searched, mut second: Searched) {
    if second.error.is_some() {
        *result = second;
    } else {
        second.properties.retain(|_, row| !row.verdict.is_proof());
        result.extend(second);
    }
}
