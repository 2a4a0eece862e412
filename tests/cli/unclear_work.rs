//! An annotation counts, or the report says that it does not.

use super::fixtures::{assert_check, assert_proved, model};
use crate::process::{check_text, shows};

fn error_at(text: &str, line: &str, message: &str) -> String {
    let number = text.lines().position(|it| it.contains(line)).unwrap() + 1;
    format!("error: {message} --> model.toml:{number}:")
}

#[test]
fn a_reader_beside_a_writer_fails() {
    let text = model("cli/models/reader-beside-writer");
    assert_check(&text, 1, &["FAILED (violated: belief-overlap"]);
    assert_proved(
        &text.replace("rlock from 1", "rlock from 2"),
        "belief-overlap",
    );
}

#[test]
fn a_handler_at_work_fails() {
    let text = model("soundness/work-in-a-handler");
    assert_check(
        &text,
        1,
        &["A's handler does its work", "remove its `under`"],
    );
}

#[test]
fn a_request_for_another_lock_is_work() {
    for name in [
        "work-in-a-handler-that-takes-another-lock",
        "work-on-another-lock-after-an-inner-section",
    ] {
        let text = model(&format!("soundness/{name}"));
        assert_check(&text, 1, &["belief-overlap violated"]);
    }
}

#[test]
fn a_request_for_the_lock_does_not_hide_the_later_work_of_a_remote_job() {
    let text =
        model("cli/models/remote-job").replace("work: under", "work: under\n      lock.release");
    let error = error_at(
        &text,
        "work: under",
        "this `under` does not start any work under the lock",
    );
    assert_check(&text, 3, &[&error, "belief-overlap unknown"]);
    let only_releases = text.replace(
        "      wait 1..9\ndone: drop\n",
        "      drop\ndone: wait 1\n",
    );
    shows(
        &check_text(&only_releases, &["--deny-warnings", "--verbose"]),
        0,
        &["belief-overlap never"],
    );
}

#[test]
fn a_job_without_end_is_found() {
    let text = model("soundness/work-without-end");
    shows(
        &check_text(&text, &["--property", "belief-without-end"]),
        1,
        &[
            "FAILED (violated: belief-without-end",
            "thread `job` is still working",
            "Stop `job`",
        ],
    );
    let fixed = model("soundness/work-without-end-fixed");
    assert_proved(&fixed, "belief-without-end");
}

#[test]
fn an_under_without_effect_prevents_a_proof() {
    for (name, reason) in [
        (
            "background-with-under",
            "the thread `keeper` is declared as `background`",
        ),
        ("remote-job", "no client on the same node has a `hold`"),
    ] {
        let text = model(&format!("cli/models/{name}"));
        let error = error_at(
            &text,
            "work: under",
            "this `under` does not start any work under the lock",
        );
        assert_check(
            &text,
            3,
            &[
                &error,
                reason,
                "foreign-release unknown",
                "belief-overlap unknown",
                "belief-without-end unknown",
            ],
        );
    }
}

#[test]
fn a_check_of_all_variants_counts_the_unknown_verdicts_and_states_the_assumptions() {
    let text = model("cli/models/background-with-under")
        + "[[variant]]\nname = 'default'\n[variant.expect]\ngrant-overlap = 'proved'\ndouble-grant = 'proved'\n\
           belief-overlap = 'proved'\nbelief-without-end = 'proved'\nstuck-lock = 'proved'\n";
    let phrases = [
        "3 of 7 verdicts in 1 variant are unknown",
        "the background thread `keeper` does no work",
    ];
    assert_check(&text, 3, &phrases);
}

#[test]
fn a_background_thread_may_name_the_grant_that_it_releases() {
    let text = model("cli/models/background-with-under")
        .replace("wait 1..9\n  done: drop", "lock.release");
    let text = text.replace(
        "start keeper\n        wait 2\n  free: drop\n        lock.release",
        "wait 2\n  free: drop\n        start keeper",
    );
    shows(
        &check_text(&text, &["--deny-warnings", "--verbose"]),
        0,
        &["belief-overlap never"],
    );
}

