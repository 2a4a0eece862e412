//! What becomes of a grant after an error in the work, and of one that its caller has given up on.

use fencepost_harness::{Report, Status};

use crate::common::{failures, json, run, run_application, worker};

/// `words` are a script of `reported/` and its arguments.
pub(super) fn test(options: &str, words: &str) -> Report {
    let mut words = words.split(' ');
    let script = worker(&format!("reported/{}.py", words.next().unwrap()));
    let command = Vec::from_iter(["python3", "-B", &script].into_iter().chain(words));
    run(&format!("--fork {options}"), &command).unwrap()
}

#[track_caller]
pub(super) fn assert_first_line(report: &Report, expected: &str) {
    let text = report.text();
    assert_eq!(text.lines().next(), Some(expected), "{text}");
}

const LEAK: &str = "Failed: skipped-cleanup.";
const NOTE: &str = "Passed: all findings are minor. Notes: skipped-release.";
const PASS: &str = "Passed: no violation was found.";

#[test]
#[ignore = "needs Redis and Python"]
fn a_cleanup_that_an_error_skips_fails_unless_the_lock_expires() {
    for (options, habits, expected) in [
        ("", "renews skips-release", LEAK),
        ("", "no-expiry skips-release", LEAK),
        ("", "skips-mutex", LEAK),
        ("", "skips-release", NOTE),
        ("", "renews", PASS),
        (
            "",
            "never-releases",
            "Passed: all findings are minor. Notes: no-release.",
        ),
        ("", "renews never-releases", "Failed: leaked-grant."),
        ("--permits 2", "semaphore renews skips-release", LEAK),
        ("--permits 2", "semaphore skips-release", NOTE),
        ("--permits 2", "semaphore renews", PASS),
    ] {
        let options = format!("--workload short --kinds work-error --yields 0 {options}");
        let report = test(&options, &format!("cleanup {habits}"));
        assert_first_line(&report, expected);
        if expected == LEAK {
            assert!(
                report.diagnoses()[0]
                    .repair
                    .as_ref()
                    .unwrap()
                    .contains("`finally`"),
                "{habits}"
            );
        }
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_broken_connection_to_the_store_is_an_error_in_the_work_too() {
    for (habits, expected) in [("renews skips-release", LEAK), ("skips-release", NOTE)] {
        assert_first_line(
            &test(
                "--schedule short,short/A:2:lose-request",
                &format!("cleanup {habits}"),
            ),
            expected,
        );
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_daemon_must_clean_up_after_an_error_in_its_work() {
    for (version, status) in [("buggy", Status::Failed), ("fixed", Status::Passed)] {
        let text = format!(
            "run = 'python3 -B {} {version}'\nlease = '10s'\nevery = '10s'\nsetup = 'redis-cli -u $REDIS_URL SADD todo 1'\n\
             [servers]\nREDIS_URL = 'redis'\n[checks.done]\nquery = 'SCARD done'\nexpect = '1'\n",
            worker("reported/daemon_cleanup.py")
        );
        let report =
            run_application("--fork --kinds work-error --yields 0 --recovery 30s", &text).unwrap();
        assert_eq!(report.status(), status, "{}", report.text());
        let repair = report
            .diagnoses()
            .pop()
            .and_then(|diagnosis| diagnosis.repair);
        assert_eq!(
            repair.is_some_and(|text| text.contains("`finally`")),
            status == Status::Failed,
            "{}",
            report.text()
        );
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn short_work_must_end() {
    let report = run(
        "--schedule short,short/A:2:lose-request",
        &[
            "python3",
            "-B",
            &worker("reported/cleanup.py"),
            "hangs",
            "no-expiry",
        ],
    );
    assert_first_line(&report.unwrap(), "Failed: hung-work.");
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_grant_that_its_caller_has_given_up_on_is_named() {
    for (arguments, expected) in [
        ("buggy 0.35", "Failed: unclaimed-grant."),
        ("buggy 0.55", "Failed: unclaimed-grant."),
        ("fixed 0.35", PASS),
    ] {
        assert_first_line(
            &test("--schedule short,short", &format!("given_up {arguments}")),
            expected,
        );
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn two_holders_are_tolerated_only_if_the_data_is_judged_or_they_are_accepted() {
    let schedule = "--schedule short,short/A:3:pause";
    let report = test(schedule, "cleanup own-key");
    assert_eq!(failures(&report), "belief-overlap", "{}", report.text());
    let accepted = test(&format!("{schedule} --accept lease"), "cleanup own-key");
    assert_first_line(
        &accepted,
        "Passed, with --accept lease. The safety of the data was not checked.",
    );
    let judged = test("--schedule short,short/A:2:pause", "cleanup expires");
    assert_eq!(json(&judged)["exit_code"], 0, "{}", judged.text());
}
