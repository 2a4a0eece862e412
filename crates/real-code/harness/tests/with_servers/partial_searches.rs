//! Searches that end at their first failure, and the parts of a search.

use std::collections::BTreeSet;
use std::fs;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use fencepost_harness::{Report, Status, Update};

use super::applications::{AT_LEAST_ONCE, ONCE, job, script, test};
use crate::common::{application, json, seeded};

fn schedules(report: &Report) -> u64 {
    json(report)["schedules"]["run"].as_u64().unwrap()
}

fn expectations(text: &str) -> (tempfile::NamedTempFile, String) {
    let file = tempfile::NamedTempFile::new().unwrap();
    fs::write(&file, text).unwrap();
    let option = format!("--expect {}", file.path().display());
    (file, option)
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn the_first_failure_is_the_same_for_any_number_of_threads() {
    let [one, three] = [1, 3].map(|it| test(&format!("--fail-fast --threads {it}"), "", ONCE));
    assert_eq!(
        one.result(),
        "mailed. The search ended at its first failure."
    );
    // Two without faults, and a pause at the write that the check sees.
    assert_eq!(schedules(&one), 3);
    assert_eq!(json(&one)["schedules"], json(&three)["schedules"]);
    assert_eq!(one.diagnoses()[0].timeline, three.diagnoses()[0].timeline);
    assert_eq!(json(&one)["warnings"].as_array().unwrap().len(), 0);
    assert_eq!(one.expectations(), None);
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn an_expected_or_accepted_finding_does_not_end_the_search() {
    let (_file, expect) = expectations("mailed = ['pause']");
    let report = test(&format!("--fail-fast {expect}"), "", ONCE);
    assert!(
        report.text().contains("New:  mailed with crash"),
        "{}",
        report.text()
    );
    assert!(schedules(&report) < 25, "{}", report.text());

    let options = "--accept lease --workload short --kinds pause";
    let [whole, fast] = ["", "--fail-fast"].map(|it| seeded(&format!("{options} {it}"), ""));
    assert_eq!(fast.status(), Status::Passed, "{}", fast.text());
    assert_eq!(schedules(&fast), schedules(&whole));
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn a_failure_without_a_fault_ends_the_search_unless_it_has_expectations() {
    let (_file, expect) = expectations("");
    for (options, is_stopped) in [("", true), (&expect[..], false)] {
        let (_directory, mut options) = application(
            &format!("--fork --kinds crash {options}"),
            &job("unlocked", ONCE),
        )
        .unwrap();
        options.ends_at_failure_without_fault = true;
        let mut shown = Vec::new();
        let report = fencepost_harness::run(&options, &Arc::default(), &mut |update| {
            if let Update::Failure { name, schedule, .. } = update {
                shown.push(format!("{name} {schedule}"));
            }
        });
        assert_eq!(json(&report.unwrap())["schedules"]["stopped"], is_stopped);
        assert_eq!(shown, ["mailed none"]);
    }
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn the_parts_of_a_search_have_all_of_its_schedules_and_findings() {
    let options = "--workload short --workers 2 --rounds 1 --kinds pause,crash";
    let findings = |report: &Report| {
        let cases = report
            .cases()
            .into_iter()
            .filter(|it| it.verdict == "violated");
        BTreeSet::from_iter(cases.map(|it| it.name))
    };
    let whole = seeded(options, "");
    let parts = [1, 2, 3].map(|it| seeded(&format!("{options} --partition {it}/3"), ""));
    // Each has the five schedules without faults: `short,short`, the same with one clock, and with three later starts.
    assert_eq!(
        parts.iter().map(|it| schedules(it) - 5).sum::<u64>(),
        schedules(&whole) - 5
    );
    assert_eq!(
        BTreeSet::from_iter(parts.iter().flat_map(findings)),
        findings(&whole)
    );
    for (number, part) in (1..).zip(&parts) {
        assert!(
            part.result().contains(&format!("only part {number} of 3")),
            "{}",
            part.text()
        );
        assert_eq!(part.expectations(), None);
    }
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn a_part_fails_neither_on_a_missing_finding_nor_on_a_missing_kind_of_fault() {
    let (_file, expect) = expectations("mailed = ['crash']");
    let report = test(
        &format!("--kinds crash --partition 90/90 {expect}"),
        "",
        AT_LEAST_ONCE,
    );
    assert_eq!(report.status(), Status::Passed, "{}", report.text());
    assert_eq!(schedules(&report), 2);
    assert!(
        report.scope().contains("part 90 of 90"),
        "{}",
        report.scope()
    );
}

/// The news of failures. The test is stopped at the `last`.
fn run_until(options: &str, file: &str, last: &str) -> (Report, Vec<&'static str>) {
    let (_directory, options) = application(options, file).unwrap();
    let (stop, mut news) = (Arc::new(AtomicBool::new(false)), Vec::new());
    let report = fencepost_harness::run(&options, &stop, &mut |update| {
        news.push(match update {
            Update::UnconfirmedFailure { .. } => "found",
            Update::Failure { .. } => "confirmed",
            Update::Dismissal { .. } => "dismissed",
            _ => return,
        });
        stop.fetch_or(news.contains(&last), Ordering::Relaxed);
    });
    (report.unwrap(), news)
}

#[test]
#[ignore = "needs Redis"]
fn a_stop_leaves_a_failure_undecided_until_it_is_confirmed() {
    let file = script(":", "test -n \"$($get)\" || $count");
    for options in ["", "--schedule none", "--deny-warnings"] {
        let (report, news) = run_until(options, &file, "found");
        assert_eq!((report.status(), news), (Status::Unknown, vec!["found"]));
        assert!(report.result().contains("not confirmed: once in none"));
        assert!(report.brief_text().contains("INCR n → 2"));
        assert!(report.diagnoses()[0].cause.contains("but saw 2"));
    }
    for options in ["", "--recovery 30s"] {
        let (report, news) = run_until(options, &file, "confirmed");
        assert_eq!(
            (report.status(), news),
            (Status::Failed, vec!["found", "confirmed"])
        );
    }
}

#[test]
#[ignore = "needs Redis"]
fn a_failure_that_heals_is_taken_back() {
    let file = script(
        ":",
        "test -z \"$($redis SET lock 1 NX EX 45)\" || $redis SET n 1",
    );
    let (report, news) = run_until("--schedule A:2:crash", &file, "");
    assert_eq!(
        (report.status(), news),
        (Status::Passed, vec!["found", "dismissed"])
    );
}
