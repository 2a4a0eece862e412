//! The schedules with a second waiter, which a search adds by itself.

use fencepost_harness::Status;

use super::reported::compare;
use crate::common::{json, library_directory, supported, with_habits};

const CRASHES: &str = "--workload short --kinds crash";

#[test]
#[ignore = "needs Redis and Python"]
fn a_defect_that_needs_two_waiters_fails_and_its_fix_passes() {
    for (script, options, schedule) in [
        ("third_contender", "--workload long", "long,short,short/B:"),
        ("takeover_race", CRASHES, "short,short,short/A:4:crash/"),
    ] {
        let options = format!("--fail-fast {options}");
        let [buggy, fixed] =
            ["buggy", "fixed"].map(|it| supported(&options, &format!("reported/{script}.py {it}")));
        assert_eq!(buggy.status(), Status::Failed, "{}", buggy.text());
        assert!(buggy.text().contains(schedule), "{}", buggy.text());
        assert_eq!(fixed.status(), Status::Passed, "{}", fixed.text());
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn only_a_stated_number_of_workers_adds_none() {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, "format = 3").unwrap();
    for (option, status) in [
        ("--workers 2", Status::Passed),
        (
            &format!("--expect {}", file.path().display()),
            Status::Failed,
        ),
    ] {
        let report = supported(
            &format!("{CRASHES} {option}"),
            "reported/takeover_race.py buggy",
        );
        assert_eq!(report.status(), status, "{}", report.text());
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_worker_that_cannot_run_as_c_gets_a_warning() {
    let report = supported(CRASHES, "reported/takeover_race.py fixed two-names");
    assert_eq!(report.status(), Status::Passed, "{}", report.text());
    let warnings = json(&report)["warnings"].to_string();
    assert!(
        warnings.contains("because worker C exited with code 1"),
        "{warnings}"
    );
}

#[test]
#[ignore = "needs Redis, etcd, Node and pinned libraries"]
fn etcd3_1_1_0_elects_the_third_candidate_when_the_second_leaves() {
    let script = library_directory("etcd3/etcd3_election.mjs");
    let commands =
        ["etcd3-1.1.0", "etcd3-1.1.2"].map(|it| ["node", &script, it].map(String::from).into());
    compare(
        "--server etcd --workload long",
        commands,
        "assumed-grant",
        50,
    );
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_worker_that_shares_an_identity_as_c_gets_a_warning() {
    for (owner, warning) in [
        ("a", "under A's identity"),
        ("b", "under B's identity"),
        ("c", "[]"),
    ] {
        let report = supported(CRASHES, &format!("reported/two_owners.py {owner}"));
        assert_eq!(report.status(), Status::Passed, "{}", report.text());
        let warnings = json(&report)["warnings"].to_string();
        assert!(warnings.contains(warning), "{warnings}");
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn an_added_worker_fails_the_test_without_a_support_file_too() {
    let options = "--fork --accept lease --workload short --kinds crash";
    let added = with_habits(options, "c-barges-in").unwrap();
    assert_eq!(added.status(), Status::Failed, "{}", added.text());
    assert!(
        added.text().contains("short,short,short"),
        "{}",
        added.text()
    );
    let stated = with_habits(&format!("{options} --workers 2"), "c-barges-in").unwrap();
    assert_eq!(stated.status(), Status::Passed, "{}", stated.text());
}
