//! Error replies, deleted keys, cancellation, shutdown and rests.

use fencepost_harness::Report;

use super::services::test;
use crate::common::{failures, json, python, with_habits};

/// The texts of the steps from the fault on, one on each line.
fn after_fault(report: &Report) -> String {
    let steps = json(report)["timeline"].take();
    let texts = steps
        .as_array()
        .unwrap()
        .iter()
        .map(|it| it["text"].as_str().unwrap());
    texts
        .skip_while(|it| !it.starts_with("FAULT"))
        .collect::<Vec<_>>()
        .join("\n")
}

fn template(options: &str) -> Report {
    python(options, &["redis-8.2.1"], "../../templates/worker.py", &[])
}

#[test]
#[ignore = "needs all servers, Python and pinned libraries"]
fn a_rejected_request_gets_the_transient_error_of_its_server() {
    for (server, script, request, error) in [
        ("redis", "on_redis", 1, "→ error LOADING"),
        ("postgres", "pg_row", 4, "statement timeout"),
        ("etcd", "on_etcd", 1, "→ 503"),
        ("s3", "on_s3", 1, "→ 503 SlowDown"),
        ("kubernetes", "on_kubernetes", 1, "→ 429"),
    ] {
        let options = format!("--server {server} --schedule short,short/A:{request}:error-reply");
        let report = test(script, "fixed", &options);
        let steps = after_fault(&report);
        assert!(steps.lines().nth(1).unwrap().contains(error), "{steps}");
        assert_eq!(failures(&report), "", "{}", report.text());
    }
}

#[test]
#[ignore = "needs all servers, Python and pinned libraries"]
fn a_deleted_key_ends_the_grant_on_each_server() {
    for (server, request) in [
        ("redis", 2),
        ("postgres", 3),
        ("zookeeper", 8),
        ("etcd", 4),
        ("s3", 3),
        ("kubernetes", 3),
    ] {
        let options = format!("--server {server} --schedule short,short/A:{request}:delete-key");
        let steps = after_fault(&test(&format!("on_{server}"), "fixed", &options));
        assert_eq!(steps.lines().nth(1), Some("A's lease is gone"), "{steps}");
    }
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn a_cancellation_ends_one_round_and_a_shutdown_all() {
    for (fault, holds) in [("A:1:cancel", 3), ("A:2:shutdown", 2)] {
        let report = template(&format!("--rounds 2 --schedule short,short/{fault}"));
        let steps = after_fault(&report);
        assert_eq!(
            steps.lines().filter(|it| *it == "hold").count(),
            holds,
            "{steps}"
        );
        assert_eq!(failures(&report), "", "{}", report.text());
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_worker_gets_no_command_that_it_has_not_accepted() {
    for (fault, line) in [
        ("A:1:cancel", "`accept cancel`"),
        ("A:2:shutdown", "`accept shutdown`"),
    ] {
        let error = with_habits(&format!("--schedule short,short/{fault}"), "").unwrap_err();
        assert!(error.to_string().contains(line), "{error}");
    }
}
