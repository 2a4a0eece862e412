//! [`Results`]: everything that one report is about.

use std::slice;

use fencepost_check::job::JobCheck;
use fencepost_check::{CheckResult, Conclusion};

/// Each check is that of one configuration. The checks of one file follow each other.
#[derive(Clone, Copy, Debug)]
pub struct Results<'a> {
    pub models: &'a [CheckResult],
    pub jobs: &'a [JobCheck],
}

impl<'a> Results<'a> {
    pub fn of_models(models: &'a [CheckResult]) -> Results<'a> {
        Results { models, jobs: &[] }
    }

    pub fn of_model(check: &'a CheckResult) -> Results<'a> {
        Results::of_models(slice::from_ref(check))
    }

    pub fn of_jobs(jobs: &'a [JobCheck]) -> Results<'a> {
        Results { models: &[], jobs }
    }

    /// The worst result of any check. A worker of a cluster has no checks, which is not a pass.
    pub fn conclusion(self) -> Conclusion {
        let conclusions = self
            .models
            .iter()
            .map(CheckResult::conclusion)
            .chain(self.jobs.iter().map(JobCheck::conclusion));
        conclusions.max().unwrap_or(Conclusion::Unknown)
    }

    pub fn was_interrupted(self) -> bool {
        self.models.iter().any(CheckResult::was_interrupted)
            || self.jobs.iter().any(JobCheck::was_interrupted)
    }

    /// The checks of each file of jobs.
    pub fn job_files(self) -> impl Iterator<Item = &'a [JobCheck]> {
        self.jobs
            .chunk_by(|one, next| one.plan.is_variant_beside(&next.plan))
    }

    pub(crate) fn len(self) -> usize {
        self.models.len() + self.jobs.len()
    }

    /// The name and the origin of each check's file.
    pub(crate) fn names(self) -> impl Iterator<Item = (&'a str, &'a str)> {
        let jobs = self
            .jobs
            .iter()
            .map(|check| (&*check.plan.name, &*check.plan.file.origin));
        jobs.chain(
            self.models
                .iter()
                .map(|check| (&*check.plan.name, &*check.plan.origin)),
        )
    }
}
