//! A failed check is explained by the writes, errors and leases that set its run apart from a passing run.

use super::applications::{ONCE, script, test};
use crate::common::run_application;

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn an_extra_or_missing_write_is_marked() {
    for (habits, schedule, remark, values) in [
        (
            "",
            "A:3:pause",
            "!  extra: this write repeats B's #",
            "expected 1, but saw 2",
        ),
        (
            "mark-first",
            "A:4:crash",
            "!  missing: a passing run writes `POST /send",
            "expected 1, but saw 0",
        ),
    ] {
        let report = test(&format!("--schedule {schedule}"), habits, ONCE);
        assert!(report.text().contains(remark), "{}", report.text());
        assert!(
            report.diagnoses()[0].cause.contains(values),
            "{:?}",
            report.diagnoses()
        );
    }
}

#[test]
#[ignore = "needs Redis"]
fn the_short_report_has_the_requests_to_the_key_and_the_long_one_has_all() {
    let lines = "test -z \"$($get)\" || exit 0; echo working; seq 30 | sed 's/.*/SET other:& 1/' | $redis >/dev/null; $count";
    let report = run_application("--fail-fast", &script(":", lines)).unwrap();
    let (short, long) = (report.brief_text(), report.text());
    let rows = |text: &str| {
        text.lines()
            .filter(|it| it.contains(" s  ") || it.contains("!  "))
            .count()
    };
    assert!(rows(&short) <= 40 && rows(&long) > 60, "{short}{long}");
    for text in [&short, &long] {
        assert_eq!(text.matches("GET n → nil").count(), 2, "{text}");
        assert!(text.contains("INCR n → 2\n             !  extra"), "{text}");
    }
    assert!(
        long.contains("| working") && !short.contains("working"),
        "{long}"
    );
}

#[test]
#[ignore = "needs Redis"]
fn a_fix_needs_evidence_in_the_run() {
    let lost_update = "test $($redis SADD ran $HOSTNAME) = 1 || exit 0; for it in 1 2; do \
        test $($redis SADD taken $it) = 0 || $redis SET n $(($($get) + it)); done";
    let file = script("redis-cli -u $REDIS_URL SET n 0", lost_update)
        .replace("expect = '1'", "expect = '3'");
    let report = run_application("--fail-fast --faults 0", &file).unwrap();
    let repair = report.diagnoses()[0].repair.clone();
    assert!(
        repair.unwrap().contains("one atomic step"),
        "{}",
        report.text()
    );

    // No request shows the harm.
    let in_file =
        "test -z \"$($redis GET done)\" || exit 0; $redis SET done 1; echo >> $FENCEPOST_DIR/n";
    let file = script("touch $FENCEPOST_DIR/n", in_file).replace(
        "redis-cli -u $REDIS_URL GET n'",
        "wc -l < $FENCEPOST_DIR/n'",
    );
    let report = run_application("--fail-fast --faults 0", &file).unwrap();
    assert_eq!(report.diagnoses()[0].repair, None, "{}", report.text());
}

#[test]
#[ignore = "needs Redis"]
fn the_error_of_a_failing_run_is_quoted_without_advice_on_locks() {
    for (reaction, quote) in [
        (
            "echo 'repair it first' >&2; exit 1",
            "exited with code 1: `repair it first`",
        ),
        (
            "echo 'repair it first'; exit 2",
            "exited with code 2: `repair it first`",
        ),
        (
            "echo 'level=error half done'",
            "prints `level=error half done`",
        ),
        (
            "$redis INCR flag",
            "gets the error `ERR value is not an integer or out of range`",
        ),
    ] {
        let lines = format!(
            "if test -n \"$($redis GET flag)\"; then {reaction}; exit; fi; $redis SET flag up; $redis SET n 1; $redis DEL flag"
        );
        let report =
            run_application("--fail-fast --kinds crash --yields 0", &script(":", &lines)).unwrap();
        let diagnosis = &report.diagnoses()[0];
        assert!(
            diagnosis
                .cause
                .contains(&format!("{quote}. This happens 5 times")),
            "{}",
            report.text()
        );
        assert_eq!(diagnosis.repair, None);
        assert!(report.brief_text().contains("!  error: "));
    }
}

#[test]
#[ignore = "needs Redis"]
fn an_exit_without_a_fault_names_the_rivals_request_and_blames_no_write() {
    let lines =
        "$redis SET n 1; test $($redis EXISTS s) = 1 || $redis -e XGROUP CREATE s g 0 MKSTREAM";
    let report = run_application("--schedule none --deny-warnings", &script(":", lines)).unwrap();
    let (diagnosis, text) = (&report.diagnoses()[0], report.text());
    for part in [
        "A's #3 and B's #3 are the same request",
        "gets the error `BUSYGROUP",
    ] {
        assert!(diagnosis.cause.contains(part), "{diagnosis:?}");
    }
    assert!(
        diagnosis.repair.is_some() && !text.contains("extra:"),
        "{text}"
    );
}
