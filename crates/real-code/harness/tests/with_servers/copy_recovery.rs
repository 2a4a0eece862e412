//! Each copy of an application must recover, and gets the time for it.

use fencepost_harness::{Report, Status};

use crate::common::{json, run_application, verdict, worker};

fn test(options: &str, keys: &str, program: &str) -> Report {
    let text = format!(
        "{keys}\nrun = 'python3 {} {program}'\nlease = '10s'\nevery = '10s'\nsetup = 'redis-cli -u $REDIS_URL SADD todo 1'\n\
         [servers]\nREDIS_URL = 'redis'\n\
         [checks.done]\nrun = 'redis-cli -u $REDIS_URL SCARD done'\nexpect = '1'\n\
         [checks.no-alarm]\nrun = 'redis-cli -u $REDIS_URL EXISTS alarm'\nexpect = '0'\n",
        worker("queues.py")
    );
    run_application(&format!("--fork {options}"), &text).unwrap()
}

#[track_caller]
fn assert_first_line(report: &Report, start: &str, end: &str) {
    let text = report.text();
    let line = text.lines().next().unwrap();
    assert!(line.starts_with(start) && line.ends_with(end), "{text}");
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_copy_that_does_not_recover_fails_although_the_checks_hold() {
    for (options, buggy, defect, evidence, fixed) in [
        (
            "--faults 0",
            "adds-own-row",
            "crash-loop",
            "the migration lock cannot be taken",
            "adds-same-row",
        ),
        (
            "--schedule A:2:lose-reply",
            "drops-a-queue",
            "stalled-copy",
            "BLPOP high low",
            "reorders-queues",
        ),
        (
            "--schedule A:1:refuse",
            "gives-up",
            "stalled-copy",
            "`SMOVE todo done 1`",
            "retries",
        ),
        (
            "--schedule A:3:lose-reply",
            "subscribes-once",
            "stalled-copy",
            "`SUBSCRIBE jobs`",
            "subscribes-again",
        ),
    ] {
        let report = test(options, "", buggy);
        assert_first_line(&report, &format!("Failed: {defect}."), "");
        let cause = &report.diagnoses()[0].cause;
        assert!(cause.contains(evidence), "{cause}");
        let options = format!("{options} --deny-warnings");
        assert_first_line(&test(&options, "", fixed), "Passed", "");
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_stalled_copy_fails_in_any_format_unless_it_is_accepted() {
    let options = "--schedule A:1:refuse --deny-warnings --accept stalled-copy";
    assert_first_line(
        &test(options, "", "gives-up"),
        "Passed",
        "Accepted: stalled-copy.",
    );
    for keys in ["", "format = 1"] {
        let report = test("--schedule A:1:refuse", keys, "gives-up");
        assert_first_line(&report, "Failed: stalled-copy.", "");
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_copy_may_back_off_lose_to_its_rival_or_run_out_of_work() {
    for (options, program) in [
        ("--schedule A:1:refuse", "backs-off"),
        ("--kinds pause,crash", "exits-if-taken"),
        ("--schedule A:1:lose-reply --recovery 1m", "drains-backlog"),
    ] {
        let report = test(options, "", program);
        assert_eq!(report.status(), Status::Passed, "{}", report.text());
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_job_may_exit_with_an_error_if_the_lock_is_taken_but_must_not_crash() {
    for (program, start) in [
        ("exits-if-taken", "Passed"),
        ("names-owner-if-taken", "Passed"),
        ("raises-if-taken", "Passed"),
        ("crashes-if-taken", "Failed: unexpected-exit."),
        ("aborts-if-taken", "Failed: unexpected-exit."),
        ("works-if-taken", "Failed: unexpected-exit."),
    ] {
        assert_first_line(&test("--faults 0", "", program), start, "");
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_copy_must_not_die_without_a_fault() {
    let (failed, exits) = ("Failed: unexpected-exit.", "exits-at-conflict");
    for (options, format, program, start, end) in [
        ("", 3, exits, failed, ""),
        ("", 3, "dies-at-conflict", failed, ""),
        ("", 2, exits, failed, ""),
        (
            "--accept unexpected-exit",
            3,
            exits,
            "Passed",
            "Accepted: unexpected-exit.",
        ),
        (
            "--deny-warnings",
            3,
            "accepts-conflict",
            "Passed",
            "schedules.",
        ),
        ("", 3, "adds-own-row", "Failed: crash-loop.", ""),
    ] {
        let report = test(
            &format!("--faults 0 {options}"),
            &format!("format = {format}"),
            program,
        );
        assert_first_line(&report, start, end);
        if (program, start) == (exits, failed) {
            assert!(report.diagnoses()[0].cause.contains("the group exists"));
        }
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_property_holds_only_where_it_was_judged() {
    for (schedule, program, expected) in [
        ("none", "upgrades-once", ["not found", "not found"]),
        ("A:1:crash", "upgrades-once", ["not found", "not asked"]),
        ("A:3:crash", "upgrades-once", ["not asked", "not asked"]),
        ("A:1:clock-jump", "retries", ["not asked", "not asked"]),
    ] {
        let report = test(&format!("--schedule {schedule}"), "", program);
        let verdicts = ["copy-recovery", "copy-exit"].map(|it| verdict(&report, it));
        assert_eq!(verdicts, expected, "{}", report.text());
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn an_outage_strikes_all_copies() {
    let options = "--kinds outage --yields 0 --accept stalled-copy";
    assert_first_line(&test(options, "", "gives-up"), "Failed: done.", "");
    assert_first_line(&test(options, "", "retries"), "Passed", "schedules.");
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_slow_recovery_is_measured_and_gets_its_time() {
    let report = test("--kinds crash --yields 0", "", "sweeps-rarely");
    assert_first_line(&report, "Passed", "");
    assert!(
        report
            .result()
            .contains("need 110 s to recover, so the test used `recovery = \"3m\"`"),
        "{}",
        report.text()
    );
    assert_eq!(json(&report)["application"]["pause_ms"], 180_000);

    let report = test("--schedule A:2:crash", "recovery = '1m'", "sweeps-rarely");
    assert_first_line(&report, "Failed: done.", "");
    let diagnosis = &report.diagnoses()[0];
    assert!(
        diagnosis.cause.contains("but only 110 s after"),
        "{diagnosis:?}"
    );
    assert!(
        diagnosis
            .repair
            .as_ref()
            .unwrap()
            .contains("`recovery = \"3m\"`")
    );
}

#[test]
#[ignore = "needs Redis and Python"]
fn any_write_can_complete_a_recovery() {
    let report = test("--schedule A:2:crash", "", "locks-for-long");
    assert_first_line(&report, "Passed", "");
    assert!(report.result().contains("need 50 s"), "{}", report.text());
}

#[test]
#[ignore = "needs Redis and Python"]
fn evidence_that_expires_is_no_recovery() {
    assert_first_line(
        &test("--schedule none", "", "raises-alarm"),
        "Failed: no-alarm.",
        "",
    );
}
