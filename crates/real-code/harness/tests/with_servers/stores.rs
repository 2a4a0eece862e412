//! The data in PostgreSQL, etcd and S3, on a server of its own or on that of the lock.

use super::services::test;
use crate::common::{failures, findings, json, run, verdict};

#[test]
#[ignore = "needs all servers, Python and pinned libraries"]
fn a_conditional_write_keeps_the_update_that_a_pause_loses() {
    for (server, store, write) in [
        ("s3", "s3", 4),
        ("redis", "etcd", 3),
        ("postgres", "postgres", 6),
    ] {
        let options =
            format!("--server {server} --store {store} --schedule short,short/A:{write}:pause");
        for (word, expected) in [("plain", "violated"), ("guarded", "not found")] {
            let report = test(
                &format!("on_{server}"),
                &format!("fixed {store} {word}"),
                &options,
            );
            assert_eq!(
                (verdict(&report, "lost-update"), &*failures(&report)),
                (expected, ""),
                "{}",
                report.text()
            );
        }
    }
}

#[test]
#[ignore = "needs Redis, PostgreSQL, Python and pinned libraries"]
fn a_write_that_waited_for_a_commit_is_seen_beside_it() {
    let report = test(
        "on_redis",
        "fixed postgres",
        "--store postgres --schedule short,short/A:6:pause",
    );
    assert_eq!(
        verdict(&report, "lost-update"),
        "violated",
        "{}",
        report.text()
    );
    assert!(
        report
            .text()
            .contains("data is B: version 2, based on version 0")
    );
}

#[test]
#[ignore = "needs all servers, Python and pinned libraries"]
fn a_lock_survives_the_restart_of_a_traced_server() {
    for (server, read) in [("etcd", 4), ("s3", 3), ("kubernetes", 3)] {
        let report = test(
            &format!("on_{server}"),
            "fixed",
            &format!("--server {server} --schedule long,short/A:{read}:restart"),
        );
        let timeline = json(&report)["timeline"].to_string();
        assert!(
            failures(&report).is_empty() && timeline.contains("data is AB"),
            "{}",
            report.text()
        );
    }
}

#[test]
fn a_server_that_has_the_data_cannot_restart_empty() {
    let error = run(
        "--server etcd --store etcd --kinds restart-empty",
        &["true"],
    )
    .err()
    .unwrap();
    assert!(error.to_string().contains("choose another --store"));
}

const PAUSES: &str = "--workload short --kinds pause --yields 0 --threads 1";

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn a_fence_on_writes_loses_an_update_however_the_holder_reads() {
    for (read, end) in [
        ("plain", "3:pause-until-read"),
        ("script", "3:pause-until-store-1"),
        ("type-first", "4:pause-until-store-2"),
    ] {
        let found = findings(&test("write_fence", read, PAUSES), "lost-update");
        assert_eq!(found[0]["schedule"], format!("short,short/A:{end}"));
    }
    let fixed = test("write_fence", "fixed", PAUSES);
    assert_eq!(
        (verdict(&fixed, "lost-update"), &*failures(&fixed)),
        ("not found", "")
    );
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn an_expectations_file_of_any_format_gets_the_schedules_that_break_a_fence() {
    let file = tempfile::NamedTempFile::new().unwrap();
    for format in ["", "format = 2"] {
        std::fs::write(&file, format!("{format}\nlost-update = 'not found'")).unwrap();
        let options = format!("{PAUSES} --expect {}", file.path().display());
        let report = test("write_fence", "script", &options);
        assert_eq!(failures(&report), "lost-update", "{}", report.text());
    }
}
