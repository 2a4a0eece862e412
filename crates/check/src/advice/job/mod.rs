//! What a report on jobs adds to their table: the corrected lines with their column, the restatements, and the faults that lose a named lock.

mod fix;
mod lost_lock;
mod questions;

use fencepost_job::{Design, Harm};

use crate::run::session::Session;
use crate::table::job::answer::JobRow;
use crate::table::job::assessor::Assessor;
use crate::table::job::checked_harms;
use crate::verdict::result::CheckResult;
use crate::verdict::status::Conclusion;

/// For a check with a table of jobs.
pub fn advise_on_jobs(check: &mut CheckResult, wants_fix: bool, session: &mut Session) {
    let has_failed = check.conclusion_without_warnings() == Conclusion::Fails;
    let failures = check.job_failures().into_iter();
    let harms = Vec::from_iter(failures.filter_map(|row| Harm::named(row.name())));
    let (Some(mut answer), Some(jobs)) = (check.job_answer.take(), &check.plan.model.jobs) else {
        return;
    };
    let design = &jobs.design;
    let mut assessor = Assessor::new(&check.plan, std::mem::take(&mut answer.findings), session);
    if wants_fix && has_failed {
        fix::search(&mut answer, check, design, &mut assessor);
        assessor.renew_limit();
        answer.questions = questions::search(design, &harms, &mut assessor);
    }
    if let Some(fix) = &mut answer.fix {
        let fixed = Design {
            jobs: fix.jobs.clone(),
            ..design.clone()
        };
        assessor.renew_limit();
        fix.rows = assessor.table(&fixed, &checked_harms(check, design));
    }
    let fixed = answer.fix.as_mut().map(|fix| &mut fix.rows);
    let mut columns = Vec::from_iter([&mut answer.rows].into_iter().chain(fixed));
    if design.faults.len() > 1 && columns.iter().all(|column| repeats_last(column)) {
        for column in &mut columns {
            column.pop();
        }
    }
    answer.lock = (check.plan.named_lock.as_ref()).map(|lock| lost_lock::of(lock, session));
    check.job_answer = Some(answer);
}

/// Whether the last row, that of all faults together, only repeats the harms of the others.
fn repeats_last(rows: &[JobRow]) -> bool {
    rows.split_last().is_some_and(|(together, others)| {
        let mut harms = together.violations.iter();
        !together.is_undecided && harms.all(|harm| others.iter().any(|row| row.has(harm.name())))
    })
}
