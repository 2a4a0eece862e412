//! The schedules with a second waiter, which a search adds by itself.

use fencepost_harness::Status;

use super::reported::compare;
use crate::common::{json, library_directory, supported};

const CRASHES: &str = "--workload short --kinds crash";

#[test]
#[ignore = "needs Redis and Python"]
fn a_defect_that_needs_two_waiters_fails_and_its_fix_passes() {
    for (script, options, schedule) in [
        ("third_contender", "--workload long", "long,short,short/B:"),
        ("takeover_race", CRASHES, "short,short,short/A:4:crash/"),
    ] {
        let [buggy, fixed] =
            ["buggy", "fixed"].map(|it| supported(options, &format!("reported/{script}.py {it}")));
        assert_eq!(buggy.status(), Status::Failed, "{}", buggy.text());
        assert!(buggy.text().contains(schedule), "{}", buggy.text());
        assert_eq!(fixed.status(), Status::Passed, "{}", fixed.text());
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_stated_number_of_workers_or_an_older_file_adds_none() {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, "format = 3").unwrap();
    for option in [
        "--workers 2",
        &format!("--expect {}", file.path().display()),
    ] {
        let report = supported(
            &format!("{CRASHES} {option}"),
            "reported/takeover_race.py buggy",
        );
        assert_eq!(report.status(), Status::Passed, "{}", report.text());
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
