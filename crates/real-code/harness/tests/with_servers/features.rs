//! Less common features of the servers and their protocols.

use std::os::unix::fs::PermissionsExt;
use std::process::Command;

use super::services::test;
use crate::common::{failures, json, library_directory, run, verdict, with_habits, worker};

/// Runs the body of the calling test in a child process that has `directory` first on its `PATH`.
pub(crate) fn with_servers_in(directory: &str, body: fn()) {
    const IS_CHILD: &str = "FENCEPOST_TEST_CHILD";
    if std::env::var_os(IS_CHILD).is_some() {
        return body();
    }
    let output = Command::new(std::env::current_exe().unwrap())
        .args([
            "--ignored",
            "--exact",
            std::thread::current().name().unwrap(),
        ])
        .env(
            "PATH",
            format!("{directory}:{}", std::env::var("PATH").unwrap()),
        )
        .env(IS_CHILD, "1")
        .output()
        .unwrap();
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(text.contains("ok. 1 passed"), "{text}");
}

#[test]
#[ignore = "needs Redis and Python"]
fn undecoded_requests_are_forwarded_and_get_faults() {
    let options = "--schedule short,short/A:3:pause-until-store-1";
    let report = with_habits(options, "blank-lines").unwrap();
    assert_eq!(verdict(&report, "lost-update"), "violated");
    assert!(report.text().contains("Warning: some traffic with Redis"));
}

#[test]
#[ignore = "needs Redis, ZooKeeper, Python and pinned libraries"]
fn zookeeper_answers_a_four_letter_command() {
    let report = test(
        "container",
        "fixed",
        "--server zookeeper --schedule short,short",
    );
    let text = report.text();
    assert_eq!(failures(&report), "", "{text}");
    assert!(
        text.contains("srvr → ") && !text.contains("Warning"),
        "{text}"
    );
}

#[test]
#[ignore = "needs Redis, ZooKeeper, Python and pinned libraries"]
fn an_empty_container_is_removed_within_the_run_and_is_no_lock() {
    let report = test(
        "container",
        "buggy fenced",
        "--server zookeeper --rounds 2 --schedule short,short",
    );
    let text = report.text();
    assert_eq!(verdict(&report, "token-order"), "violated", "{text}");
    assert!(text.contains("The lock's key is `/job/*`."), "{text}");
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn a_holder_that_only_gets_notifications_never_renews() {
    let report = test("notified", "fixed key", "--schedule long,short");
    assert_eq!(failures(&report), "", "{}", report.text());
    assert_eq!(verdict(&report, "belief-overlap"), "violated");
}

#[test]
#[ignore = "needs Redis 8, Python and pinned libraries"]
fn the_fields_of_a_hash_expire() {
    with_servers_in(&library_directory("redis-server-8/bin"), || {
        for (arguments, fault, expected) in [
            ("fixed field", "/A:4:crash", ""),
            ("fixed field neighbour", "/A:5:crash", ""),
            ("half-lease field", "", "short-lease"),
        ] {
            let report = test(
                "notified",
                arguments,
                &format!("--schedule short,short{fault}"),
            );
            assert_eq!(failures(&report), expected, "{}", report.text());
        }
    });
}

#[test]
#[ignore = "starts a server"]
fn a_redis_that_sleeps_at_its_start_is_refused() {
    let directory = tempfile::tempdir().unwrap();
    let program = directory.path().join("redis-server");
    std::fs::write(&program, "#!/bin/sh\nexec /bin/sleep 1\n").unwrap();
    for path in [directory.path(), &program] {
        std::fs::set_permissions(path, PermissionsExt::from_mode(0o755)).unwrap();
    }
    with_servers_in(directory.path().to_str().unwrap(), || {
        let error = run("--threads 1", &["true"]).unwrap_err().to_string();
        assert!(error.contains("sleeps while it starts"), "{error}");
    });
}

#[test]
#[ignore = "needs etcd, Redis, Python and pinned libraries"]
fn the_choice_of_the_key_does_not_depend_on_differences_between_runs() {
    let starts = tempfile::NamedTempFile::new().unwrap();
    let arguments = format!("fixed {}", starts.path().display());
    let report = test(
        "varying",
        &arguments,
        "--server etcd --schedule short,short",
    );
    assert_eq!(json(&report)["lock_key"], "/locks/job");
}

#[test]
#[ignore = "needs MinIO, Redis, Python and pinned libraries"]
fn s3_creates_its_bucket_again_and_checks_the_condition_of_a_copy() {
    let report = test("s3_copy", "fixed", "--server s3 --schedule short,short");
    assert_eq!(failures(&report), "", "{}", report.text());
    assert!(report.text().contains("→ 412"));
}

#[test]
#[ignore = "needs MinIO, Redis, Python and pinned libraries"]
fn a_listing_below_an_object_is_refused() {
    let libraries = ["redis-8.2.1", "psycopg2-binary-2.9.13"].map(library_directory);
    let path = format!("PYTHONPATH={}", libraries.join(":"));
    let script = worker("services/s3_copy.py");
    let command = ["env", &path, "python3", &script, "fixed", "nested"];
    let error = run("--server s3 --schedule short,short", &command)
        .unwrap_err()
        .to_string();
    assert!(error.contains("cannot list `locks/job`"), "{error}");
}
