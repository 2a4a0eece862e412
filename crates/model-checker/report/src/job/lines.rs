//! [`Lines`]: the jobs that a report prints to be pasted.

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
