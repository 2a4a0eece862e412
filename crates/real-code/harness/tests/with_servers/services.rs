//! Workers that behave like services: reported defects beside their fixes, and seeded defects on each server.

use fencepost_harness::{Report, Status};

use crate::common::{failures, json, python, test_each};

// The worker, the options that describe its lock, the schedules that show its defect, a property, and all names that fail.
test_each! {
    #[ignore = "needs Redis, PostgreSQL, Python and pinned libraries"]
    a_reported_defect_fails_and_its_fix_passes:
    fail_open("", "--kinds refuse", "hold-without-grant", "error-as-grant"),
    failover("--nodes 3 --kinds restart-empty", "", "belief-overlap", "lost-grant"),
    pg_leader("--server postgres --workload endless", "--kinds reset", "belief-without-end", "unwatched-session"),
    pg_pool("--server postgres", "--kinds isolate", "stuck-lock", "leaked-grant"),
    pg_row("--server postgres", "--faults 0", "belief-overlap", "belief-overlap, lost-update"),
    quorum_error("--nodes 3", "--kinds lose-request", "worker-failure", "worker-failure"),
    reacquire("--rounds 2", "--faults 0", "worker-failure", "worker-failure"),
    semaphore("--permits 2", "--faults 0", "belief-overlap", "belief-overlap"),
    skew("", "--kinds clock-ahead", "belief-overlap", "wall-clock"),
    ttl_truncated("--lease 1900ms", "--faults 0", "short-lease", "short-lease"),
    watchdog("", "--kinds lose-request", "stuck-lock", "leaked-grant"),
}

