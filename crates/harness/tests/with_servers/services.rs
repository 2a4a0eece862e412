//! Workers that behave like services: reported defects beside their fixes, and seeded defects on each server.
//!
//! By default a sample runs, each case with the kinds of fault that show it. `FENCEPOST_ALL_LOCKS=1` runs all cases, and
//! tries the correct locks with all default kinds.

use fencepost_harness::{Report, Status};

use crate::common::{failures, json, python};

/// The worker, the options that describe its lock, the schedules that show its defect, a property, and all names that fail.
#[rustfmt::skip]
const REPORTED: [(&str, &str, &str, &str, &str); 11] = [
    ("fail_open", "", "--kinds refuse", "hold-without-grant", "error-as-grant"),
    ("failover", "--nodes 3 --kinds restart-empty", "", "belief-overlap", "lost-grant"),
    ("pg_leader", "--server postgres --workload endless", "--kinds reset", "belief-without-end", "unwatched-session"),
    ("pg_pool", "--server postgres", "--kinds isolate", "stuck-lock", "leaked-grant"),
    ("pg_row", "--server postgres", "--faults 0", "belief-overlap", "belief-overlap, lost-update"),
    ("quorum_error", "--nodes 3", "--kinds lose-request", "worker-failure", "worker-failure"),
    ("reacquire", "--rounds 2", "--faults 0", "worker-failure", "worker-failure"),
    ("semaphore", "--permits 2", "--faults 0", "belief-overlap", "belief-overlap"),
    ("skew", "", "--kinds clock-ahead", "belief-overlap", "wall-clock"),
    ("ttl_truncated", "--lease 1900ms", "--faults 0", "short-lease", "short-lease"),
    ("watchdog", "", "--kinds lose-request", "stuck-lock", "leaked-grant"),
];

