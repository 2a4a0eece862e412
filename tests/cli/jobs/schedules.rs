//! Schedules of jobs: those that `check` saves, those that users write, and those of earlier releases.

use std::process::Output;

use super::{OUTBOX, check};
use crate::process::{directory_with, fencepost_in, shows, stdout};

const COUNTER: &str = "on request: lock; read row; write row; unlock";

pub(super) fn run_text(schedule: &str, options: &[&str]) -> Output {
    let directory = directory_with(&[("schedule.toml", schedule)]);
    fencepost_in(
        directory.path(),
        &[&["run", "schedule.toml"], options].concat(),
    )
}

fn run(jobs: &[&str], path: &[&str]) -> Output {
    run_text(
        &format!("model = 'ideal-lock'\nset = {{ jobs = {jobs:?} }}\npath = {path:?}\n"),
        &[],
    )
}

#[test]
fn a_saved_schedule_has_the_users_steps_and_runs() {
    let schedule = stdout(&check(
        OUTBOX,
        "--property duplicate-effect --trace-format schedule",
    ));
    for entry in [
        "\"B: starts the same work as A\",",
        "\"A: skip if done\",",
        "# mail: sent again",
    ] {
        assert!(schedule.contains(entry), "{schedule}");
    }
    shows(
        &run_text(&schedule, &[]),
        1,
        &["A finds no deduplication record at `skip if done`"],
    );
    shows(
        &run_text(&schedule, &["--property", "lost-work"]),
        0,
        &["tolerated"],
    );
    shows(
        &run_text(&schedule, &["--set", "only-fault=none"]),
        2,
        &["cannot happen at this point"],
    );
}

#[test]
fn a_schedule_that_stops_early_is_continued_without_faults() {
    let start = [
        "A: starts job 1",
        "b:  Starts job 1",
        "A: lock",
        "A: read row",
    ];
    shows(
        &run(&[COUNTER], &start),
        0,
        &["B: write row (row: v2 from v1)"],
    );
    let overtaken = [&start[..], &["A: loses the lock", "B: lock", "B: read row"]].concat();
    shows(&run(&[COUNTER], &overtaken), 1, &["which is lost"]);
}

#[test]
fn a_mistake_in_a_path_gets_an_error_that_names_it() {
    for (path, message) in [
        (&["A: lock"][..], "does not start any worker"),
        (&["lock"], "needs a worker and a step"),
        (&["B: starts job 1"], "the next worker to start is A"),
        (&["A: starts job 2"], "no such job"),
        (
            &["A: starts job 1", "B: starts the same work as A"],
            "cannot handle the same request",
        ),
        (
            &["A: starts job 1", "A: write row"],
            "the possible entries are `A: lock`",
        ),
        (&["A: starts job 1", "Z: lock"], "cannot happen"),
        (
            &["0 system: start-job-1", "0 system: write-row (a = 1)"],
            "cannot happen",
        ),
        (&[], "1 to 2000 steps"),
    ] {
        shows(&run(&[COUNTER], path), 2, &[message]);
    }
}

#[test]
fn a_schedule_of_release_0_12_reads_an_old_value_from_a_replica() {
    let path = [
        "0 system: start-job-1",
        "0 system: read-a-b-from-replica (a = 1, old-a = 0)",
        "0 system: write-a (a = 1)",
        "0 system: start-job-1",
        "0 system: read-a-b-from-replica (a = 2, old-a = 1)",
        "0 system: write-a (a = 2)",
    ];
    let jobs = [
        "on request: read a, b from replica; write a",
        "on request: write b",
    ];
    shows(&run(&jobs, &path), 1, &["has not seen A's update of `a`"]);
}

#[test]
fn a_schedule_of_release_0_12_numbers_its_late_request_after_two_workers() {
    let path = [
        "0 system: start-job-1",
        "0 system: lock (a = 1)",
        "0 system: read-a (a = 1)",
        "0 system: fault, late request",
        "0 system: start-job-1",
        "0 system: lock (a = 2)",
        "0 system: read-a (a = 2)",
        "0 system: write-b (a = 2)",
        "0 system: write-b (a = 3)",
    ];
    let jobs = [
        "on request: lock; read a; write b; unlock",
        "on request: write a",
    ];
    shows(
        &run(&jobs, &path),
        1,
        &["after a later acquisition of the lock"],
    );
}