#[test]
fn the_annotation_that_an_error_suggests_for_a_second_lock_decides_the_check() {
    let text = model("cli/models/two-locks");
    let message = "the thread `pool` does not say whether it works under `lock.lead`";
    assert_check(
        &text,
        3,
        &[
            &error_at(&text, "thread pool", message),
            "belief-overlap unknown",
        ],
    );
    let stated = text
        .replace(
            "claim: want lock.row",
            "claim: under lock.lead\n         want lock.row",
        )
        .replace(
            "done:  due = no",
            "done:  due = no\n         drop lock.lead",
        );
    assert_check(&stated, 1, &["belief-overlap violated"]);
    let fixed = stated.replace("wait 3", "wait until not due");
    shows(
        &check_text(&fixed, &["--deny-warnings", "--verbose"]),
        0,
        &["belief-overlap never"],
    );
}

#[test]
fn the_scope_says_where_work_is_assumed_to_end() {
    let contender = model("soundness/work-not-inherited-by-a-contender");
    assert_check(
        &contender,
        0,
        &["after its `want`, the thread `keeper` works only from `hold` to `drop`"],
    );
    let handler = model("soundness/work-not-in-a-handler-that-releases-two-locks");
    let assumption = "a request by which a handler manages the lock does no other work";
    assert_check(&handler, 0, &[assumption]);
    let timed = model("soundness/work-job-outlasts-timer-fixed");
    assert_check(
        &timed,
        0,
        &["a client believes that it holds the lock only until its timer ends"],
    );
    let semaphore = model("soundness/work-plain-job-fixed");
    let service = &semaphore[semaphore.find("state").unwrap()..semaphore.find("[client").unwrap()];
    let permits = "state\n  holders: shared grant at most 2\noperation acquire\n  refuse if length of holders is 2\n  \
                   push caller to holders\noperation release\n  remove caller from holders\n'''\n";
    assert_check(
        &semaphore
            .replace(service, permits)
            .replace("copies = 2", "copies = 3"),
        0,
        &["the threads of a client share one permit"],
    );
}

#[test]
fn a_thread_that_only_takes_the_lock_is_told_about_background() {
    let text = model("soundness/work-leader-without-drop");
    assert_check(
        &text,
        1,
        &[
            "If the thread only takes the lock and tells other code",
            "`thread main, background`",
        ],
    );
}

#[test]
fn a_lock_that_is_taken_while_a_job_runs_must_be_stated() {
    let text = model("cli/models/later-lock");
    let with_under = text.replace("  wait until due", "  under lock.readers\n  wait until due");
    let indirect = text
        .replace("start flusher", "start pool\n         wait 3")
        .replace(
            "thread flusher",
            "thread pool, stopped\n  start flusher\n\nthread flusher",
        );
    let not_started = text
        .replace("         start flusher\n", "")
        .replace("flusher, stopped", "flusher")
        .replace("work: wait", "work: under lock.readers\n        wait");
    for text in [&text, &with_under, &indirect, &not_started] {
        let message = "the thread `flusher` does not say whether it works under `lock.writer`";
        assert_check(
            text,
            3,
            &[
                &error_at(text, "thread flusher", message),
                "belief-overlap unknown",
            ],
        );
    }
    let stated = text.replace("work: wait", "work: under lock.writer\n        wait");
    assert_check(&stated, 1, &["belief-overlap violated"]);
}

#[test]
fn a_job_need_not_state_a_lock_that_it_inherits_or_never_meets() {
    let text = model("cli/models/later-lock");
    let inherits = text.replace("         start flusher\n", "").replace(
        "wait 2",
        "start flusher\n         wait until flusher is stopped",
    );
    let first = |lines| text.replace("  up: ", &format!("         {lines}\n  up: "));
    for text in [
        inherits,
        first("stop flusher"),
        first("due = yes\n         wait until flusher is stopped"),
    ] {
        assert_proved(&text, "belief-overlap");
    }
}
