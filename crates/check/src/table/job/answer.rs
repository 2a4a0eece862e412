//! [`JobAnswer`]: the table, the fix and the named lock of a check of jobs.

use std::sync::Arc;

use fencepost_job::{Edit, Fault, Harm, Job, Restatement};
use fencepost_loader::Override;

use crate::plan::check_plan::CheckPlan;
use crate::table::storage::answer::StorageRow;
use crate::verdict::property_result::PropertyResult;

#[derive(Debug, Default)]
pub struct JobAnswer {
    /// Those of [`Design::rows`](fencepost_job::Design::rows), and all faults together if that adds a harm here or with the fix.
    pub rows: Vec<JobRow>,
    /// It ends every harm, or else as much as an edit can.
    pub fix: Option<JobFix>,
    /// If the fix adds a key: the best lines without one, each with the harm that it must accept.
    pub without_key: Vec<JobFix>,
    /// The first candidate for a whole fix that a limit has kept from being judged.
    pub unchecked: Option<Vec<Job>>,
    /// Whether a limit has ended the search for a whole fix, perhaps before any edit.
    pub is_fix_cut_off: bool,
    /// Those that end the most harms come first.
    pub questions: Vec<JobQuestion>,
    pub lock: Option<LostLock>,
}

#[derive(Clone, Debug)]
pub struct JobRow {
    pub faults: Vec<Fault>,
    /// The violated properties, each with a counterexample that needs only these faults.
    pub violations: Vec<PropertyResult>,
    /// Whether a limit has left some other property open.
    pub is_undecided: bool,
}

impl JobRow {
    /// For a message, that row has a redelivery too.
    pub fn is_of_lost_lock(&self) -> bool {
        matches!(
            self.faults[..],
            [Fault::LostLock] | [Fault::LostLock, Fault::Redelivery]
        )
    }

    pub fn has(&self, property: &str) -> bool {
        self.violations.iter().any(|row| row.name() == property)
    }
}

#[derive(Clone, Debug)]
pub struct JobFix {
    pub jobs: Vec<Job>,
    pub edits: Vec<Edit>,
    /// The harm that is left, though only after a fault.
    pub remaining: Option<Harm>,
    /// Its column of the table, with the rows of [`JobAnswer::rows`].
    pub rows: Vec<JobRow>,
}

/// A restatement that ends some harm.
#[derive(Clone, Debug)]
pub struct JobQuestion {
    pub restatement: Restatement,
    pub ends: Vec<Harm>,
}

/// Which faults lose a named lock.
#[derive(Debug)]
pub struct LostLock {
    pub plan: Arc<CheckPlan>,
    /// The first has no fault. If that loses the lock, there is no other.
    pub rows: Vec<StorageRow>,
    /// The counterexample without any fault.
    pub without_fault: Option<PropertyResult>,
    /// The options that end it.
    pub repair: Vec<Override>,
}
