//! The round after a fault and the rules of renewals.

use fencepost_harness::{Report, Status};

use super::recovery::{assert_verdict, test_script};
use crate::common::{json, test_each, verdict};

fn test(options: &str, defect: &str) -> Report {
    test_script("renewing.py", options, defect)
}

test_each! {
    #[ignore = "needs Redis and Python"]
    a_search_names_the_defect:
    keeps_flag("short --kinds lose-reply", "assumed-grant", "none of its requests has reached"),
    keeps_mutex("short --kinds lose-reply", "stalled-waiter", "a release is in progress"),
    loads_script_once("short --kinds restart", "failed-release", "NOSCRIPT"),
    loads_script_lazily("short --kinds restart", "failed-release", "NOSCRIPT"),
    stops_renewing("long --kinds error-reply", "missed-renewal", "after the fault has ended"),
    saves_request("short --kinds delay-reply", "assumed-grant", "none of its requests has reached"),
    opens_breaker("short --kinds delay-reply", "stalled-waiter", "breaker is open"),
    sheds_release("short --kinds pause-reply", "release-error", "congested"),
    adds_lease("long --faults 0", "no-expiry", "grows with each renewal"),
    has_no_margin("long --faults 0", "missed-renewal", "waits 2 s before a renewal"),
}

fn a_search_names_the_defect(defect: &str, bounds: &str, name: &str, cause: &str) {
    let defect = defect.replace('_', "-");
    let search = format!("--workers 2 --yields 0 --workload {bounds}");
    assert_verdict(
        &test(&format!("{search} --deny-warnings"), ""),
        Status::Passed,
        "Passed",
    );
    let report = test(&search, &defect);
    assert_verdict(&report, Status::Failed, &format!("Failed: {name}"));
    assert!(
        report.diagnoses()[0].cause.contains(cause),
        "{}",
        report.text()
    );

    let repeat = format!(
        "--schedule {}",
        json(&report)["defects"][0]["schedule"].as_str().unwrap()
    );
    assert_verdict(
        &test(&repeat, &defect),
        Status::Failed,
        &format!("Failed: {name}"),
    );
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_fault_does_not_excuse_the_last_of_the_stated_rounds() {
    let options = "--rounds 3 --schedule short,short/A:2:restart";
    assert_verdict(
        &test(options, "loads-script-once"),
        Status::Failed,
        "Failed: failed-release",
    );
    assert_eq!(verdict(&test(options, ""), "use-after-fault"), "not found");
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_worker_for_one_round_gets_none_after_a_fault() {
    let options = "--workers 2 --yields 0 --workload short --kinds reset --accept failed-reuse";
    let report = test_script("recovery.py", options, "raises-at-reuse");
    assert_verdict(&report, Status::Passed, "Accepted: failed-reuse.");
    assert_eq!(verdict(&report, "use-after-fault"), "not asked");
    let scope = report.scope();
    assert!(
        scope.contains("with workers that do not take the lock twice."),
        "{scope}"
    );
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_pass_names_the_schedules_without_a_round_after_their_fault() {
    for (bounds, reason) in [
        ("short", None),
        ("endless", Some("endless work")),
        ("short --rounds 1", Some("a fixed number of rounds")),
    ] {
        let options = format!("--workers 2 --yields 0 --kinds error-reply --workload {bounds}");
        let scope = test(&options, "").scope();
        let mut sentences = scope.split(". ");
        let sentence =
            sentences.find(|text| text.starts_with("Taking the lock again after the fault"));
        let named = sentence.and_then(|text| text.split(" with ").nth(1));
        assert_eq!(named, reason, "{scope}");
    }
}

/// A blocked release delays A's last round, so A does not wait for B's `drop`.
#[test]
#[ignore = "needs Redis and Python"]
fn a_resting_worker_is_no_waiter() {
    for fault in ["delay", "delay-reply", "partition"] {
        let options = format!("--schedule short,short/A:5:{fault}/again");
        let report = test(&options, "listens");
        assert_eq!(
            verdict(&report, "use-after-fault"),
            "not found",
            "{}",
            report.text()
        );
    }
}
