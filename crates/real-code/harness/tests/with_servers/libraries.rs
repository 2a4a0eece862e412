//! Published libraries: releases with a known defect, their fixes, and the study guide on real code.

use fencepost_harness::Status;

use crate::common::{failures, findings, library_directory, python, run, verdict};

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn redis_py_3_fixes_a_stuck_lock_and_a_foreign_release() {
    for (release, expected) in [("redis-2.10.6", "violated"), ("redis-3.0.1", "not found")] {
        let report = python("--workload short", &[release], "plain_lock.py", &[]);
        for property in ["stuck-lock", "foreign-release"] {
            assert_eq!(verdict(&report, property), expected, "{}", report.text());
        }
    }
}

#[test]
#[ignore = "needs ZooKeeper, Python and pinned libraries"]
fn kazoo_2_9_fixes_a_deadlock_of_the_read_write_lock() {
    let options =
        "--server zookeeper --workload short,short,short --faults 0 --yields 0 --threads 1";
    for (release, expected) in [("kazoo-2.8.0", "stuck-lock"), ("kazoo-2.9.0", "")] {
        let report = python(
            options,
            &[release, "redis-3.0.1"],
            "read_write_lock.py",
            &[],
        );
        assert_eq!(failures(&report), expected, "{}", report.text());
    }
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn the_study_guide_holds_on_real_code() {
    let test = |script, arguments| python("--workload short", &["redis-8.2.1"], script, arguments);
    let unfenced = test("plain_lock.py", &[]);
    let overwrites = findings(&unfenced, "stale-overwrite");
    assert_eq!(
        overwrites.iter().find(|it| it["cause"] == "lease").unwrap()["faults"],
        "pause"
    );
    assert_eq!(failures(&test("fenced.py", &["writes"])), "lost-update");
    let fenced = test("fenced.py", &["reads"]);
    assert_eq!(fenced.status(), Status::Passed, "{}", fenced.text());
}

#[test]
#[ignore = "needs PostgreSQL, Python and pinned libraries"]
fn an_advisory_lock_ends_with_its_connection() {
    let options = "--server postgres --workload short --kinds crash,reset,restart --threads 1";
    let report = python(
        options,
        &["psycopg2-binary-2.9.13", "redis-3.0.1"],
        "advisory_lock.py",
        &[],
    );
    assert_eq!(
        findings(&report, "lost-update")[0]["faults"],
        "reset",
        "{}",
        report.text()
    );
    assert_eq!(verdict(&report, "stuck-lock"), "not found");
}

#[test]
#[ignore = "needs Redis, Python, Node and pinned libraries"]
fn the_templates_run_as_written() {
    let template = |name: &str| format!("{}/templates/{name}", env!("CARGO_MANIFEST_DIR"));
    // Node looks for packages beside the script.
    let module = library_directory("node/worker.mjs");
    for name in ["worker.mjs", "fencepost_job.mjs"] {
        std::fs::copy(template(name), library_directory(&format!("node/{name}"))).unwrap();
    }
    let path = format!("PYTHONPATH={}", library_directory("redis-8.2.1"));
    for command in [
        &["node", &module][..],
        &["env", &path, "python3", &template("worker.py")],
    ] {
        let report = run("--schedule short,short/A:3:pause", command).unwrap();
        assert_eq!(
            failures(&report),
            "stale-overwrite lost-update",
            "{}",
            report.text()
        );
        for fault in ["A:1:cancel", "A:2:shutdown"] {
            let text = run(&format!("--schedule short,short/{fault}"), command)
                .unwrap()
                .text();
            let last_write = text.lines().rfind(|it| it.contains("data is "));
            assert!(last_write.unwrap().contains("data is B:"), "{text}");
        }
    }
}
