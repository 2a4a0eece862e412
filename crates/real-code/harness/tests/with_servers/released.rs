//! Runs the files in `tests/released`. `src/stored_files.rs` says where each comes from. Never edit them.

use fencepost_harness::{Report, Status};
use serde_json::Value;

use super::recovery::test_script;
use crate::common::{failures, json, python, seeded, verdict};

const RELEASED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released");

fn released_worker(options: &str) -> Report {
    python(
        options,
        &["redis-8.2.1"],
        "../released/format-6/worker.py",
        &[],
    )
}

/// `seeded.py` takes an error for a grant, and the search that saved this file had no error replies.
#[test]
#[ignore = "needs Redis and Python"]
fn a_released_expectations_file_fails_only_for_the_defect_that_it_lacks() {
    let report = seeded(&format!("--expect {RELEASED}/expectations.toml"), "");
    let text = report.text();
    assert_eq!(report.status(), Status::Failed, "{text}");
    assert_eq!(
        json(&report)["failures"],
        serde_json::json!(["error-as-grant"]),
        "{text}"
    );
    assert!(!text.contains("Gone:"), "{text}");
}

#[test]
#[ignore = "needs Redis and Python"]
fn released_schedules_keep_their_timelines() {
    let text = std::fs::read_to_string(format!("{RELEASED}/timelines.json")).unwrap();
    let timelines: Value = serde_json::from_str(&text).unwrap();
    for (schedule, timeline) in timelines.as_object().unwrap() {
        let report = seeded(&format!("--schedule {schedule}"), "");
        assert_eq!(json(&report)["timeline"], *timeline, "{schedule}");
    }
}

/// The files of formats 3 to 5 have the same entries as that of format 6.
#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn the_released_worker_meets_the_released_expectations() {
    for format in ["format-2", "format-6"] {
        let options = format!("--workload short --expect {RELEASED}/{format}/expectations.toml");
        let report = released_worker(&options);
        assert_eq!(report.status(), Status::Passed, "{}", report.text());
        assert_eq!(verdict(&report, "lost-update"), "violated");
    }
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn a_released_server_file_runs() {
    for format in ["format-3", "format-4"] {
        let options = format!("--server {RELEASED}/{format}/server.toml --schedule short,short");
        let report = released_worker(&options);
        assert_eq!(report.status(), Status::Passed, "{}", report.text());
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_leaked_key_fails_released_expectations_that_do_not_list_it() {
    let options = format!(
        "--workload short --kinds isolate,delay-reply,reset --expect {RELEASED}/format-3/leaks.toml"
    );
    let report = test_script("similar_designs.py", &options, "leaks");
    assert!(
        failures(&report).contains("leaked-lock"),
        "{}",
        report.text()
    );
}
