//! Checks progress without faults, where `only-fault` leaves it out of the check itself.

use fencepost_loader::SingleFault;
use fencepost_semantics::property::PropertyId;

use super::table::{has_table, sharing_time};
use crate::plan::check_plan::CheckPlan;
use crate::run::session::{SearchError, Session};
use crate::verdict::result::CheckResult;
use crate::verdict::status::Conclusion;

/// Replaces a passing check under one fault by the check without faults, unless that proves progress.
/// A lock that gets stuck by itself would otherwise pass, since it harms no data.
///
/// # Errors
/// If the search fails.
pub fn require_progress(check: &mut CheckResult, session: &mut Session) -> Result<(), SearchError> {
    let has_passed = check.conclusion_without_warnings() == Conclusion::Holds;
    if let Some(plan) = has_passed.then(|| without_faults(&check.plan)).flatten() {
        let progress = sharing_time(session, |session| session.check_one(plan, None))?;
        let is_proved = (progress.rows())
            .filter(|row| requires_progress(&progress.plan, row.id))
            .all(|row| row.verdict.is_proof());
        if progress.error.is_some() || !is_proved {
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
    // The properties of the data stay in, because this check may become the report.
    let asks_progress = (plan.properties.iter()).any(|id| requires_progress(&plan, *id));
    asks_progress.then_some(plan)
}

fn requires_progress(plan: &CheckPlan, id: PropertyId) -> bool {
    plan.deciding.contains(&id) && id.is_liveness(&plan.model.program)
}