/// The server, the defect, the schedules that show it, a property, and all names that fail.
#[rustfmt::skip]
const SEEDED: [(&str, &str, &str, &str, &str); 60] = [
    ("redis", "set-then-verify", "--faults 0 --yields 2", "belief-overlap", "early-takeover"),
    ("redis", "get-then-set", "--faults 0", "grant-overlap", "early-takeover"),
    ("redis", "expiry-set-later", "--kinds crash", "stuck-lock", "no-expiry"),
    ("redis", "seconds-for-milliseconds", "--kinds crash", "stuck-lock", "no-expiry"),
    ("redis", "half-lease", "--faults 0", "short-lease", "short-lease"),
    ("redis", "waiter-extends", "--kinds crash", "stuck-lock", "no-expiry"),
    ("redis", "error-is-grant", "--kinds refuse", "hold-without-grant", "error-as-grant"),
    ("redis", "expiry-by-own-clock", "--kinds server-clock-ahead", "hold-without-grant", "wall-clock"),
    ("redis", "remembers-grant", "--faults 0 --rounds 2", "hold-without-grant", "assumed-grant"),
    ("redis", "renewal-ignores-owner", "--workload long --kinds delay", "grant-overlap", "unchecked-renewal"),
    ("redis", "renewal-drops-expiry", "--workload long --kinds crash", "stuck-lock", "no-expiry"),
    ("redis", "renewal-of-wrong-key", "--workload long --faults 0", "belief-overlap", "refused-renewal, missed-renewal"),
    ("redis", "plain-delete", "--kinds delay", "foreign-release", "unchecked-release"),
    ("redis", "get-then-delete", "--kinds pause", "foreign-release", "unchecked-release"),
    ("redis", "renewal-error-ignored", "--workload long --kinds refuse", "belief-overlap", "failed-renewal"),
    ("redis", "same-owner", "--kinds pause", "foreign-release", "unchecked-renewal, unchecked-release"),
    ("redis", "leaked-watchdog", "--kinds lose-request", "stuck-lock", "leaked-grant"),
    ("redis", "no-deadline", "--workload endless --kinds isolate", "belief-overlap", "hung-renewal"),
    ("postgres", "shared-lock", "--faults 0", "belief-overlap", "belief-overlap, lost-update"),
    ("postgres", "transaction-lock", "--faults 0", "belief-overlap", "belief-overlap, lost-update"),
    ("postgres", "key-of-own", "--faults 0", "belief-overlap", "belief-overlap, lost-update"),
    ("postgres", "result-ignored", "--faults 0", "hold-without-grant", "assumed-grant"),
    ("postgres", "error-is-grant", "--kinds reset", "hold-without-grant", "error-as-grant"),
    ("postgres", "check-locks-again", "--workload long --faults 0", "stuck-lock", "failed-release"),
    ("postgres", "check-reconnects", "--workload endless --kinds reset", "belief-without-end", "failed-renewal"),
    ("postgres", "no-deadline", "--workload long --kinds isolate", "belief-overlap", "hung-renewal"),
    ("postgres", "unlock-on-other-connection", "--faults 0", "stuck-lock", "failed-release"),
    ("zookeeper", "sorted-by-name", "--kinds pause", "hold-without-grant", "assumed-grant"),
    ("zookeeper", "checked-before-create", "--faults 0", "hold-without-grant", "assumed-grant"),
    ("zookeeper", "lost-node-forgotten", "--kinds lose-reply", "stuck-lock", "unclaimed-grant"),
    ("zookeeper", "persistent-node", "--kinds crash", "stuck-lock", "no-expiry"),
    ("zookeeper", "missed-deletion", "--kinds delay", "stuck-lock", "stalled-waiter"),
    ("zookeeper", "error-is-grant", "--kinds lose-request", "hold-without-grant", "error-as-grant"),
    ("zookeeper", "release-not-retried", "--kinds lose-request", "stuck-lock", "leaked-grant"),
    ("zookeeper", "session-ignored", "--workload long --kinds isolate", "belief-overlap", "hung-renewal"),
    ("zookeeper", "evicts-holder", "--workload long --faults 0", "foreign-release", "early-takeover"),
    ("etcd", "half-lease", "--faults 0", "short-lease", "short-lease"),
    ("etcd", "milliseconds-for-seconds", "--kinds crash", "stuck-lock", "no-expiry"),
    ("etcd", "lease-not-attached", "--kinds crash", "stuck-lock", "no-expiry"),
    ("etcd", "get-then-put", "--faults 0", "belief-overlap", "early-takeover"),
    ("etcd", "result-ignored", "--faults 0", "hold-without-grant", "assumed-grant"),
    ("etcd", "error-is-grant", "--kinds refuse", "hold-without-grant", "error-as-grant"),
    ("etcd", "expiry-ignored", "--workload endless --kinds pause", "belief-without-end", "refused-renewal"),
    ("etcd", "no-deadline", "--workload long --kinds isolate", "belief-overlap", "hung-renewal"),
    ("etcd", "plain-delete", "--kinds delay", "foreign-release", "unchecked-release"),
    ("s3", "get-then-put", "--faults 0", "belief-overlap", "early-takeover"),
    ("s3", "same-bytes", "--workload long --faults 0", "belief-overlap", "early-takeover"),
    ("s3", "expiry-by-own-clock", "--kinds clock-ahead", "belief-overlap", "wall-clock"),
    ("s3", "never-expires", "--kinds crash", "stuck-lock", "no-expiry"),
    ("s3", "error-is-grant", "--kinds refuse", "hold-without-grant", "error-as-grant"),
    ("s3", "renewal-ignores-owner", "--workload long --kinds delay", "grant-overlap", "unchecked-renewal"),
    ("s3", "no-deadline", "--workload long --kinds isolate", "belief-overlap", "hung-renewal"),
    ("s3", "release-ignores-owner", "--kinds pause", "foreign-release", "unchecked-release"),
    ("kubernetes", "impatient", "--faults 0", "belief-overlap", "early-takeover"),
    ("kubernetes", "half-lease", "--faults 0", "short-lease", "short-lease"),
    ("kubernetes", "renewals-unnoticed", "--workload long --faults 0", "belief-overlap", "early-takeover"),
    ("kubernetes", "result-ignored", "--faults 0", "hold-without-grant", "assumed-grant"),
    ("kubernetes", "never-expires", "--kinds crash", "stuck-lock", "no-expiry"),
    ("kubernetes", "no-deadline", "--workload long --kinds isolate", "belief-overlap", "hung-renewal"),
    ("kubernetes", "release-ignores-owner", "--kinds pause", "foreign-release", "unchecked-release"),
];

fn runs_all() -> bool {
    std::env::var_os("FENCEPOST_ALL_LOCKS").is_some()
}

pub(super) fn test(script: &str, arguments: &str, options: &str) -> Report {
    let releases = ["redis-8.2.1", "kazoo-2.9.0", "psycopg2-binary-2.9.13"];
    python(
        &format!("--accept lease {options}"),
        &releases,
        &format!("services/{script}.py"),
        &arguments.split(' ').collect::<Vec<_>>(),
    )
}

/// Adds each of these options that is not given.
fn with_defaults(options: &str, defaults: &[&str]) -> String {
    let missing = defaults
        .iter()
        .filter(|it| !options.contains(it.split(' ').next().unwrap()));
    missing.fold(options.to_owned(), |all, it| format!("{all} {it}"))
}

