//! Plans a second check for `margin` and `sweep`, if the first has passed without a verdict on a property that can fail.
//!
//! To save time, they omit `belief-overlap` where the data seems to excuse it, and a timed margin stops at the first violation.

use fencepost_loader::lacks_shared_data;
use fencepost_semantics::property::Property;

use crate::plan::CheckPlan;
use crate::result::{CheckResult, CheckResultExt};
use crate::search::Method;
use crate::status::StatusExt;

/// The plan to check instead, if a result has no failure but lacks a property on which `check` can fail.
#[must_use]
pub fn plan_after(plan: &CheckPlan, result: &CheckResult) -> Option<CheckPlan> {
    if result.error.is_some() || result.rows().any(|row| row.status.is_failure()) {
        return None;
    }
    // The violation that ended the search has turned out to be tolerated.
    let has_ended_early = matches!(plan.method, Method::Refuting(_))
        && (plan.properties.iter()).any(|id| !result.properties.contains_key(id));
    let overlap = Property::BeliefOverlap.into();
    let needs_overlap = plan.omits_overlap
        && !plan.properties.contains(&overlap)
        && (result.searches.iter()).any(|search| lacks_shared_data(search.executed_model()));
    if !has_ended_early && !needs_overlap {
        return None;
    }
    let mut whole = CheckPlan {
        method: Method::Ordinary,
        ..plan.clone()
    };
    whole.properties.extend(needs_overlap.then_some(overlap));
    Some(whole)
}
