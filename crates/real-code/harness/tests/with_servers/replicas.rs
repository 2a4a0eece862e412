//! Failovers of Redis and PostgreSQL. The comments name the variants of `models/redis-failover.toml` that they confirm.

use fencepost_harness::{Report, Status};

use crate::common::{json, run, supported, verdict};

/// Tries all failovers, and requires exactly these defects to fail the test.
fn assert_defects(options: &str, worker: &str, expected: &[&str]) -> Report {
    let report = supported(
        &format!("--workload short --yields 0 {options}"),
        &format!("replicas/{worker}"),
    );
    let all = json(&report)["defects"].take();
    let failed = all
        .as_array()
        .unwrap()
        .iter()
        .filter(|it| it["status"] == "failed");
    assert_eq!(
        failed
            .map(|it| it["name"].as_str().unwrap())
            .collect::<Vec<_>>(),
        expected,
        "{}",
        report.text()
    );
    assert_eq!(
        report.status() == Status::Passed,
        expected.is_empty(),
        "{}",
        report.text()
    );
    report
}

fn on_redis(replicas: u8, arguments: &str, expected: &[&str]) -> Report {
    assert_defects(
        &format!("--replicas {replicas} --kinds failover,demote,lag-failover,lag-demote"),
        &format!("on_redis.py {arguments}"),
        expected,
    )
}

const LOST: &[&str] = &["unreplicated-grant"];

/// `failover` and `fenced`
#[test]
#[ignore = "needs redis-server"]
fn redis_py_has_two_holders_after_a_failover() {
    let report = on_redis(1, "fenced", LOST);
    for property in ["belief-overlap", "token-order", "lost-update"] {
        assert_eq!(verdict(&report, property), "violated");
    }
    assert!(
        report
            .text()
            .contains("is promoted without A's #1 (SET job"),
        "{}",
        report.text()
    );
}

/// `wait-for-all` and `wait-for-one`
#[test]
#[ignore = "needs redis-server"]
fn only_a_checked_wait_for_every_replica_keeps_the_lock() {
    on_redis(1, "wait", &[]);
    on_redis(1, "wait-ignored", LOST);
    on_redis(2, "wait", LOST);
    on_redis(2, "wait-for-two", &[]);
}

/// `empty-restart`
#[test]
#[ignore = "needs redis-server"]
fn a_primary_that_restarts_empty_loses_a_replicated_lock() {
    assert_defects(
        "--replicas 1 --kinds restart-empty",
        "on_redis.py wait",
        &["lost-grant"],
    );
}

#[test]
#[ignore = "needs redis-server"]
fn a_client_that_stays_with_the_old_primary_is_named() {
    on_redis(1, "wait never-reconnects", &["no-reconnect"]);
}

#[test]
#[ignore = "needs postgres"]
fn synchronous_commit_keeps_a_row_but_no_advisory_lock() {
    for (arguments, expected) in [("advisory on", LOST), ("row local", LOST), ("row on", &[])] {
        assert_defects(
            "--server postgres --replicas 1 --kinds failover,lag-failover",
            &format!("on_postgres.py {arguments}"),
            expected,
        );
    }
}

#[test]
#[ignore = "needs postgres"]
fn an_unlogged_table_survives_neither_a_failover_nor_a_restart() {
    for (options, expected) in [
        ("--replicas 1 --kinds failover", LOST),
        ("--kinds restart", &["lost-grant"]),
    ] {
        let text = assert_defects(
            &format!("--server postgres {options}"),
            "on_postgres.py row on unlogged",
            expected,
        )
        .text();
        assert!(text.contains("the unlogged table lease"), "{text}");
    }
}

#[test]
fn impossible_servers_and_faults_are_refused() {
    for (options, message) in [
        ("--kinds failover", "add --replicas 1"),
        ("--replicas 1 --server etcd", "only Redis and PostgreSQL"),
        ("--replicas 1 --nodes 3", "leave out --nodes"),
        (
            "--replicas 1 --server postgres --store postgres",
            "another --store",
        ),
        (
            "--replicas 1 --server postgres --schedule short,short/A:1:demote",
            "needs Redis",
        ),
        ("--server consul", "add --lease 10s"),
        ("--server mongodb --lease 1s", "a tenth of the lease"),
        ("--server mongodb --lock-key job", "cannot see the keys"),
    ] {
        let error = run(options, &["true"]).expect_err(options).to_string();
        assert!(error.contains(message), "{error}");
    }
}
