//! Reported defects beside their fixes, on the support files. No option aims the search at a defect.
//!
//! `tests/workers/reported/install.sh` installs the real releases.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use fencepost_harness::Update;

use crate::common::{json, library_directory, parse, python, run, verdict, worker};

/// Only the first command must have the defect. A search stops after `schedules`, because some would take many minutes.
pub(super) fn compare(options: &str, commands: [Vec<String>; 2], defect: &str, schedules: usize) {
    for (command, is_buggy) in commands.iter().zip([true, false]) {
        let command: Vec<_> = command.iter().map(String::as_str).collect();
        let options = parse(&format!("--accept lease {options}"), &command);
        let stop = Arc::new(AtomicBool::new(false));
        let report = fencepost_harness::run(&options, &stop, &mut |update| {
            if let Update::Progress(progress) = update {
                stop.fetch_or(progress.done >= schedules, Ordering::Relaxed);
            }
        });
        let text = report.unwrap().text();
        assert_eq!(
            text.lines().next().unwrap().contains(defect),
            is_buggy,
            "{text}"
        );
    }
}

fn in_python(script: &str, library: &str) -> [Vec<String>; 2] {
    let path = format!("PYTHONPATH={}", library_directory(library));
    let script = worker(&format!("reported/{script}.py"));
    ["buggy", "fixed"].map(|it| {
        ["env", &path, "python3", &script, it]
            .map(String::from)
            .into()
    })
}

fn in_node<const N: usize>(script: &str, package: &str, releases: [&str; N]) -> [Vec<String>; N] {
    let script = library_directory(&format!("node-redis-locks/{script}.mjs"));
    releases.map(|it| vec!["node".into(), script.clone(), format!("{package}-{it}")])
}

fn in_java(class: &str, library: &str, releases: [&str; 2]) -> [Vec<String>; 2] {
    let start = library_directory(&format!("bin/java@{library}"));
    releases.map(|it| {
        vec![
            "java".into(),
            format!("@{start}-{it}.options"),
            class.into(),
        ]
    })
}

#[test]
#[ignore = "needs Redis, PostgreSQL, MinIO, Python and pinned libraries"]
fn each_recreated_defect_is_named_and_its_fix_is_not() {
    for (script, options, defect) in [
        ("idle_release", "--workload short", "failed-release"),
        ("cancelled_acquire", "--workload short", "unclaimed-grant"),
        (
            "heartbeat_restart",
            "--workload long --rounds 2",
            "abandoned-work",
        ),
        (
            "throttled_release",
            "--workload short --server s3",
            "unretried-release",
        ),
        (
            "silent_heartbeat",
            "--workload endless --server postgres",
            "failed-renewal",
        ),
    ] {
        let commands = in_python(script, "psycopg2-binary-2.9.13");
        compare(&format!("--fork {options}"), commands, defect, usize::MAX);
    }
}

#[test]
#[ignore = "needs Redis, etcd, Python and pinned libraries"]
fn python_etcd3_misses_a_release() {
    let commands = in_python("etcd3_wait", "etcd3-0.12.0");
    compare(
        "--fork --server etcd --workload short",
        commands,
        "stalled-waiter",
        usize::MAX,
    );
}

#[test]
#[ignore = "needs Redis, etcd, Python and pinned libraries"]
fn grpcio_starts_in_no_virtual_time() {
    let options = "--server etcd --schedule short,short";
    let report = python(options, &["etcd3-0.12.0"], "reported/etcd3_wait.py", &[]);
    assert_eq!(json(&report)["timeline"][0]["ms"], 0, "{}", report.text());
}

#[test]
#[ignore = "needs Redis, Node and pinned libraries"]
fn node_redlock_5_counts_the_wait_as_a_part_of_the_lease() {
    let script = library_directory("redlock/redlock_using.mjs");
    let commands = ["redlock", "@sesamecare-oss/redlock"]
        .map(|it| ["node", &script, it].map(String::from).into());
    compare("--workload long", commands, "abandoned-work", 20);
}

#[test]
#[ignore = "needs Redis, Node and pinned libraries"]
fn redis_lock_0_0_4_notices_a_release_between_two_requests() {
    let commands = in_node("redis_lock", "redis-lock", ["0.0.2", "0.0.4"]);
    compare(
        "--schedule short,short/B:2:delay-until-drop",
        commands,
        "needless-wait",
        usize::MAX,
    );
}

#[test]
#[ignore = "needs Redis, Node and pinned libraries"]
fn redis_semaphore_4_1_tells_its_caller_of_a_lost_lock() {
    let commands = in_node("redis_semaphore", "redis-semaphore", ["3.2.1", "4.1.0"]);
    compare(
        "--schedule endless,short/A:4:pause-until-hold",
        commands,
        "fatal-exit",
        usize::MAX,
    );
}

#[test]
#[ignore = "needs Redis, Node and pinned libraries"]
fn a_renewal_by_the_hash_of_its_script_is_no_refusal() {
    let [command] = in_node("redis_semaphore", "redis-semaphore", ["4.1.0"]);
    let options = "--accept lease --schedule endless,short/A:4:pause";
    let text = run(options, &Vec::from_iter(command.iter().map(String::as_str)))
        .unwrap()
        .text();
    assert!(text.starts_with("Failed: unchecked-renewal."), "{text}");
}

#[test]
#[ignore = "needs Redis, PostgreSQL, Python and pinned libraries"]
fn pals_returns_its_connection_in_a_transaction() {
    let options = "--fork --server postgres --workload short --faults 0 --yields 0 --threads 1";
    compare(
        options,
        in_python("pals_pre_ping", "pals-0.4.0"),
        "failed-reuse",
        usize::MAX,
    );
}

#[test]
#[ignore = "needs Redis, Kubernetes and the Java workers"]
fn fabric8_6_5_fixes_its_release() {
    let commands = in_java("Fabric8Release", "kubernetes-client", ["6.4.0", "6.5.0"]);
    compare(
        "--server kubernetes --workload short",
        commands,
        "failed-release",
        2,
    );
}

#[test]
#[ignore = "needs Redis and the Java workers"]
fn redisson_3_16_3_stops_renewing_after_an_interrupt() {
    let commands = in_java("RedissonInterrupt", "redisson", ["3.16.2", "3.16.3"]);
    compare("--workload short", commands, "unclaimed-grant", 25);
}

#[test]
#[ignore = "needs Redis, ZooKeeper, Python and pinned libraries"]
fn aiozk_keeps_the_node_of_a_cancelled_task() {
    let options = "--server zookeeper --schedule short,short/B:7:cancel";
    let report = python(options, &["aiozk-0.32.0"], "reported/aiozk_lock.py", &[]);
    assert_eq!(
        json(&report)["failures"][0],
        "unclaimed-grant",
        "{}",
        report.text()
    );
}

#[test]
#[ignore = "needs Redis, ZooKeeper, Python and pinned libraries"]
fn aiozk_deadlocks_if_the_reply_to_its_second_create_is_lost() {
    let options = "--server zookeeper --schedule short,short/A:5:lose-reply";
    let report = python(options, &["aiozk-0.32.0"], "reported/aiozk_lock.py", &[]);
    assert_eq!(
        verdict(&report, "stuck-lock"),
        "violated",
        "{}",
        report.text()
    );
    assert_eq!(json(&report)["failures"][0], "unclaimed-grant");
}
