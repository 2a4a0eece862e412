//! [`Lines`] formats the jobs that a report suggests, so that the user can paste them.
//!
//! A *job* is the user's code, described in one line such as `on request: lock; write row; unlock`.

use fencepost_check::job::JobCheck;
use fencepost_job_line::Job;
use fencepost_output::block::{Block, Field, Item};

/// Fills the field `Job` with the lines that were checked.
pub(crate) fn add_own(check: &JobCheck, block: &mut Block) {
    let jobs = check.plan.jobs.design.jobs.iter();
    block.add(Field::Job, jobs.map(|job| Item::Code(job.to_string())));
}

/// Writes jobs as the user has given them: as options, or as entries of `jobs` in a file.
pub(super) struct Lines {
    /// Whether the user gave the jobs with `--job`, and not in a file.
    pub is_option: bool,
}

impl Lines {
    pub(super) fn of(&self, jobs: &[Job]) -> Vec<Item> {
        let line = |job: &Job| {
            if self.is_option {
                format!("--job '{job}'")
            } else {
                format!("\"{job}\",")
            }
        };
        jobs.iter().map(line).map(Item::Code).collect()
    }
}
