//! `examples/applications`, in the copy that `.ci/lib/tools` builds.
//!
//! A bug and its fixes run the schedule that shows the bug. Each version of the billing job also gets a default search.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use fencepost_harness::{Options, Report, Result, Status};

use super::confirmed;
use crate::common::{json, library_directory, parse, test_each};

fn load(file: &str, options: &str) -> Options {
    let is_queue = ["bullmq", "celery/", "knex", "rq/"]
        .iter()
        .any(|it| file.starts_with(it));
    let installation = if is_queue { "queues" } else { "applications" };
    let path = library_directory(&format!("{installation}/{file}.toml"));
    // The file replaces the command.
    let options = parse(options, &["unused"]).with_application(Path::new(&path));
    options.unwrap()
}

fn run(file: &str, options: &str) -> Result<Report> {
    fencepost_harness::run(&load(file, options), &Arc::default(), &mut |_| {})
}

/// `seen` is the wrong value that one check must see, or `None` if all must pass.
fn assert_result(file: &str, options: &str, seen: Option<&str>) -> Report {
    let report = run(file, options).unwrap();
    let status = seen.map_or(Status::Passed, |_| Status::Failed);
    assert_eq!(report.status(), status, "{}", report.text());
    let checks = json(&report)["properties"].take();
    let values = checks
        .as_array()
        .unwrap()
        .iter()
        .filter_map(|it| it["findings"][0]["check"]["seen"].as_str());
    assert_eq!(Vec::from_iter(values), seen.as_slice(), "{}", report.text());
    report
}

/// The balance starts at 100, and the charges are 10 and 20.
fn assert_billing(version: &str, schedule: &str, seen: Option<&str>) {
    let file = format!("billing/{version}");
    assert_result(&file, &format!("--fork --schedule {schedule}"), seen);
    let report = run(&file, "--fork --fail-fast").unwrap();
    let status = seen.map_or(Status::Passed, |_| Status::Failed);
    assert_eq!(report.status(), status, "{}", report.text());
    assert_eq!(json(&report)["schedules"]["diverged"], 0);
}

#[test]
#[ignore = "needs servers and the built examples"]
fn billing_debits_twice_after_a_pause() {
    assert_billing("plain", "A:7:pause", Some("40"));
}

#[test]
#[ignore = "needs servers and the built examples"]
fn billing_debits_twice_despite_a_check_of_the_lock() {
    assert_billing("recheck", "A:8:pause", Some("60"));
}

#[test]
#[ignore = "needs servers and the built examples"]
fn billing_without_expiry_stops_after_a_crash() {
    assert_billing("no-expiry", "A:4:crash", Some("100"));
}

#[test]
#[ignore = "needs servers and the built examples"]
fn billing_loses_a_debit_between_two_commits() {
    assert_billing("two-commits", "A:10:crash", Some("80"));
}

#[test]
#[ignore = "needs servers and the built examples"]
fn billing_passes_with_a_guard() {
    assert_billing("guard", "A:7:pause", None);
}

#[test]
#[ignore = "needs servers and the built examples"]
fn billing_passes_with_a_fence() {
    assert_billing("fence", "A:8:pause", None);
}

#[test]
#[ignore = "needs servers and the built examples"]
fn billing_passes_with_a_version_column() {
    assert_billing("version", "A:8:pause", None);
}

#[test]
#[ignore = "needs servers and the built examples"]
fn billing_passes_with_a_history_of_runs() {
    assert_billing("history", "A:8:pause", None);
}

#[test]
#[ignore = "needs servers and the built examples"]
fn invoices_need_an_idempotency_key() {
    for options in ["--schedule A:4:lose-reply", "--schedule A:5:crash"] {
        assert_result("invoices/plain", options, Some("/send/1 /send/1 /send/2"));
        assert_result("invoices/key", options, None);
    }
    assert_result(
        "invoices/mark-first",
        "--schedule A:5:crash",
        Some("/send/2"),
    );
}

#[test]
#[ignore = "needs servers and the built examples"]
fn a_controller_needs_a_fixed_name_for_its_child() {
    let options = "--schedule A:5:pause";
    assert_result("controller/generated", options, Some("2"));
    assert_result("controller/named", options, None);
}

#[test]
#[ignore = "needs servers and the built examples"]
fn a_spring_job_needs_a_guard_despite_shedlock() {
    assert_result("spring/plain", "--schedule A:9:pause", Some("40"));
    assert_result("spring/guard", "--schedule A:9:pause", None);
}

#[test]
#[ignore = "needs servers and the built examples"]
fn yoyo_applies_a_migration_twice_or_never() {
    assert_result("yoyo/yoyo", "--schedule A:33:lose-reply", Some("1000000"));
    assert_result("yoyo/yoyo", "--schedule A:32:crash", Some("100"));
}

#[test]
#[ignore = "needs servers and the built examples"]
fn rq_scheduler_enqueues_a_job_twice() {
    for options in ["--schedule A:8:pause", "--schedule A:9:crash"] {
        assert_result("rq-scheduler/rq-scheduler", options, Some("2"));
    }
}

