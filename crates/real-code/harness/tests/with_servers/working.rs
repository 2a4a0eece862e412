//! What a working lock does without a fault: reported departures beside their fixes, and legitimate designs.

use fencepost_harness::{Report, Status};
use serde_json::json;

use super::recovery::test_script;
use crate::common::{json, library_directory, python, run, supported};

const PASSED: &str = "Passed: no violation was found.";

#[track_caller]
fn assert_starts(report: &Report, start: &str) {
    let text = report.text();
    assert!(text.starts_with(start), "{text}");
}

#[test]
#[ignore = "needs Redis, dynalite and Python"]
fn a_default_search_tells_each_departure_from_its_fix() {
    for (script, options, name) in [
        (
            "healthy_holder",
            "--workload long",
            "Failed: abandoned-work.",
        ),
        ("acquire_error", "--workload long", "Failed: acquire-error."),
        (
            "waiting_cost",
            "--workload short",
            "Failed: leaked-connection.",
        ),
        ("shared_token", "--workload short", "Failed: release-error."),
        ("brief_fault", "--workload long", "Notes: unretried-error"),
        (
            "unseen_owner",
            "--workload short --server dynamodb --yields 0 --kinds restart",
            "Failed: failed-release",
        ),
    ] {
        let options = format!("--fail-fast {options}");
        let [buggy, fixed] =
            ["buggy", "fixed"].map(|it| supported(&options, &format!("reported/{script}.py {it}")));
        assert!(
            buggy.text().lines().next().unwrap().contains(name),
            "{}",
            buggy.text()
        );
        assert_starts(&fixed, "Passed");
        assert!(!fixed.text().contains(name), "{}", fixed.text());
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_legitimate_design_passes_and_a_similar_defect_fails() {
    for (design, schedule, line, warning) in [
        ("raises", "short,short", PASSED, "TimeoutError: taken"),
        ("asserts", "short,short", PASSED, "AssertionError"),
        ("raises declares-it", "short,short", PASSED, "[]"),
        (
            "raises declares-none",
            "short,short",
            "Failed: acquire-error.",
            "[]",
        ),
        ("exits", "short,short", "Failed: acquire-error.", "[]"),
        ("fills-pool", "short,short", PASSED, "[]"),
        ("spins", "short,short", "Failed: spinning-waiter.", "[]"),
        ("polls-slowly", "short,short", PASSED, "polls slowly"),
        (
            "is-never-woken",
            "short,short",
            "Failed: stalled-waiter.",
            "[]",
        ),
        ("watches", "long,short", PASSED, "[]"),
        (
            "watches renews-another",
            "long,short",
            "Failed: abandoned-work.",
            "[]",
        ),
        ("polls", "short,short/threads", PASSED, "[]"),
        ("reenters", "short/threads", "Failed: shared-grant.", "[]"),
    ] {
        let report = supported(
            &format!("--schedule {schedule}"),
            &format!("reported/designs.py {design}"),
        );
        assert_starts(&report, line);
        assert!(
            json(&report)["warnings"].to_string().contains(warning),
            "{}",
            report.text()
        );
    }
}

/// B polls each 250 ms: 7 times in A's longest hold of 1.801 s, and first at 2.25 s after a lease that includes 2 s.
#[test]
#[ignore = "needs Redis and Python"]
fn the_report_has_the_measurements() {
    let report = supported(
        "--workload long --kinds crash",
        "reported/acquire_error.py fixed",
    );
    assert_eq!(
        json(&report)["measured"],
        json!({"handover_ms": 199, "takeover_ms": 2250, "waiter_requests_per_lease": 8})
    );
    assert!(report.text().contains("the longest handover took 199 ms"));
}

#[test]
#[ignore = "needs Redis, Consul and Python"]
fn a_release_is_judged_without_a_key_or_an_error() {
    for (design, line) in [
        ("releases-other-key", "Failed: failed-release."),
        ("correct", PASSED),
    ] {
        let options = "--server consul --lease 10s --schedule short,short";
        assert_starts(
            &supported(options, &format!("server_files/on_consul.py {design}")),
            line,
        );
    }
}

const WITHOUT_FAULTS: &str = "--accept lease --workload long --faults 0 --yields 0 --threads 1";

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn python_redis_lock_3_and_portalocker_4_2_let_a_waiter_wait() {
    for (script, release, line) in [
        (
            "redis_lock_wait",
            "python-redis-lock-2.3.0",
            "Failed: acquire-error.",
        ),
        ("redis_lock_wait", "python-redis-lock-3.0.0", PASSED),
        (
            "portalocker_wait",
            "portalocker-4.1.0",
            "Failed: acquire-error.",
        ),
        ("portalocker_wait", "portalocker-4.2.0", PASSED),
    ] {
        assert_starts(
            &python(
                WITHOUT_FAULTS,
                &[release],
                &format!("reported/{script}.py"),
                &[],
            ),
            line,
        );
    }
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn portalocker_has_no_renewal_and_no_lease() {
    for (release, fault, line) in [
        (
            "portalocker-4.1.0",
            "B:4:pause-reply",
            "Failed: belief-overlap",
        ),
        // It reports the loss by KeyboardInterrupt, which ends the worker.
        (
            "portalocker-4.2.0",
            "B:21:pause",
            "Passed, with --accept. Accepted: fatal-exit.",
        ),
    ] {
        let options = format!("--accept lease,fatal-exit --schedule long,short/{fault}");
        let report = python(&options, &[release], "reported/portalocker_wait.py", &[]);
        assert_starts(&report, line);
        assert!(report.text().contains("both believe"));
    }
}

/// Both releases give up if the lease is shorter than their blocking query of 15 s.
#[test]
#[ignore = "needs Redis, Consul, Node and pinned libraries"]
fn node_consul_0_18_1_keeps_a_healthy_holder() {
    let (script, options) = (
        library_directory("node-consul/node_consul.mjs"),
        format!("--server consul --lease 15s {WITHOUT_FAULTS}"),
    );
    for (release, line) in [
        ("consul-0.18.0", "Failed: abandoned-work."),
        ("consul-0.18.1", PASSED),
    ] {
        assert_starts(&run(&options, &["node", &script, release]).unwrap(), line);
    }
}

#[test]
#[ignore = "needs Redis and the Go workers"]
fn rueidis_1_0_44_does_not_spin() {
    for (release, line) in [("1.0.43", "Failed: spinning-waiter."), ("1.0.44", PASSED)] {
        let program = library_directory(&format!("rueidis-{release}/worker"));
        assert_starts(&run(WITHOUT_FAULTS, &[&program]).unwrap(), line);
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn without_a_key_a_write_is_no_evidence_of_a_release() {
    for (release, line, warning) in [
        ("frees", PASSED, "[]"),
        ("keeps-minimum", PASSED, "[]"),
        ("extends", "Failed: failed-release.", "[]"),
        ("only-counts", "Failed: failed-release.", "[]"),
        (
            "exits",
            "Failed: release-error.",
            "does not end the process",
        ),
    ] {
        let report = supported(
            "--schedule short,short",
            &format!("reported/stored_deadline.py {release}"),
        );
        assert_starts(&report, line);
        assert!(
            report.text().contains("did not find a key"),
            "{}",
            report.text()
        );
        let warnings = json(&report)["warnings"].to_string();
        assert!(warnings.contains(warning), "{warnings}");
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_server_file_hides_neither_a_renewal_nor_a_release_that_extends() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("own.toml");
    let start = "start = 'redis-server --bind 127.0.0.1 --port $PORT'\ntimer-resolution = '200ms'";
    for (ignored, work, script, line, warns) in [
        ("PEXPIRE", "long", "healthy_holder.py fixed", PASSED, true),
        ("PING", "long", "healthy_holder.py fixed", PASSED, false),
        (
            "PING",
            "short",
            "stored_deadline.py extends",
            "Failed: failed-release.",
            false,
        ),
    ] {
        std::fs::write(
            &path,
            format!("{start}\nprotocol = 'redis'\nignored-requests = ['{ignored}']"),
        )
        .unwrap();
        let options = format!("--server {} --schedule {work},short", path.display());
        let report = supported(&options, &format!("reported/{script}"));
        assert_starts(&report, line);
        let warnings = json(&report)["warnings"].to_string();
        assert_eq!(
            warnings.contains("not injected at these renewals"),
            warns,
            "{warnings}"
        );
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_design_that_resembles_a_defect_needs_the_option_that_the_report_names() {
    for (design, work, defect) in [
        ("maximum-time", "long", "abandoned-work"),
        ("minimum-time", "short", "failed-release"),
        ("large-pool", "long", "leaked-connection"),
    ] {
        let test = |option: &str| {
            let options = format!("--schedule {work},short {option}");
            test_script("similar_designs.py", &options, design)
        };
        let (report, option) = (test(""), format!("--accept {defect}"));
        assert_eq!(report.status(), Status::Failed, "{}", report.text());
        assert!(report.text().contains(&option), "{}", report.text());
        let accepted = test(&option);
        assert_eq!(accepted.status(), Status::Passed, "{}", accepted.text());
    }
}
