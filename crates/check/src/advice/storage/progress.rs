//! Checks progress without faults, where `only-fault` leaves it out of the check itself.

use fencepost_loader::SingleFault;

use super::table::{has_table, sharing_time};
use crate::plan::check_plan::CheckPlan;
use crate::run::session::{SearchError, Session};
use crate::verdict::result::CheckResult;
use crate::verdict::status::Conclusion;

/// Replaces a passing check under one fault by that of progress without faults, unless that is proved.
/// A lock that gets stuck by itself would otherwise pass, since it harms no data.
///
/// # Errors
/// If the search fails.
pub fn require_progress(check: &mut CheckResult, session: &mut Session) -> Result<(), SearchError> {
    let has_passed = check.conclusion_without_warnings() == Conclusion::Holds;
    if let Some(plan) = has_passed.then(|| without_faults(&check.plan)).flatten() {
        let progress = sharing_time(session, |session| session.check_one(plan, None))?;
        if progress.error.is_some() || progress.rows().any(|row| !row.verdict.is_proof()) {
            *check = progress;
        }
    }
    Ok(())
}

fn without_faults(base: &CheckPlan) -> Option<CheckPlan> {
    if base.model.storage_faults.judges_progress() || base.asked_by_name || !has_table(base) {
        return None;
    }
    let setting = format!("{}={}", SingleFault::KEY, SingleFault::None.word());
    let mut plan = base.with_settings(base.file.as_deref()?, &[setting]).ok()?;
    plan.file.clone_from(&base.file);
    plan.accept(&base.accepted);
    plan.properties = Vec::from_iter(plan.deciding.iter().copied());
    (plan.properties).retain(|id| id.is_liveness(&plan.model.program));
    (!plan.properties.is_empty()).then_some(plan)
}
