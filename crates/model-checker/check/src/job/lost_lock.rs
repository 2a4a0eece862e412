//! [`LostLock`] says which faults let a second client get a lock while the first client is still working.
//!
//! The check of jobs treats the loss of a lock as a fault. If the user also *names* a real lock, such as `redis-single`, this file
//! checks that lock's own model with an SQL storage that rejects no writes. Damage to the data then shows that the lock was lost.
//! The result is a table with one *row* for each single fault.

use std::sync::Arc;

use fencepost_loader::{Override, SingleFault};
use fencepost_search::meter::Purpose;
use fencepost_semantics::property::Property;

use crate::derived::{DerivedCheck, Task, limits};
use crate::plan::check_plan::CheckPlan;
use crate::run::session::Session;
use crate::table::storage::answer::{Cell, StorageRow};
use crate::table::storage::cells::Cells;
use crate::verdict::property_result::PropertyResult;

/// Which faults lose a named lock.
#[derive(Clone, Debug)]
pub struct LostLock {
    pub plan: Arc<CheckPlan>,
    /// The first row has no fault. If that loses the lock, there is no other row.
    pub rows: Vec<StorageRow>,
    /// The counterexample without any fault.
    pub without_fault: Option<PropertyResult>,
    /// The options that prevent that counterexample.
    pub repair: Vec<Override>,
}

impl LostLock {
    pub(super) fn holds_without_fault(&self) -> bool {
        matches!(self.rows[0].as_it_is, Cell::Holds(_))
    }

    /// Adds the row of each fault, unless the lock is lost without any fault.
    pub(super) fn add_rows(&mut self, session: &mut Session) {
        let row = |fault| -> Task<'_, StorageRow> {
            Box::new(move |session, base| lock_row(session, base, fault))
        };
        if self.awaits_rows() {
            self.rows
                .extend(session.side_by_side(&self.plan, FAULTS.map(row).into()));
        }
    }

    /// Whether the rows of the faults have yet to be searched.
    pub fn awaits_rows(&self) -> bool {
        self.rows.len() == 1 && !self.is_lost_without_fault()
    }

    pub fn is_lost_without_fault(&self) -> bool {
        matches!(self.rows[0].as_it_is, Cell::Violates(_))
    }
}

/// Whether this fault lets a second holder in while the first still works, so that an unprotected row loses an update.
fn lock_row(session: &mut Session, lock: &CheckPlan, fault: SingleFault) -> StorageRow {
    let mut cells = Cells::without_fault(session, lock);
    (cells.fault, cells.column.is_advice) = (fault, true);
    cells.row(&[], &[Property::DuplicateEffect.into()], None)
}

/// The faults that can lose a lock. The other single faults concern the storage, or a holder that no longer runs.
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
    // `lock_and_repair` returns the lock's result and the options that repair it. Only the options are needed.
    lost.repair = Cells::without_fault(session, plan)
        .lock_and_repair(std::iter::empty())
        .1;
    lost
}
