//! Writes the field `Lock` in the report on jobs. If the user names a real lock, such as
//! `redis-single`, this field says which faults make a worker lose that lock, with the user's
//! durations.
//!
//! The results come from a table with one *row* for each single fault. A row's `as_it_is` is its
//! result without a fix, and a *repair* is a change of settings that prevents the loss.

use fencepost_check::Cell;
use fencepost_check::job::LostLock;
use fencepost_document::wording::joined;
use fencepost_job_line::{Design, Job};
use fencepost_loader::Override;

use crate::counterexample::explanation;
use crate::storage::assumptions::works;
use crate::storage::table::condition;

pub(super) fn sentence(lost: &LostLock, design: &Design) -> String {
    let (name, model) = (&lost.plan.name, &lost.plan.model);
    // Describes the faults whose result passes `test`, or returns `None` if there are none.
    let conditions = |test: fn(Cell) -> bool| {
        let rows = lost.rows.iter().filter(|row| test(row.as_it_is));
        Some(joined(rows.map(condition).collect(), "or")).filter(|text| !text.is_empty())
    };
    let longest = model.work.as_ref().and_then(|work| work.longest.as_deref());
    let job = longest.map(|time| {
        format!(
            "For a job that {} (`work`), ",
            works(time, model.program.timing.is_some())
        )
    });
    let mut text = job.unwrap_or_default();
    text += &match conditions(|cell| matches!(cell, Cell::Violates(_))) {
        Some(conditions) => format!("{name} is lost {conditions}."),
        None if lost.awaits_rows() => {
            format!("it is not yet known which faults make a worker lose {name}.")
        }
        None => format!("none of the faults that have a result makes a worker lose {name}."),
    };
    // The later sentences of the cause are about the row of `--storage`, which the job may not have.
    let loss = lost
        .without_fault
        .as_ref()
        .and_then(explanation::loss_of_lock);
    text.extend(loss.map(|sentences| format!(" {sentences}")));
    if !lost.repair.is_empty() {
        let options = Vec::from_iter(lost.repair.iter().map(Override::argument));
        text += &format!(
            " `--set {}` prevents that (checked).",
            options.join(" --set ")
        );
    }
    text.extend(
        conditions(|cell| matches!(cell, Cell::Undecided | Cell::Error))
            .map(|open| format!(" It is not known whether the lock is lost {open}.")),
    );
    if design.jobs.iter().any(Job::nests_locks) {
        text += " The time spent waiting for a second lock counts as part of `work`.";
    }
    text
}
