//! The names on the first line, for releases and for locks without a key.

use super::services::test;
use crate::common::{failures, findings, json, seeded};

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn a_release_must_work_but_may_keep_a_minimum_holding_time() {
    for (release, line) in [
        ("wrong-owner", "Failed: failed-release."),
        ("last-one-leaks", "Failed: leaked-grant."),
        ("none", "Passed: all findings are minor. Notes: no-release."),
        ("keeps-half-a-lease", "Passed: no violation was found."),
        ("keeps-a-lease", "Passed: no violation was found."),
    ] {
        let text = test("releases", release, "--schedule short,short").text();
        assert_eq!(text.lines().next(), Some(line), "{text}");
    }
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn a_lock_without_a_key_may_end_with_its_connection() {
    let options = "--workload short --kinds reset,isolate --yields 0 --threads 1";
    let report = test("subscription", "fixed", options);
    assert_eq!(failures(&report), "", "{}", report.text());
    assert_eq!(
        findings(&report, "belief-overlap")[0]["evidence"][0]["name"],
        "disconnected"
    );
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_wrong_clock_is_not_blamed_for_what_happens_without_it() {
    let report = seeded("--schedule short,short/B:0:clock-ahead", "no-nx");
    assert_eq!(
        json(&report)["failures"],
        serde_json::json!(["early-takeover"])
    );
}
