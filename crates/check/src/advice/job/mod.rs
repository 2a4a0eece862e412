//! What a report on jobs adds to the verdicts: the table of faults, the corrected lines, and the faults that lose a named lock.
//!
//! The verdicts are about all faults together. So the table changes the exit code only if a limit has stopped their search.

pub(crate) mod answer;
mod assessor;
mod fix;

use answer::{JobAnswer, JobRow};
use assessor::Assessor;
use fencepost_job::Design;

use crate::advice::storage::lost_lock;
use crate::run::session::Session;
use crate::verdict::result::CheckResult;
use crate::verdict::status::Conclusion;

/// For a check of one configuration with jobs. It also moves the harm of the earliest row to the front.
pub fn advise_on_jobs(check: &mut CheckResult, wants_fix: bool, session: &mut Session) {
    let (Some(translation), None) = (check.plan.model.jobs.clone(), &check.error) else {
        return;
    };
    let design: &Design = &translation.design;
    let mut assessor = Assessor::new(check, session);
    let harms = Vec::from_iter(
        design
            .harms()
            .filter(|harm| check.rows().any(|row| row.name() == harm.name())),
    );
    let mut rows = assessor.table(design, &harms);
    let mut answer = JobAnswer::default();
    if wants_fix && check.conclusion_without_warnings() == Conclusion::Fails {
        assessor.renew_limit();
        fix::search(&mut answer, check, design, &mut assessor);
    }
    if let Some(fix) = &mut answer.fix {
        let fixed = Design {
            jobs: fix.jobs.clone(),
            ..design.clone()
        };
        assessor.renew_limit();
        fix.rows = assessor.table(&fixed, &harms);
    }
    let fixed = answer.fix.as_mut().map(|fix| &mut fix.rows);
    let mut columns = Vec::from_iter([&mut rows].into_iter().chain(fixed));
    if design.faults.len() > 1 && columns.iter().all(|column| repeats_last(column)) {
        for column in &mut columns {
            column.pop();
        }
    }
    answer.lock = (check.plan.named_lock.as_ref()).map(|lock| lost_lock::of(lock, session));
    let first_row = |name: &str| {
        rows.iter()
            .position(|row: &JobRow| row.has(name))
            .unwrap_or(usize::MAX)
    };
    check
        .properties
        .sort_by_cached_key(|id, _| first_row(id.name()));
    check.job_answer = Some(JobAnswer { rows, ..answer });
}

/// Whether the last row, that of all faults together, only repeats the harms of the others.
fn repeats_last(rows: &[JobRow]) -> bool {
    rows.split_last().is_some_and(|(together, others)| {
        let mut harms = together.violations.iter();
        !together.is_undecided && harms.all(|harm| others.iter().any(|row| row.has(harm.name())))
    })
}
