//! Plans the second check that a result can need before it may pass, and merges its result into the
//! first result.
//!
//! There are two cases. First, a search for `margin` may stop at a violation that can be tolerated,
//! so that the other properties still have to be checked. Second, `unlocked-write` is often
//! tolerated by default. That does not extend to a *blind* write, which does not depend on an
//! earlier read, if it is made without any *grant* of the lock. A separate check looks for such
//! writes.

use fencepost_semantics::property::Property;

use crate::plan::check_plan::CheckPlan;
use crate::run::search::Method;
use crate::verdict::searched::Searched;

/// Returns the plan for the remaining properties, if the search of `margin` in a model with real
/// durations has ended at a violation that does not have to fail the check.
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

/// Merges the result of the plan from [`after_early_end`]. Returns whether that result has a
/// verdict.
pub(crate) fn merge_rest(result: &mut Searched, rest: Searched) -> bool {
    let has_verdict = !rest.properties.is_empty();
    if rest.error.is_some() {
        *result = rest;
    } else {
        result.extend(rest);
    }
    has_verdict
}

/// Returns the plan that looks for the unlocked writes that are never tolerated by default. It is
/// not needed if the first check has proved that there is no unlocked write at all.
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

/// Merges the result of the plan from [`for_writes_without_grant`]. If that result is a proof, the
/// first verdict stays, because the first verdict is about all unlocked writes.
pub(crate) fn merge(result: &mut Searched, mut second: Searched) {
    if second.error.is_some() {
        *result = second;
    } else {
        second.properties.retain(|_, row| !row.verdict.is_proof());
        result.extend(second);
    }
}
