//! The schedules with a second waiter, which a search adds by itself.

use fencepost_harness::Status;

use super::reported::compare;
use crate::common::{json, library_directory, run, supported, worker};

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
fn with_a_released_support_file_only_a_stated_third_worker_fails() {
    let directory = tempfile::tempdir().unwrap();
    let [script, support] = ["worker.py", "fencepost_job.py"].map(|it| directory.path().join(it));
    std::fs::copy(worker("reported/two_owners.py"), &script).unwrap();
    std::fs::copy(worker("../released/format-3/fencepost_job.py"), support).unwrap();
    let command = ["python3", script.to_str().unwrap(), "b", "sends-name"];

    let added = run(&format!("--fork {CRASHES}"), &command).unwrap();
    assert_eq!(added.status(), Status::Passed, "{}", added.text());
    let warnings = json(&added)["warnings"].to_string();
    assert!(warnings.contains("written for fewer"), "{warnings}");

    let stated = run(
        &format!("--fork {CRASHES} --workers 3 --yields 0"),
        &command,
    )
    .unwrap();
    assert_eq!(stated.status(), Status::Failed, "{}", stated.text());
}
