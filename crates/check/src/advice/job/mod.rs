//! What a report on jobs adds to their table: the corrected lines with their column, the restatements, and the faults that lose a named lock.

mod fix;
pub(crate) mod lost_lock;
mod questions;

use fencepost_job::Harm;
use fencepost_search::meter::Purpose;

use crate::run::session::Session;
use crate::table::job::answer::JobRow;
use crate::table::job::assessor::Assessor;
use crate::table::job::column;
use crate::verdict::result::CheckResult;
use crate::verdict::status::Conclusion;

/// For a check with a table of jobs. It leaves out the slow part, the [rows of a named lock](lost_lock::complete_lock_rows).
pub fn advise_on_jobs(check: &mut CheckResult, wants_fix: bool, session: &mut Session) {
    let has_failed = check.conclusion_without_warnings() == Conclusion::Fails;
    let failures = check.job_failures().into_iter();
    let harms = Vec::from_iter(failures.filter_map(|row| Harm::named(row.name())));
    let (Some(mut answer), Some(jobs)) = (check.job_answer.take(), &check.plan.model.jobs) else {
        return;
    };
    let design = &jobs.design;
    if wants_fix && has_failed {
        let assessor = &mut Assessor::new(check, design, session);
        fix::search(&mut answer, design, assessor);
        assessor.end_part(design, Purpose::Fix);
        answer.questions = questions::search(design, &harms, assessor);
        assessor.end_part(design, Purpose::Fix);
        if let Some(fix) = &mut answer.fix {
            fix.rows = column::rows(assessor, &design.with_jobs(&fix.jobs));
        }
    }
    let fixed = answer.fix.as_mut().map(|fix| &mut fix.rows);
    let mut columns = Vec::from_iter([&mut answer.rows].into_iter().chain(fixed));
    if design.faults.len() > 1 && columns.iter().all(|column| repeats_last(column)) {
        for column in &mut columns {
            column.pop();
        }
    }
    answer.lock =
        (check.plan.named_lock.as_ref()).map(|lock| lost_lock::without_fault(lock, session));
    check.job_answer = Some(answer);
}

/// Whether the last row, that of all faults together, only repeats the harms of the others.
fn repeats_last(rows: &[JobRow]) -> bool {
    rows.split_last().is_some_and(|(together, others)| {
        let mut harms = together.violations.iter();
        !together.is_undecided && harms.all(|harm| others.iter().any(|row| row.has(harm.name())))
    })
}
