//! A holder that has lost its lock is judged by the data, and a lock may be taken through the data's port.

use fencepost_harness::{Report, Status};
use serde_json::json;

use super::cleanup::test;
use crate::common::{findings, json, run, worker};

fn on_postgres(options: &str, design: &str) -> Report {
    let options = format!("--server postgres --store postgres --threads 1 {options}");
    test(&options, &format!("own_session {design}"))
}

#[track_caller]
fn assert_standing(report: &Report, defect: &str, is_tolerated: bool) {
    let (text, found) = (report.text(), json(report));
    let (status, standing) = if is_tolerated {
        (Status::Passed, "note")
    } else {
        (Status::Failed, "failed")
    };
    assert_eq!(report.status(), status, "{text}");
    assert_eq!(found["defects"][0]["name"], defect, "{text}");
    assert_eq!(found["defects"][0]["status"], standing, "{text}");
    assert_eq!(
        text.contains("the data stayed safe"),
        is_tolerated,
        "{text}"
    );
}

#[test]
#[ignore = "needs PostgreSQL and Python"]
fn a_lost_session_is_tolerated_only_if_the_data_has_a_fence() {
    for (design, is_fenced, loses_data) in [
        ("own", true, false),
        ("other token", true, false),
        ("other", false, true),
        // This run loses no data, but the session can end between the check and the write.
        ("other checks", false, false),
        ("data-port", true, false),
        ("data-port other checks", false, false),
    ] {
        let report = on_postgres("--schedule long,short/B:3:restart", design);
        assert_standing(&report, "unwatched-session", is_fenced);
        assert_eq!(json(&report)["has_fence"], is_fenced, "{design}");
        let causes = Vec::from_iter(report.diagnoses().into_iter().map(|it| it.cause));
        assert_eq!(
            causes.concat().contains("Data is lost"),
            loses_data,
            "{causes:?}"
        );
    }
}

#[test]
#[ignore = "needs PostgreSQL and Python"]
fn a_fence_does_not_excuse_a_defect_if_only_the_library_is_judged() {
    let report = on_postgres("--accept lease --schedule long,short/B:3:restart", "own");
    assert_standing(&report, "unwatched-session", false);
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_late_grant_is_tolerated_only_if_the_data_has_a_fence() {
    for (design, is_tolerated) in [("fenced", true), ("plain", false)] {
        let options = "--schedule short,short/A:1:delay-reply-until-hold";
        let report = test(options, &format!("late_holder {design}"));
        assert_standing(&report, "late-grant", is_tolerated);
    }
}

#[test]
#[ignore = "needs PostgreSQL and Python"]
fn a_lock_through_the_data_port_is_a_grant_and_gets_the_faults_of_a_lock() {
    for schedule in ["short,short", "short,short/A:2:lose-reply"] {
        let report = on_postgres(&format!("--schedule {schedule}"), "data-port");
        assert_eq!(json(&report)["defects"], json!([]), "{}", report.text());
        assert_eq!(report.status(), Status::Passed, "{}", report.text());
    }
    let reset = on_postgres("--schedule short,short/A:3:reset", "data-port").text();
    assert!(reset.contains("A's lock ends with its session"), "{reset}");
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_lock_on_a_separate_store_is_an_error_that_names_the_right_port() {
    let script = worker("reported/late_holder.py");
    let command = ["python3", "-B", &script, "data-port"];
    let error = run("--fork --schedule short,short", &command).unwrap_err();
    assert!(error.to_string().contains("FENCEPOST_PORTS"), "{error}");
}

#[test]
#[ignore = "needs PostgreSQL and Python"]
fn the_search_breaks_the_connection_of_the_lock_alone_if_the_data_uses_the_same_port() {
    const SEARCH: &str = "--workload short --kinds reset --yields 0 --workers 2 --rounds 1";
    for design in ["data-port other", "lock-port other"] {
        let report = on_postgres(SEARCH, design);
        let text = report.text();
        assert_eq!(report.status(), Status::Failed, "{text}");
        assert!(!findings(&report, "lost-update").is_empty(), "{text}");
        assert!(text.contains("reset-connection-1"), "{text}");
    }
    for design in ["own", "data-port", "data-port other token"] {
        let report = on_postgres(SEARCH, design);
        assert_eq!(report.status(), Status::Passed, "{}", report.text());
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_reset_of_a_connection_that_is_not_open_is_an_error() {
    let script = worker("reported/late_holder.py");
    let options = "--fork --schedule short,short/A:1:reset-connection-5";
    let error = run(options, &["python3", "-B", &script, "plain"]).unwrap_err();
    assert!(error.to_string().contains("fewer connections"), "{error}");
}
