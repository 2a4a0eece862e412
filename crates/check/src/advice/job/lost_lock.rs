//! [`LostLock`]: which faults let a second holder in while the first still works.

use std::sync::Arc;

use fencepost_loader::SingleFault;
use fencepost_search::meter::Purpose;

use crate::derived::{DerivedCheck, Task, limits};
use crate::plan::check_plan::CheckPlan;
use crate::run::session::Session;
use crate::table::job::answer::LostLock;
use crate::table::job::named_lock::lock_row;
use crate::table::storage::answer::{Cell, StorageRow};
use crate::table::storage::cells::Cells;
use crate::verdict::result::CheckResult;

/// The other rows concern the storage, or a holder that no longer runs.
const FAULTS: [SingleFault; 3] = [
    SingleFault::Pause,
    SingleFault::CutOff,
    SingleFault::Restart,
];

/// The row without a fault, which the verdict's words depend on. `plan` has the storage `sql`, without a rule.
pub(super) fn without_fault(plan: &Arc<CheckPlan>, session: &mut Session) -> LostLock {
    let mut lost = LostLock {
        plan: Arc::clone(plan),
        rows: vec![lock_row(session, plan, SingleFault::None)],
        without_fault: None,
        repair: Vec::new(),
    };
    let Cell::Violates(harm) = lost.rows[0].as_it_is else {
        return lost;
    };
    let check = session.check_derived(DerivedCheck {
        plan: CheckPlan {
            properties: vec![harm],
            ..lost.rows[0].plan.clone()
        },
        decisive: vec![harm],
        purpose: Purpose::Fault(format!("{}=none", SingleFault::KEY)),
        limit: &mut limits::of_cell(plan, 1),
    });
    lost.without_fault = check
        .ok()
        .and_then(|check| check.properties.get(&harm).cloned());
    lost.repair = Cells::without_fault(session, plan)
        .lock_and_repair(std::iter::empty())
        .1;
    lost
}

/// Adds the rows of the faults, if a lock is named beside jobs and holds without any.
pub fn complete_lock_rows(check: &mut CheckResult, session: &mut Session) {
    let row = |fault| -> Task<'_, StorageRow> {
        Box::new(move |session, base| lock_row(session, base, fault))
    };
    if let Some(lost) = check
        .job_answer
        .as_mut()
        .and_then(|answer| answer.lock.as_mut())
        && !matches!(lost.rows[0].as_it_is, Cell::Violates(_))
    {
        let rows = session.side_by_side(&lost.plan, FAULTS.map(row).into());
        lost.rows.extend(rows);
    }
}
