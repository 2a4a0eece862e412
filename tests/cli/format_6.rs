//! Threads at work: what format 6 requires, what the report advises, and what older files get.

use crate::process::{check_text, shows, stderr};

pub(super) fn model(path: &str) -> String {
    std::fs::read_to_string(format!("{}/tests/{path}.toml", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

pub(super) fn in_format(number: u8, model: &str) -> String {
    let line = model.lines().find(|it| it.starts_with("format")).unwrap();
    model.replace(line, &format!("format = {number}"))
}

#[track_caller]
pub(super) fn assert_check(model: &str, code: i32, phrases: &[&str]) {
    shows(&check_text(model, &[]), code, phrases);
}

/// A report lists most proofs only with `--verbose`.
#[track_caller]
pub(super) fn assert_proved(model: &str, property: &str) {
    let row = format!("{property} never");
    shows(&check_text(model, &["--verbose"]), 0, &[&row]);
}

#[test]
fn the_cause_names_the_thread_at_work() {
    let release = "A's handler frees the lock at tick 0 while A's thread `main` is still at work, at `wait 2`";
    assert_check(&model("soundness/work-leader-without-drop"), 1, &[release]);
    let overlap = "A's thread `job` is still at work, at `wait 9`";
    assert_check(
        &model("soundness/work-job-outlasts-timer"),
        1,
        &[overlap, "Stop `job`"],
    );
}

#[test]
fn a_pool_thread_must_say_whether_it_works() {
    let pool = model("cli/models/pool-thread");
    let started_early = pool
        .replace("thread pool", "thread pool, stopped")
        .replace("take: want", "take: start pool\n        want");
    for text in [&pool, &started_early] {
        let output = check_text(text, &[]);
        assert_eq!(output.status.code(), Some(2));
        assert!(
            stderr(&output).contains("add `under`") && stderr(&output).contains(", background`")
        );
        assert_check(
            &in_format(5, text),
            0,
            &["belief-overlap unknown", "does not say whether it works"],
        );
        assert_check(
            &text.replace("work: wait", "work: under\n          wait"),
            1,
            &["belief-overlap violated"],
        );
    }
}

#[test]
fn a_renewer_is_proved_with_background_as_an_assumption() {
    let renewer = model("soundness/job-only-renews");
    let fix = "thread job, stopped, background";
    for (format, code) in [(5, 0), (6, 1)] {
        let text = in_format(format, &renewer);
        assert_check(&text, code, &[fix]);
        let fixed = text.replace("thread job, stopped", fix);
        assert_check(&fixed, 0, &["the background thread `job` does no work"]);
        assert_proved(&fixed, "belief-overlap");
    }
}

#[test]
fn a_correct_older_file_keeps_its_exit_code() {
    for name in [
        "job-last-one-drops",
        "job-releases-after-the-work",
        "leader-elected-by-notice",
    ] {
        assert_check(
            &model(&format!("soundness/{name}")),
            0,
            &["belief-overlap unknown", "warning: "],
        );
    }
}

#[test]
fn a_warning_is_at_the_line_of_its_thread() {
    let text = in_format(5, &model("soundness/work-plain-job"));
    let line = text
        .lines()
        .position(|it| it.starts_with("thread task"))
        .unwrap()
        + 1;
    assert_check(
        &text,
        0,
        &[&format!(
            "warning: model.toml:{line}: belief-overlap is unknown"
        )],
    );
}

#[test]
#[ignore = "slow"]
fn work_counts_for_any_number_of_clients() {
    let options = ["--clients=any", "--property=belief-overlap"];
    let broken = model("soundness/work-plain-job").replace("copies = 2", "copies = 1");
    shows(
        &check_text(&broken, &options),
        1,
        &["belief-overlap violated"],
    );
    shows(
        &check_text(&in_format(5, &broken), &options),
        0,
        &["belief-overlap unknown"],
    );
    let fixed = model("soundness/work-plain-job-fixed");
    shows(
        &check_text(&fixed, &options),
        0,
        &["any number", "belief-overlap never"],
    );
}

#[test]
fn a_value_that_is_read_back_for_a_replica_gets_advice_that_works() {
    let text = model("cli/models/read-back-replica");
    assert_check(&text, 1, &["remove `dump: x = db.get at 1`"]);
    assert_check(
        &text.replace("dump:   x = db.get at 1\n", ""),
        0,
        &["lost-update never"],
    );
}

#[test]
fn an_unfinished_job_prevents_a_proof_in_an_older_file() {
    for (name, code) in [
        ("job-checks-and-never-releases", 0),
        ("job-drop-ends-its-starter", 3),
        ("job-ended-by-a-handler", 3),
        ("job-holds-after-its-work", 0),
        ("job-outlives-its-starter", 3),
        ("job-polls-the-lock", 3),
        ("job-with-under", 3),
        ("job-without-drop", 0),
        ("job-without-hold-ends-its-starter", 3),
        ("job-works-after-its-write", 0),
    ] {
        let text = in_format(5, &model(&format!("soundness/{name}")));
        shows(
            &check_text(&text, &["--property", "belief-overlap"]),
            code,
            &["belief-overlap unknown"],
        );
    }
}

#[test]
fn a_thread_that_begins_by_asking_inherits_no_work() {
    let text = model("soundness/work-not-in-the-release-of-a-second-lock");
    assert_proved(&text, "belief-overlap");
    let working = text.replace("  ask: ", "  pay: effect pay for me\n  ask: ");
    assert_check(&working, 1, &["belief-overlap violated"]);
}
