//! The released way to measure a margin, from jobs and runs.

use fencepost_check::released::{Job, JobExt, Run, check_of};
use fencepost_check::{CheckPlan, omitted};

use super::{Margin, Plan, Range};

impl<'a> Plan<'a> {
    /// [`Plan::bisect`], where `search` runs the jobs of one configuration.
    ///
    /// # Errors
    /// The first error of `search`.
    pub fn measure<E>(
        self,
        range: Range,
        search: impl Fn(&[Job]) -> Result<Vec<Run>, E>,
    ) -> Result<Margin<'a>, E> {
        let run = |plan: &CheckPlan| {
            let runs = search(&Job::all_of(plan))?;
            Ok(runs
                .split_first()
                .map(|(first, others)| check_of(first, others)))
        };
        self.bisect(range, |plan| {
            let check = run(&plan)?;
            match check
                .as_ref()
                .and_then(|check| omitted::plan_after(&plan, check))
            {
                Some(whole) => run(&whole),
                None => Ok(check),
            }
        })
    }
}
