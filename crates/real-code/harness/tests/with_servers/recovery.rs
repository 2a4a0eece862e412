//! What a worker does after a fault and at its second use.

use fencepost_harness::{Report, Status};

use crate::common::{json, run, test_each, with_habits, worker};

const WITHOUT_FAULTS: &str = "--workload short --faults 0 --yields 0";

fn test(options: &str, defects: &str) -> Report {
    test_script("recovery.py", options, defects)
}

pub(crate) fn test_script(script: &str, options: &str, defects: &str) -> Report {
    let directory = tempfile::tempdir().unwrap();
    for (from, name) in [(".", script), ("../../templates", "fencepost_job.py")] {
        std::fs::copy(
            worker(&format!("{from}/{name}")),
            directory.path().join(name),
        )
        .unwrap();
    }
    let script = directory.path().join(script);
    let mut command = vec!["python3", script.to_str().unwrap()];
    command.extend(defects.split_whitespace());
    run(
        &format!("--fork --threads 1 --accept lease {options}"),
        &command,
    )
    .unwrap()
}

#[track_caller]
pub(crate) fn assert_verdict(report: &Report, status: Status, words: &str) {
    let text = report.text();
    assert_eq!(report.status(), status, "{text}");
    assert!(text.lines().next().unwrap().contains(words), "{text}");
}

test_each! {
    #[ignore = "needs Redis and Python"]
    a_defect_fails_and_its_fix_passes:
    exits_at_loss("--schedule short,short/A:3:pause", "fatal-exit"),
    exits_waiting("--schedule short,short/B:1:lose-request", "fatal-exit"),
    oversleeps("--schedule short,short/B:2:delay-until-drop", "needless-wait"),
    raises_at_reuse(super::WITHOUT_FAULTS, "failed-reuse"),
}

fn a_defect_fails_and_its_fix_passes(defect: &str, options: &str, name: &str) {
    let (defect, strict) = (
        defect.replace('_', "-"),
        format!("{options} --deny-warnings"),
    );
    let failed = format!("Failed: {name}.");
    assert_verdict(&test(options, &defect), Status::Failed, &failed);
    let accepted = test(&format!("{strict} --accept {name}"), &defect);
    assert_verdict(&accepted, Status::Passed, &format!("Accepted: {name}."));
    assert_verdict(&test(&strict, ""), Status::Passed, "Passed");
}

#[test]
#[ignore = "needs Redis and Python"]
fn whatever_only_the_second_round_shows_is_one_finding_that_can_be_repeated() {
    for (defects, message) in [
        ("raises-at-reuse declares-nothing", "still in use"),
        ("remembers-grant", "was not granted"),
        ("floods-at-reuse", "more than 4 MiB"),
    ] {
        let report = test(WITHOUT_FAULTS, defects);
        assert_verdict(&report, Status::Failed, "Failed: failed-reuse.");
        let cause = &report.diagnoses()[0].cause;
        assert!(cause.contains(message), "{cause}");
        let json = json(&report);
        let schedule = json["defects"][0]["schedule"].as_str().unwrap();
        let repeated = test(&format!("--schedule {schedule}"), defects);
        assert_verdict(&repeated, Status::Failed, "Failed: failed-reuse.");
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn only_a_stated_number_of_rounds_adds_none() {
    let test = |option: &str| test(&format!("{WITHOUT_FAULTS} {option}"), "raises-at-reuse");
    let stated = test("--rounds 1 --deny-warnings");
    assert_verdict(&stated, Status::Passed, "Passed");
    assert!(bounds(&stated).contains("; 1 round;"), "{}", stated.text());

    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, "format = 4\ndefects = []").unwrap();
    let expected = test(&format!("--expect {}", file.path().display()));
    assert_verdict(&expected, Status::Failed, "New: failed-reuse.");
}

/// The whole text, without its line breaks.
fn bounds(report: &Report) -> String {
    Vec::from_iter(report.text().split_whitespace()).join(" ")
}

#[test]
#[ignore = "needs Redis and Python"]
fn the_scope_has_the_second_round_unless_the_worker_ignores_it() {
    let scope = bounds(&test(WITHOUT_FAULTS, ""));
    assert!(
        scope.contains("1 round, and 2 rounds in 1 schedule"),
        "{scope}"
    );
    let ignoring = with_habits(WITHOUT_FAULTS, "").unwrap();
    assert_verdict(&ignoring, Status::Passed, "Passed: no violation was found.");
    assert!(
        bounds(&ignoring).contains("; 1 round;"),
        "{}",
        ignoring.text()
    );
}
