//! [`Lines`]: the jobs that a report prints to be pasted.

use fencepost_check::job::JobCheck;
use fencepost_job_line::Job;

use crate::output::block::Block;

/// Fills the field `Job` with the lines that were checked.
pub(crate) fn add_own(check: &JobCheck, block: &mut Block) {
    block.jobs = Vec::from_iter(check.plan.jobs.design.jobs.iter().map(Job::to_string));
    block.pasted.extend_from_slice(&block.jobs);
}

/// Writes jobs as the user has given them: as options, or as entries of `jobs` in a file.
pub(super) struct Lines {
    pub is_option: bool,
    pub written: Vec<String>,
}

impl Lines {
    pub(super) fn of(&mut self, jobs: &[Job]) -> Vec<String> {
        let line = |job: &Job| {
            if self.is_option {
                format!("--job '{job}'")
            } else {
                format!("\"{job}\",")
            }
        };
        let lines = Vec::from_iter(jobs.iter().map(line));
        self.written.extend_from_slice(&lines);
        lines
    }
}
