//! What the lock that is named beside jobs changes about their verdict.

use std::sync::Arc;

use fencepost_job::Fault;
use fencepost_loader::SingleFault;
use fencepost_semantics::property::Property;

use super::column;
use crate::plan::check_plan::CheckPlan;
use crate::run::session::{SearchError, Session};
use crate::table::storage::answer::{Cell, StorageRow};
use crate::table::storage::cells::Cells;
use crate::verdict::result::CheckResult;

/// Whether this fault lets a second holder in while the first still works, so that an unprotected row loses an update.
pub(crate) fn lock_row(session: &mut Session, lock: &CheckPlan, fault: SingleFault) -> StorageRow {
    let mut cells = Cells::without_fault(session, lock);
    (cells.fault, cells.column.is_advice) = (fault, true);
    cells.row(&[], &[Property::DuplicateEffect.into()], None)
}

/// Repeats the check with `lost-lock`, unless the named lock is proved to hold while nothing fails. `only-fault` cannot turn
/// off what needs no fault.
pub(crate) fn require_lost_lock(
    check: &mut CheckResult,
    max_states: Option<usize>,
    session: &mut Session,
) -> Result<(), SearchError> {
    let plan = Arc::clone(&check.plan);
    let (Some(lock), Some(jobs), Some(file)) = (&plan.named_lock, &plan.model.jobs, &plan.file)
    else {
        return Ok(());
    };
    let faults = &jobs.design.faults;
    if faults.contains(&Fault::LostLock)
        || matches!(
            lock_row(session, lock, SingleFault::None).as_it_is,
            Cell::Holds(_)
        )
    {
        return Ok(());
    }
    let setting = column::setting(&[&[Fault::LostLock], &faults[..]].concat());
    let CheckPlan {
        mut model,
        overrides,
        ..
    } = (plan.with_settings_despite_omissions(file, &[setting]))
        .expect("valid jobs take every fault that they have steps for");
    model.add_warnings(lock.model.warnings());
    *check = session.check_one(
        CheckPlan {
            model,
            overrides,
            ..CheckPlan::clone(&plan)
        },
        max_states,
    )?;
    Ok(())
}
