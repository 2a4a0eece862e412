//! Checks that the clients make progress when there is no fault, if the main check does not examine
//! progress.
//!
//! *Progress*, or liveness, means that the clients eventually get the lock and finish their work.
//! The setting `only-fault` restricts a check to one kind of fault. Such a check asks only about
//! the data, because no lock makes progress under a fault that never ends.

use fencepost_document::SpecError;
use fencepost_loader::{ModelFile, SingleFault};

use super::table::sharing_time;
use crate::plan::check_plan::{CheckPlan, Extent};
use crate::run::session::{SearchError, Session};
use crate::verdict::searched::Searched;
use crate::verdict::status::Conclusion;

/// What the search for progress without faults adds to a check.
pub(crate) enum Progress {
    /// Progress is proved, or the check does not need this proof.
    Sufficient,
    /// Progress is not proved. These verdicts without faults are reported in place of the check's
    /// verdicts.
    NotProved(Box<Searched>),
    /// The model does not load without its faults.
    InvalidModel(SpecError),
}

/// Examines a check that passes under one fault. A lock that gets stuck without any fault would
/// otherwise pass, because it does not damage any data.
pub(crate) fn without_faults(
    check: &Searched,
    max_states: Option<usize>,
    session: &mut Session,
) -> Result<Progress, SearchError> {
    let base = &check.plan;
    if base.model.storage_faults.judges_progress()
        || base.asked_by_name
        || !base.has_storage_table()
        || check.worst_status() != Conclusion::Holds
    {
        return Ok(Progress::Sufficient);
    }
    let file = (base.file.as_deref()).expect("a plan with a table has its file");
    let plan = match plan_without_faults(base, file) {
        Ok(plan) => plan,
        Err(error) => return Ok(Progress::InvalidModel(error)),
    };
    let mut needed = plan.clone();
    (needed.properties).retain(|id| plan.requires(*id) && id.is_liveness(&plan.model.program));
    let is_proof = |found: &Searched| {
        found.error.is_none() && found.properties().all(|row| row.verdict.is_proof())
    };
    // An earlier search in this session may already have the proof.
    let known = session.recall(&needed, &[]);
    if needed.properties.is_empty() || known.as_ref().is_some_and(is_proof) {
        return Ok(Progress::Sufficient);
    }
    // The properties of the data stay in, because this check may become the report.
    let whole = sharing_time(session, |session| session.check_one(plan, max_states))?;
    let progress = whole.only(&needed.properties);
    if !is_proof(&progress) {
        return Ok(Progress::NotProved(Box::new(whole)));
    }
    session.remember(&progress);
    Ok(Progress::Sufficient)
}

fn plan_without_faults(base: &CheckPlan, file: &ModelFile) -> Result<CheckPlan, SpecError> {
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
