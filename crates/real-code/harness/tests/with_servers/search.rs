//! The search: its schedules, their shrinking and replay, and expectations.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use fencepost_harness::{Status, Update};

use crate::common::{failures, findings, json, parse, run, seeded, supported, verdict, worker};

#[test]
#[ignore = "needs Redis and Python"]
fn the_result_does_not_depend_on_the_number_of_threads() {
    let report = |threads: u8| {
        seeded(
            &format!("--workload short --kinds pause,reset --threads {threads}"),
            "",
        )
    };
    let (one, three) = (report(1), report(3));
    assert_eq!(json(&one)["schedules"]["diverged"], 0);
    assert_eq!(one.json(), three.json());
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_majority_of_several_nodes_is_a_grant() {
    let report = seeded("--nodes 3 --workload short --kinds crash,restart-empty", "");
    assert_eq!(json(&report)["lock_key"], "job");
    assert_eq!(
        verdict(&report, "grant-overlap"),
        "not found",
        "{}",
        report.text()
    );
    assert_eq!(
        verdict(
            &seeded("--nodes 3 --faults 0", "plain-delete"),
            "grant-overlap"
        ),
        "violated"
    );
}

#[test]
#[ignore = "needs Redis and Python"]
fn findings_lose_the_faults_and_workers_that_they_do_not_need() {
    let report = seeded(
        "--workload short,short,short --kinds crash --faults 2 --budget 20",
        "no-expiry",
    );
    let stuck = findings(&report, "stuck-lock");
    assert_eq!(stuck.len(), 1);
    assert_eq!(stuck[0]["schedule"], "short,short/A:3:crash");
    assert!(
        report.text().contains("20 of at least"),
        "{}",
        report.text()
    );
}

#[test]
#[ignore = "needs Redis and Python"]
fn waiters_may_block_or_poll_without_sleeping() {
    for style in ["blocking", "no-sleep"] {
        let report = seeded("--schedule short,short/A:2:crash", style);
        assert_eq!(report.status(), Status::Passed, "{}", report.text());
        assert!(report.text().contains("B  hold"), "{}", report.text());
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_violation_that_does_not_recur_is_unknown() {
    // B's fourth start is the first after the calibration. Only then does it ignore the lock.
    let starts = tempfile::NamedTempFile::new().unwrap();
    let script = r#"[ $FENCEPOST_NAME = B ] && echo >>"$0" && [ $(wc -l <"$0") = 4 ] && defect=no-nx; exec python3 "$1" $defect"#;
    let command = [
        "sh",
        "-c",
        script,
        starts.path().to_str().unwrap(),
        &worker("seeded.py"),
    ];
    let report = run(
        "--accept lease --workload short --faults 0 --yields 0 --threads 1",
        &command,
    )
    .unwrap();
    assert_eq!(
        verdict(&report, "grant-overlap"),
        "unknown",
        "{}",
        report.text()
    );
    assert_eq!(report.status(), Status::Unknown);
}

#[test]
#[ignore = "needs Redis and Python"]
fn expectations_fail_when_a_finding_appears_or_disappears() {
    let options = "--workload short --kinds crash";
    let file = tempfile::NamedTempFile::new().unwrap();
    let expecting = |text: &str, defect: &str| {
        std::fs::write(&file, text).unwrap();
        failures(&seeded(
            &format!("{options} --expect {}", file.path().display()),
            defect,
        ))
    };
    let saved = seeded(options, "no-expiry").expectations().unwrap();
    assert!(saved.ends_with("stuck-lock = [\"crash\"]\n"), "{saved}");
    assert_eq!(expecting(&saved, "no-expiry"), "");
    assert_eq!(expecting(&saved, ""), "stuck-lock defects");
    assert_eq!(
        expecting("stuck-lock = [\"pause\"]", "no-expiry"),
        "stuck-lock"
    );
    assert_eq!(expecting("token-order = \"not found\"", ""), "token-order");
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_fault_that_never_happens_is_an_error() {
    let error = run(
        "--schedule short,short/A:99:pause",
        &["python3", &worker("seeded.py")],
    )
    .unwrap_err();
    assert!(
        error.to_string().contains("`A:99:pause` never happens"),
        "{error}"
    );
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_key_that_waiters_change_does_not_show_the_owner() {
    let report = seeded("--workload short --faults 0", "counter");
    assert_eq!(verdict(&report, "grant-overlap"), "not asked");
    assert_eq!(report.status(), Status::Passed, "{}", report.text());
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_waiter_may_remove_a_key_that_is_a_lease_old() {
    let report = seeded(
        "--schedule short,short/A:2:crash",
        "no-expiry breaks-old-locks",
    );
    assert_eq!(verdict(&report, "foreign-release"), "not found");
    assert_eq!(report.status(), Status::Passed, "{}", report.text());
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_drop_after_the_release_gets_a_warning() {
    let warns = |defect| {
        seeded("--workload short --faults 0", defect)
            .text()
            .contains("Warning: a worker releases")
    };
    assert!(warns("drops-late") && !warns(""));
}

#[test]
#[ignore = "needs Redis and Python"]
fn the_key_is_found_in_any_database() {
    let report = seeded("--workload short --faults 0", "other-database");
    assert_eq!(json(&report)["lock_key"], "db3:job");
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_write_that_is_delayed_past_the_drop_is_not_blamed_on_the_library() {
    let report = json(&seeded(
        "--schedule short,short/A:3:delay",
        "drops-in-flight",
    ));
    let properties = report["properties"].as_array().unwrap();
    let stale = properties.iter().find(|it| it["name"] == "stale-overwrite");
    assert_eq!(stale.unwrap()["findings"][0]["cause"], "lease");
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_stopped_search_keeps_all_finished_schedules() {
    let options = parse(
        "--workload short --kinds crash --yields 0 --threads 1",
        &["python3", &worker("seeded.py"), "no-expiry"],
    );
    let (stop, mut done) = (Arc::new(AtomicBool::new(false)), 0);
    let report = fencepost_harness::run(&options, &stop, &mut |update| {
        if let Update::Progress(progress) = update {
            done = progress.done;
            stop.store(done >= 5, Ordering::Relaxed);
        }
    })
    .unwrap();
    assert_eq!(json(&report)["schedules"]["stopped"], true);
    assert_eq!(json(&report)["schedules"]["run"], done);
    assert_eq!(verdict(&report, "stuck-lock"), "violated");
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn a_key_that_the_snapshot_expires_always_wakes_its_subscriber() {
    let report = || {
        supported(
            "--schedule short,short/A:4:crash",
            "reported/expiry_event.py",
        )
    };
    let first = report();
    assert_eq!(first.status(), Status::Passed, "{}", first.text());
    for _ in 0..16 {
        assert_eq!(report().json(), first.json());
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_command_about_other_clients_is_shown_without_a_number() {
    let text = supported("--schedule short,short", "reported/takeover_race.py kills").text();
    assert!(
        text.contains("A     lock: CLIENT KILL TYPE pubsub → 0"),
        "{text}"
    );
}