fn narrowed(options: &str) -> String {
    with_defaults(options, &["--workload short", "--yields 0", "--threads 1"])
}

fn assert_fails(report: &Report, property: &str, names: &str) {
    let text = report.text();
    assert!(
        text.starts_with(&format!("Failed: {names}.")),
        "{names}: {text}"
    );
    assert!(failures(report).contains(property), "{property}: {text}");
}

fn assert_passes(report: &Report) {
    assert_eq!(report.status(), Status::Passed, "{}", report.text());
}

#[test]
#[ignore = "needs Redis, PostgreSQL, Python and pinned libraries"]
fn reported_defects_fail_and_their_fixes_pass() {
    for (script, lock, schedules, property, names) in REPORTED {
        let mut options = narrowed(&format!("{lock} {schedules}"));
        assert_fails(&test(script, "buggy", &options), property, names);
        if runs_all() {
            options = with_defaults(lock, &["--workload short"]);
        }
        assert_passes(&test(script, "fixed", &options));
    }
}

#[test]
#[ignore = "needs all servers, Python and pinned libraries"]
fn seeded_defects_fail() {
    for (server, defect, schedules, property, names) in
        SEEDED.into_iter().step_by(if runs_all() { 1 } else { 7 })
    {
        let options = narrowed(&format!("--server {server} {schedules}"));
        assert_fails(
            &test(&format!("on_{server}"), defect, &options),
            property,
            names,
        );
    }
}

#[test]
#[ignore = "needs all servers, Python and pinned libraries"]
fn a_correct_lock_passes_on_each_server() {
    let schedules = if runs_all() {
        String::new()
    } else {
        narrowed("--kinds pause")
    };
    for (server, key) in [
        ("redis", "job"),
        ("postgres", "advisory:1"),
        ("zookeeper", "/*"),
        ("etcd", "job"),
        ("s3", "locks/job"),
        ("kubernetes", "default/job"),
    ] {
        let report = test(
            &format!("on_{server}"),
            "fixed",
            &format!("--server {server} {schedules}"),
        );
        assert_passes(&report);
        assert_eq!(json(&report)["lock_key"], key);
    }
}

#[test]
#[ignore = "needs Redis, ZooKeeper, Python and pinned libraries"]
fn zookeeper_runs_have_the_same_digest() {
    let schedules = |threads: u8| {
        let options = narrowed(&format!(
            "--server zookeeper --kinds crash --threads {threads}"
        ));
        json(&test("on_zookeeper", "fixed", &options))["schedules"].take()
    };
    assert_eq!(schedules(1), schedules(2));
}

#[test]
#[ignore = "needs MinIO, Redis, Python and pinned libraries"]
fn waiters_race_for_the_lease_of_a_crashed_holder() {
    let options = narrowed("--server s3 --workers 3 --kinds crash --yields 1");
    assert_fails(
        &test("on_s3", "blind-takeover", &options),
        "grant-overlap",
        "early-takeover",
    );
}

/// A's lock ends with a request, a closed connection, a timer of the server, and an operator's command.
#[test]
#[ignore = "needs Redis, PostgreSQL, Python and pinned libraries"]
fn postgres_sessions_that_wake_together_go_on_in_order() {
    for fault in ["", "/A:4:crash", "/A:4:pause", "/A:4:delete-key"] {
        let options = format!("--server postgres --schedule short,short,short{fault}");
        let report = test("pg_waiters", "fixed", &options);
        let text = report.text();
        let hold = |worker: &str| text.find(&format!(" {worker}  hold\n")).expect(&text);
        assert!(hold("B") < hold("C"), "{text}");
    }
}

#[test]
#[ignore = "needs Redis, PostgreSQL, Python and pinned libraries"]
fn a_server_that_restarts_sends_its_waiters_nothing() {
    let options = "--server postgres --schedule short,short,short/A:4:restart";
    let text = test("pg_waiters", "fixed", options).text();
    assert!(text.contains("lock restarts"), "{text}");
    assert!(!text.contains("lock sends"), "{text}");
}

#[test]
#[ignore = "needs MinIO, Redis, Python and pinned libraries"]
fn an_object_that_a_release_rewrites_is_the_key() {
    let options = narrowed("--server s3 --kinds pause");
    assert_fails(
        &test("on_s3", "blind-tombstone", &options),
        "grant-overlap",
        "unchecked-release",
    );
    assert_passes(&test("on_s3", "tombstone", &options));
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn a_fence_that_refuses_every_write_fails() {
    assert_fails(
        &test("refused", "", &narrowed("--faults 0")),
        "work-done",
        "work-done",
    );
}