// For each server: the defect, the schedules that show it, a property, and all names that fail.
test_each! {
    #[ignore = "needs the server, Python and pinned libraries"]
    seeded_defects_fail:
    redis(&[
        ("set-then-verify", "--faults 0 --yields 2", "belief-overlap", "early-takeover"),
        ("get-then-set", "--faults 0", "grant-overlap", "early-takeover"),
        ("expiry-set-later", "--kinds crash", "stuck-lock", "no-expiry"),
        ("seconds-for-milliseconds", "--kinds crash", "stuck-lock", "no-expiry"),
        ("half-lease", "--faults 0", "short-lease", "short-lease"),
        ("waiter-extends", "--kinds crash", "stuck-lock", "no-expiry"),
        ("error-is-grant", "--kinds refuse", "hold-without-grant", "error-as-grant"),
        ("expiry-by-own-clock", "--kinds server-clock-ahead", "hold-without-grant", "wall-clock"),
        ("remembers-grant", "--faults 0 --rounds 2", "hold-without-grant", "assumed-grant"),
        ("renewal-ignores-owner", "--workload long --kinds delay", "grant-overlap", "unchecked-renewal"),
        ("renewal-drops-expiry", "--workload long --kinds crash", "stuck-lock", "no-expiry"),
        ("renewal-of-wrong-key", "--workload long --faults 0", "belief-overlap", "refused-renewal, missed-renewal"),
        ("plain-delete", "--kinds delay", "foreign-release", "unchecked-release"),
        ("get-then-delete", "--kinds pause", "foreign-release", "unchecked-release"),
        ("renewal-error-ignored", "--workload long --kinds refuse", "belief-overlap", "failed-renewal"),
        ("same-owner", "--kinds pause", "foreign-release", "shared-owner"),
        ("leaked-watchdog", "--kinds lose-request", "stuck-lock", "leaked-grant"),
        ("no-deadline", "--workload endless --kinds isolate", "belief-overlap", "hung-renewal"),
    ]),
    postgres(&[
        ("shared-lock", "--faults 0", "belief-overlap", "belief-overlap, lost-update"),
        ("transaction-lock", "--faults 0", "belief-overlap", "belief-overlap, lost-update"),
        ("key-of-own", "--faults 0", "belief-overlap", "belief-overlap, lost-update"),
        ("result-ignored", "--faults 0", "hold-without-grant", "assumed-grant"),
        ("error-is-grant", "--kinds reset", "hold-without-grant", "error-as-grant, failed-reuse"),
        ("check-locks-again", "--workload long --faults 0", "stuck-lock", "failed-release"),
        ("check-reconnects", "--workload endless --kinds reset", "belief-without-end", "failed-renewal"),
        ("no-deadline", "--workload long --kinds isolate", "belief-overlap", "hung-renewal"),
        ("unlock-on-other-connection", "--faults 0", "stuck-lock", "failed-release"),
    ]),
    zookeeper(&[
        ("sorted-by-name", "--kinds pause", "hold-without-grant", "assumed-grant, failed-reuse"),
        ("checked-before-create", "--faults 0", "hold-without-grant", "assumed-grant"),
        ("lost-node-forgotten", "--kinds lose-reply", "stuck-lock", "unclaimed-grant"),
        ("persistent-node", "--kinds crash", "stuck-lock", "no-expiry"),
        ("missed-deletion", "--kinds delay", "stuck-lock", "stalled-waiter"),
        ("error-is-grant", "--kinds lose-request", "hold-without-grant", "error-as-grant"),
        ("release-not-retried", "--kinds lose-request", "stuck-lock", "leaked-grant"),
        ("session-ignored", "--workload long --kinds isolate", "belief-overlap", "hung-renewal"),
        ("evicts-holder", "--workload long --faults 0", "foreign-release", "early-takeover"),
    ]),
    etcd(&[
        ("half-lease", "--faults 0", "short-lease", "short-lease"),
        ("milliseconds-for-seconds", "--kinds crash", "stuck-lock", "no-expiry"),
        ("lease-not-attached", "--kinds crash", "stuck-lock", "no-expiry"),
        ("get-then-put", "--faults 0", "belief-overlap", "early-takeover"),
        ("result-ignored", "--faults 0", "hold-without-grant", "assumed-grant"),
        ("error-is-grant", "--kinds refuse", "hold-without-grant", "error-as-grant"),
        ("expiry-ignored", "--workload endless --kinds pause", "belief-without-end", "refused-renewal"),
        ("no-deadline", "--workload long --kinds isolate", "belief-overlap", "hung-renewal"),
        ("plain-delete", "--kinds delay", "foreign-release", "unchecked-release"),
    ]),
    s3(&[
        ("get-then-put", "--faults 0", "belief-overlap", "early-takeover"),
        ("same-bytes", "--workload long --faults 0", "belief-overlap", "early-takeover"),
        ("expiry-by-own-clock", "--kinds clock-ahead", "belief-overlap", "wall-clock"),
        ("never-expires", "--kinds crash", "stuck-lock", "no-expiry"),
        ("error-is-grant", "--kinds refuse", "hold-without-grant", "error-as-grant"),
        ("renewal-ignores-owner", "--workload long --kinds delay", "grant-overlap", "unchecked-renewal"),
        ("no-deadline", "--workload long --kinds isolate", "belief-overlap", "hung-renewal"),
        ("release-ignores-owner", "--kinds pause", "foreign-release", "unchecked-release"),
    ]),
    kubernetes(&[
        ("impatient", "--faults 0", "belief-overlap", "early-takeover"),
        ("half-lease", "--faults 0", "short-lease", "short-lease"),
        ("renewals-unnoticed", "--workload long --faults 0", "belief-overlap", "early-takeover"),
        ("result-ignored", "--faults 0", "hold-without-grant", "assumed-grant"),
        ("never-expires", "--kinds crash", "stuck-lock", "no-expiry"),
        ("no-deadline", "--workload long --kinds isolate", "belief-overlap", "hung-renewal"),
        ("release-ignores-owner", "--kinds pause", "foreign-release", "unchecked-release"),
    ]),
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

fn a_reported_defect_fails_and_its_fix_passes(
    script: &str,
    lock: &str,
    schedules: &str,
    property: &str,
    names: &str,
) {
    let options = narrowed(&format!("{lock} {schedules}"));
    assert_fails(&test(script, "buggy", &options), property, names);
    let mut options = with_defaults(lock, &["--workload short"]);
    // These workers never reconnect, so they are written for one round.
    if ["pg_leader", "pg_pool", "pg_row"].contains(&script) {
        options += " --rounds 1";
    }
    assert_passes(&test(script, "fixed", &options));
}

fn seeded_defects_fail(server: &str, defects: &[(&str, &str, &str, &str)]) {
    for (defect, schedules, property, names) in defects {
        let options = narrowed(&format!("--server {server} {schedules}"));
        let report = test(&format!("on_{server}"), defect, &options);
        assert_fails(&report, property, names);
    }
}

fn a_correct_lock_passes(server: &str, key: &str) {
    let options = format!("--server {server}");
    let report = test(&format!("on_{server}"), "fixed", &options);
    assert_passes(&report);
    assert_eq!(json(&report)["lock_key"], key);
}

test_each! {
    #[ignore = "needs the server, Python and pinned libraries"]
    a_correct_lock_passes:
    redis("job"),
    postgres("advisory:1"),
    zookeeper("/*"),
    etcd("job"),
    s3("locks/job"),
    kubernetes("default/job"),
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
        assert!(report.scope().contains("oldest connection first"), "{text}");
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
