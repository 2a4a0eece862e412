//! The files in `tests/released` were written by 0.3.0, for `seeded.py` without a defect. `format-2` has the Python
//! template of 0.4.0, and the expectations that 0.4.0 saved for it. `format-3` has the same of 0.5.0, with its other
//! templates, its support files and its server file. `designs.py` uses that support file, and 0.5.0 saved `leaks.toml`
//! for it. `format-4` has the templates and server files of 0.6.0, and the expectations that it saved for `worker.py`.
//! `format-5` has the templates and those expectations of 0.7.0, and `format-6` those of 0.9.0.
//! Never edit them.

use fencepost_harness::Status;
use serde_json::Value;

use crate::common::{json, python, run, seeded, supported, verdict};

const RELEASED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released");

#[test]
#[ignore = "needs Redis and Python"]
fn a_released_expectations_file_still_passes() {
    let report = seeded(&format!("--expect {RELEASED}/expectations.toml"), "");
    assert_eq!(report.status(), Status::Passed, "{}", report.text());
    assert!(report.text().contains("has no `format = 6`"));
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

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn a_released_worker_meets_its_released_expectations() {
    let options = format!("--workload short --expect {RELEASED}/format-2/expectations.toml");
    let worker = "../released/format-2/worker.py";
    let report = python(&options, &["redis-8.2.1"], worker, &[]);
    assert_eq!(report.status(), Status::Passed, "{}", report.text());
    assert_eq!(verdict(&report, "lost-update"), "violated");
    let warnings = json(&report)["warnings"].to_string();
    assert!(warnings.contains("omits error-reply"), "{warnings}");
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn a_released_support_file_meets_its_released_expectations() {
    for format in ["format-3", "format-4", "format-5", "format-6"] {
        let options = format!("--workload short --expect {RELEASED}/{format}/expectations.toml");
        let report = python(
            &options,
            &["redis-8.2.1"],
            &format!("../released/{format}/worker.py"),
            &[],
        );
        assert_eq!(report.status(), Status::Passed, "{}", report.text());
        assert_eq!(verdict(&report, "lost-update"), "violated");
    }
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn a_released_server_file_runs() {
    for format in ["format-3", "format-4"] {
        let options = format!("--server {RELEASED}/{format}/server.toml --schedule short,short");
        let report = python(
            &options,
            &["redis-8.2.1"],
            &format!("../released/{format}/worker.py"),
            &[],
        );
        assert_eq!(report.status(), Status::Passed, "{}", report.text());
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_design_that_resembles_a_defect_needs_an_option_only_with_the_current_support_file() {
    let directory = tempfile::tempdir().unwrap();
    let script = directory.path().join("worker.py");
    std::fs::copy(format!("{RELEASED}/format-3/designs.py"), &script).unwrap();
    let support = include_str!("../../templates/fencepost_job.py");
    std::fs::write(directory.path().join("fencepost_job.py"), support).unwrap();
    for (design, work, defect) in [
        ("maximum-time", "long", "abandoned-work"),
        ("minimum-time", "short", "failed-release"),
        ("large-pool", "long", "leaked-connection"),
    ] {
        let options = format!("--schedule {work},short");
        let old = supported(
            &options,
            &format!("../released/format-3/designs.py {design}"),
        );
        assert_eq!(old.status(), Status::Passed, "{}", old.text());
        assert!(
            old.text().contains("Warning: the lock violates"),
            "{}",
            old.text()
        );

        let command = ["python3", script.to_str().unwrap(), design];
        let (new, option) = (
            run(&options, &command).unwrap(),
            format!("--accept {defect}"),
        );
        assert_eq!(new.status(), Status::Failed, "{}", new.text());
        assert!(new.text().contains(&option), "{}", new.text());
        let accepted = run(&format!("{options} {option}"), &command).unwrap();
        assert_eq!(accepted.status(), Status::Passed, "{}", accepted.text());
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_lock_that_leaks_its_key_meets_its_released_expectations() {
    let options = format!(
        "--workload short --kinds isolate,delay-reply,reset --expect {RELEASED}/format-3/leaks.toml"
    );
    let report = supported(&options, "../released/format-3/designs.py leaks");
    assert_eq!(report.status(), Status::Passed, "{}", report.text());
}