/// The worker dies after the charge, and before it has told the queue.
fn a_queue_needs_an_idempotency_key(queue: &str, schedule: &str) {
    let fork = if queue == "bullmq" { "" } else { "--fork" };
    let report = assert_result(
        &format!("{queue}/plain"),
        &format!("{fork} --fail-fast"),
        Some("2"),
    );
    assert!(
        report.brief_text().contains("!  extra: this write repeats"),
        "{}",
        report.brief_text()
    );
    let options = format!("{fork} --schedule {schedule}");
    assert_result(&format!("{queue}/plain"), &options, Some("2"));
    let text = assert_result(&format!("{queue}/key"), &options, None).text();
    assert_eq!(text.matches("POST /charge/1").count(), 2, "{text}");
}

test_each! {
    #[ignore = "needs servers and the built examples"]
    a_queue_needs_an_idempotency_key:
    bullmq("A:3:crash"),
    celery("A:50:crash"),
    rq("B:22:crash"),
}

#[test]
#[ignore = "needs servers and the built examples"]
fn celery_loses_a_task_with_the_reply_that_delivers_it() {
    assert_result("celery/key", "--fork --schedule A:46:lose-reply", Some("0"));
}

#[test]
#[ignore = "needs servers and the built examples"]
fn rq_recovers_late_if_a_worker_dies_with_the_maintenance_lock() {
    let text = assert_result("rq/key", "--fork --schedule A:15:outage", Some("0")).text();
    assert!(text.contains("`recovery = \"18m\"`"), "{text}");
}

/// The checks hold in both releases.
fn assert_fixed(buggy: &str, fixed: &str, schedule: &str, defect: &str, evidence: &[&str]) {
    let options = format!("--schedule {schedule}");
    let report = run(buggy, &options).unwrap();
    assert_eq!(report.result(), format!("{defect}."), "{}", report.text());
    assert!(
        evidence
            .iter()
            .all(|it| report.diagnoses()[0].cause.contains(it)),
        "{}",
        report.text()
    );
    assert_result(fixed, &options, None);
}

#[test]
#[ignore = "needs servers and the built examples"]
fn knex_0_95_12_no_longer_inserts_two_lock_rows() {
    assert_fixed(
        "knex@0.95.11/knex",
        "knex@0.95.12/knex",
        "A:8:pause",
        "crash-loop",
        &["already locked", "insert into \"knex_migrations_lock\""],
    );
}

#[test]
#[ignore = "needs servers and the built examples"]
fn bullmq_6_3_3_takes_jobs_again_after_an_outage() {
    assert_fixed(
        "bullmq@6.3.2/key",
        "bullmq@6.3.3/key",
        "B:2:refuse",
        "stalled-copy",
        &["BZPOPMIN"],
    );
}

/// Runs the rows of `models/confirmed.csv` for a directory. `seen` has the wrong value of each file that fails.
fn confirm(directory: &str, seen: &[(&str, &str)]) {
    let mut cases = confirmed::cases();
    cases.retain(|it| it.program.starts_with(&format!("{directory}/")));
    assert!(cases.len() > seen.len());
    for case in cases {
        let file = case.program.trim_end_matches(".toml");
        let wrong = seen.iter().find(|it| file.ends_with(it.0)).map(|it| it.1);
        assert_eq!(wrong.is_some(), case.is_violated, "{file}");
        let text = assert_result(file, &case.options, wrong).text();
        // Without an abort and a second attempt, the check of a late record would pass for no reason.
        assert!(
            !file.contains("late-") || text.contains("copy-a-2"),
            "{text}"
        );
    }
}

#[test]
#[ignore = "needs servers and the built examples"]
fn the_catalogue_holds_on_kafka() {
    confirm(
        "kafka",
        &[("own-id", "payment-1\\npayment-1"), ("late-v1", "copy-a-1")],
    );
}

#[test]
#[ignore = "needs servers and the built examples"]
fn the_catalogue_holds_on_hdfs() {
    confirm("hdfs", &[("ignores-refusal", "two edits have the id 1")]);
}

#[test]
#[ignore = "needs Redis and the examples"]
fn a_missing_jar_is_named_with_the_way_to_get_it() {
    for (server, file) in [("kafka", "own-id"), ("hdfs", "stops")] {
        let path = |it: &str| library_directory(&format!("applications/{it}"));
        fs::create_dir_all(path(&format!("incomplete-{server}/build"))).unwrap();
        fs::write(
            path(&format!("incomplete-{server}/build/jars")),
            "lost.jar\n",
        )
        .unwrap();
        for name in ["server", file] {
            let [from, to] =
                ["", "incomplete-"].map(|it| path(&format!("{it}{server}/{name}.toml")));
            fs::copy(from, to).unwrap();
        }
        let error = run(&format!("incomplete-{server}/{file}"), "")
            .unwrap_err()
            .to_string();
        assert!(
            error.contains(&format!("maven.sh {server}")) && error.contains("lost.jar"),
            "{error}"
        );
    }
}
