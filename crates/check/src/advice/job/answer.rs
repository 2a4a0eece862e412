//! [`JobAnswer`]: the table, the fix and the named lock of a check of jobs.

use fencepost_job::{Edit, Fault, Harm, Job};

use crate::advice::storage::lost_lock::LostLock;
use crate::verdict::result::PropertyResult;

#[derive(Debug, Default)]
pub struct JobAnswer {
    /// No fault, each fault alone, and all together if that adds a harm.
    pub rows: Vec<JobRow>,
    /// It ends every harm, or else as much as an edit can.
    pub fix: Option<JobFix>,
    /// If the fix adds a key: the best lines without one, each with the harm that it must accept.
    pub without_key: Vec<JobFix>,
    /// The first candidate for a whole fix that a limit has kept from being judged.
    pub unchecked: Option<Vec<Job>>,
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
    /// Its column of the table.
    pub rows: Vec<JobRow>,
}
