//! [`Place`]: a step, with its job.

use crate::job::{Job, Position};
use crate::operation::Operation;

/// A step of one of the jobs.
#[derive(Clone, Copy)]
pub(super) struct Place<'a> {
    pub job: &'a Job,
    /// The index of the job.
    pub index: usize,
    pub step: usize,
}

impl<'a> Place<'a> {
    pub(super) fn has(&self, test: impl Fn(&Operation) -> bool) -> bool {
        self.job.steps[self.step].has(test)
    }

    pub(super) fn positions(self) -> impl Iterator<Item = Position> + 'a {
        let all = self.job.positions();
        all.filter(move |position| position.step == self.step)
    }
}
