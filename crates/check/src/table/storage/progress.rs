//! Checks progress without faults, where `only-fault` leaves it out of the check itself.

use std::sync::Arc;

use fencepost_document::SpecError;
use fencepost_loader::{ModelFile, SingleFault};

use super::table::sharing_time;
use crate::plan::check_plan::{CheckPlan, Extent};
use crate::run::session::{SearchError, Session};
use crate::verdict::result::CheckResult;
use crate::verdict::status::Conclusion;

/// Replaces a passing check under one fault by the check without faults, unless that proves progress.
/// A lock that gets stuck by itself would otherwise pass, since it harms no data.
pub(crate) fn require_progress(
    check: &mut CheckResult,
    max_states: Option<usize>,
    session: &mut Session,
) -> Result<(), SearchError> {
    let base = &check.plan;
    if base.model.storage_faults.judges_progress()
        || base.asked_by_name
        || !base.has_storage_table()
        || check.conclusion_without_warnings() != Conclusion::Holds
    {
        return Ok(());
    }
    let file = (base.file.as_deref()).expect("a plan with a table has its file");
    let plan = match without_faults(base, file) {
        Ok(plan) => plan,
        Err(error) => {
            Arc::make_mut(&mut check.plan).model.omissions.push(error);
            return Ok(());
        }
    };
    let mut needed = plan.clone();
    (needed.properties).retain(|id| plan.requires(*id) && id.is_liveness(&plan.model.program));
    let is_proof = |found: &CheckResult| {
        found.error.is_none() && found.rows().all(|row| row.verdict.is_proof())
    };
    let known = session.recall(&needed, &[]);
    if needed.properties.is_empty() || known.as_ref().is_some_and(is_proof) {
        return Ok(());
    }
    // The properties of the data stay in, because this check may become the report.
    let whole = sharing_time(session, |session| session.check_one(plan, max_states))?;
    let progress = whole.only(&needed.properties);
    if is_proof(&progress) {
        session.remember(&progress);
    } else {
        check.replace_by(whole);
    }
    Ok(())
}

fn without_faults(base: &CheckPlan, file: &ModelFile) -> Result<CheckPlan, SpecError> {
    let setting = format!("{}={}", SingleFault::KEY, SingleFault::None.word());
    let mut plan = base.with_settings_despite_omissions(file, &[setting])?;
    plan.file.clone_from(&base.file);
    plan.accept(&base.accepted);
    Ok(if base.extent == Extent::Report {
        plan
    } else {
        plan.narrowed()
    })
}
