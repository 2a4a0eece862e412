//! [`Resumable`]: a search in one process that can be continued after it has used up the states that it was allowed.
//!
//! The *exploration* visits the states, and can be suspended so that another search can run. A
//! *lasso* is the counterexample to a liveness property: a path that ends in a cycle. The search
//! looks for lassos during the exploration too, because a lasso can end it early. The *goal* says
//! when the search may end.

use std::sync::Arc;

use super::explore::{Exploration, Summary};
use super::goal::Goal;
use super::job::Job;
use crate::failure::Failure;
use crate::findings::{Findings, Stop};

pub(crate) struct Resumable {
    job: Arc<Job>,
    exploration: Exploration,
    /// The lassos that were found before the end of the exploration.
    loops: Findings,
    /// The number of states when the search last looked for lassos.
    examined: u64,
    /// The part of the exploration that earlier runs have reported as their work.
    counted: Summary,
}

/// The result of one run.
pub(crate) struct Outcome {
    pub(crate) findings: Findings,
    /// Present if the search can go on.
    pub(crate) rest: Option<Resumable>,
}

impl Resumable {
    pub(super) fn new(job: Arc<Job>) -> Resumable {
        Resumable {
            exploration: Exploration::new(&job),
            job,
            loops: Findings::default(),
            examined: 0,
            counted: Summary::default(),
        }
    }

    /// Gives this search another goal, which must have the same [mode](Goal::mode).
    pub(crate) fn with_goal(mut self, goal: Goal) -> Option<Resumable> {
        let job = Arc::get_mut(&mut self.job).filter(|job| job.goal.mode == goal.mode)?;
        job.goal = goal;
        Some(self)
    }

    /// Explores until the search ends or is suspended.
    pub(crate) fn run(mut self) -> Result<Outcome, Failure> {
        // `result` says whether the lassos found so far allow the search to end. The callback stops
        // the exploration in that case, and at an error.
        let (job, mut result) = (&self.job, Ok(false));
        self.exploration = self.exploration.run(job, None, None, &mut |store, edges| {
            // Without the log of edges, each look for lassos covers all states again, so the next
            // look waits until the number of states has doubled.
            if edges.is_some() || store.len() >= 2 * self.examined {
                self.examined = store.len();
                result = job.find_early_lassos(store, edges, &mut self.loops);
            }
            result != Ok(false)
        })?;
        let has_loops = result? || !self.loops.violations.is_empty();
        let summary = self.exploration.summary();
        summary.count_since(&self.counted);
        let findings = job.sum_up(&summary);
        // A search that has stopped early can only go on if it has not found anything: a lasso, a
        // failed assumption of the compiler (`is_void`), a violation of safety (`first`), or an
        // error.
        let has_news = has_loops
            || job.is_void()
            || !summary.first.is_empty()
            || !summary.failed_states.is_empty();
        if summary.is_suspended || findings.stop == Stop::Answered && !has_news {
            self.counted = summary;
            let rest = Some(self);
            return Ok(Outcome { findings, rest });
        }
        let explored = self.exploration.finish();
        Ok(Outcome {
            findings: job.conclude(explored.store, &summary, explored.edges, self.loops)?,
            rest: None,
        })
    }
}
