//! When a thread is at work, and what the report advises.

use super::fixtures::{assert_check, assert_proved, model};
use crate::process::{check_text, shows};

#[test]
fn the_cause_names_the_thread_at_work() {
    let release = "A's handler frees the lock at tick 0 while A's thread `main` is still working, at `wait 2`";
    assert_check(&model("soundness/work-leader-without-drop"), 1, &[release]);
    let overlap = "A's thread `job` is still working, at `wait 9`";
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
        assert_check(
            text,
            3,
            &["add `under`", ", background`", "belief-overlap unknown"],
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
    assert_check(&renewer, 1, &[fix]);
    let fixed = renewer.replace("thread job, stopped", fix);
    assert_check(&fixed, 0, &["the background thread `job` does no work"]);
    assert_proved(&fixed, "belief-overlap");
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
    let fixed = model("soundness/work-plain-job-fixed");
    shows(
        &check_text(&fixed, &options),
        0,
        &["any number", "belief-overlap never"],
    );
}

#[test]
fn a_thread_that_begins_by_asking_inherits_no_work() {
    let text = model("soundness/work-not-in-the-release-of-a-second-lock");
    assert_proved(&text, "belief-overlap");
    let working = text.replace("  ask: ", "  pay: effect pay for me\n  ask: ");
    assert_check(&working, 1, &["belief-overlap violated"]);
}
