//! The check of jobs. It shares the options and the limits of a model's check, but has its own plan, search and result.
//!
//! 1. `plan`: a [`JobPlan`] for each configuration of a file, which the crate's module `plan` makes.
//! 2. `assess`: the verdicts and the table of faults, from the searches of `searcher`. They make a [`JobCheck`].
//! 3. `fix`, `questions` and `lost_lock`: the advice, which changes no exit code.
//!
//! A *job* is the user's description of some work as one line of steps, such as `lock; read row; write row; unlock`. A *named lock*
//! is a real lock's model that the user gives beside the jobs. *Expectations* are the verdicts that a variant in a file says it has.
//! An *omission* is an error in the jobs that does not stop the search, but prevents a pass.

mod assess;
mod fix;
mod lost_lock;
pub(crate) mod plan;
mod questions;
mod result;
mod searcher;

use std::sync::Arc;

use fencepost_job_line::{Fault, Harms};
use fencepost_loader::{Override, jobs};

pub use assess::{Assessment, JobRow, Violation};
pub use lost_lock::LostLock;
pub use plan::JobPlan;
pub use result::{JobAdvice, JobCheck, JobQuestion, JobVerdict};
pub use searcher::SearchWork;

use crate::run::session::Session;
use crate::verdict::status::Conclusion;
use searcher::Searcher;

/// Checks one configuration. It leaves out the slow part of the advice, which is [`complete_lock_rows`].
///
/// If a fix is searched for, `before_fix` first gets the final verdicts.
///
/// # Errors
/// The error of `before_fix`.
pub fn check_jobs<E>(
    plan: &JobPlan,
    wants_fix: bool,
    session: &mut Session,
    before_fix: impl FnOnce(&JobCheck) -> Result<(), E>,
) -> Result<JobCheck, E> {
    let mut plan = plan.clone();
    let lock = (plan.named_lock.as_ref()).map(|lock| lost_lock::without_fault(lock, session));
    // `only-fault` cannot turn off a loss of the lock that needs no fault.
    let faults = &mut plan.jobs.design.faults;
    if lock
        .as_ref()
        .is_some_and(|lock| !lock.holds_without_fault())
        && !faults.contains(&Fault::LostLock)
    {
        faults.insert(0, Fault::LostLock);
        // The commands and schedules of the report do not name the lock, but must have this fault too.
        plan.overrides.retain(|own| own.key() != jobs::ONLY_FAULT);
        plan.overrides
            .push(Override::new(jobs::ONLY_FAULT, &jobs::only_fault(faults)));
    }
    let plan = Arc::new(plan);
    let mut searcher = Searcher::new(session, &plan.jobs);
    let mut assessment = if plan.jobs.is_ambiguous || plan.properties.is_empty() {
        Assessment::default()
    } else if plan.checks_expectations() {
        searcher.verdicts(&plan.jobs.design, plan.properties, Harms::NONE)
    } else {
        searcher.assess(&plan.jobs.design, plan.properties, plan.decisive())
    };
    if lock.as_ref().is_some_and(LostLock::is_lost_without_fault) {
        assessment.put_lost_lock_first();
    }
    let mut check = JobCheck {
        plan,
        assessment,
        advice: JobAdvice::default(),
        lock,
        searches: Vec::new(),
    };
    if wants_fix
        && !check.plan.checks_expectations()
        && check.plan.jobs.omissions.is_empty()
        && check.conclusion_without_warnings() == Conclusion::Fails
    {
        check.searches.clone_from(&searcher.searches);
        before_fix(&check)?;
        let mut advice = fix::search(&check, &mut searcher);
        advice.questions = questions::search(&check, advice.fix.as_ref(), &mut searcher);
        check.advice = advice;
    }
    check.searches = searcher.searches;
    Ok(check)
}

/// Adds the rows of the faults, if a lock is named beside the jobs.
pub fn complete_lock_rows(check: &mut JobCheck, session: &mut Session) {
    if let Some(lock) = &mut check.lock
        && !check.plan.checks_expectations()
    {
        lock.add_rows(session);
    }
}
