//! The cause and the fix of a rounded lease and of a stuck semaphore.

use fencepost_harness::{Report, Status};

use super::cleanup::{assert_first_line, test};

/// The cause and the fix of each failure, in one text.
fn explanations(report: &Report) -> Vec<String> {
    assert_eq!(report.status(), Status::Failed, "{}", report.text());
    let diagnoses = report.diagnoses().into_iter();
    Vec::from_iter(diagnoses.map(|it| format!("{} {}", it.cause, it.repair.unwrap_or_default())))
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_rounded_lease_fails_and_the_report_names_the_rounding() {
    const SEARCH: &str = "--workload long --faults 0 --yields 0 --workers 2";
    for (options, arguments) in [
        (SEARCH, "server 0.66"),
        (SEARCH, "server 0.9"),
        (SEARCH, "client 0.66"),
        ("--schedule long,short", "server 0.66 late"),
        ("--schedule long,short/A:1:restart/again", "server 0.75"),
    ] {
        let options = format!("--accept lease {options}");
        for text in explanations(&test(&options, &format!("rounded_lease {arguments}"))) {
            assert!(
                text.contains("a timestamp is rounded") && text.contains("Do not round"),
                "{arguments}: {text}"
            );
        }
    }
    let exact = test(
        &format!("--accept lease {SEARCH}"),
        "rounded_lease exact 0.9",
    );
    assert_eq!(exact.status(), Status::Passed, "{}", exact.text());
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_lease_that_is_always_too_short_is_not_called_rounded() {
    let options = "--accept lease --schedule long,short/start-300ms";
    for text in explanations(&test(options, "rounded_lease halved 0.9")) {
        assert!(!text.contains("round"), "{text}");
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_stuck_semaphore_has_a_cause_and_a_fix() {
    const KEPT: &str = "A takes the lock or a permit with request #1, and never releases it";
    for (design, fault, cause, is_extended) in [
        ("list", "A:1:lose-reply", KEPT, true),
        ("list", "A:4:lose-request", KEPT, true),
        ("counter", "A:1:lose-reply", KEPT, false),
        (
            "counter",
            "B:1:lose-reply",
            "is rejected by the server",
            false,
        ),
    ] {
        let options = format!("--accept lease --schedule short,short/{fault}");
        let text = &explanations(&test(&options, &format!("lost_permit {design}")))[0];
        assert!(
            text.contains(cause) && text.contains("6 leases after the fault"),
            "{text}"
        );
        assert!(
            text.contains("its own expiry") || text.contains("expire after one lease"),
            "{text}"
        );
        let blames_waiter = text.contains("Do not let a rejected attempt extend");
        assert_eq!(blames_waiter, is_extended, "{text}");
    }
}

/// The rival polls every 1.25 s, and so never asks between the end of the lease at 10 s and the `drop` at 10.85 s.
#[test]
#[ignore = "needs Redis and Python"]
fn a_hold_that_outlasts_its_lease_between_two_polls_fails() {
    const OPTIONS: &str = "--accept lease --lease 10s --schedule long,short/start-900ms";
    // The key of `server` has its deadline in its value, where the test does not see it.
    for lock in ["client", "server"] {
        let report = test(OPTIONS, &format!("rounded_lease {lock} 0.995"));
        assert!(report.text().contains("starts late"), "{}", report.text());
        for text in explanations(&report) {
            assert!(text.contains("a timestamp is rounded"), "{lock}: {text}");
        }
    }
    for lock in ["up", "exact"] {
        let report = test(OPTIONS, &format!("rounded_lease {lock} 0.995"));
        assert_eq!(report.status(), Status::Passed, "{}", report.text());
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_rounded_lease_is_not_blamed_on_a_second_round_or_on_a_crash() {
    for schedule in ["short,short/twice", "short,short/A:3:crash"] {
        let options = format!("--accept lease --schedule {schedule}");
        let report = test(&options, "rounded_lease nearest 0.9");
        assert_first_line(&report, "Failed: short-lease.");
        let text = &explanations(&report)[0];
        assert!(text.contains("a timestamp is rounded"), "{text}");
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn the_fix_for_rounding_offers_only_a_change_that_passes() {
    const SEARCH: &str = "--accept lease --workload short --faults 0 --yields 0 --workers 2";
    // A holder that stops a second earlier still gets a shorter lease than it was told to use.
    for text in explanations(&test(SEARCH, "rounded_lease client 0.4")) {
        assert!(text.ends_with("round the deadline up."), "{text}");
    }
    let report = test(SEARCH, "rounded_lease up 0.9");
    assert_eq!(report.status(), Status::Passed, "{}", report.text());
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_permit_that_is_not_returned_without_a_fault_is_named_in_the_cause_and_the_fix() {
    for (design, cause, fix) in [
        (
            "counter keeps",
            "A never releases",
            "Release the lock or the permit",
        ),
        (
            "list wrong-key",
            "still cannot get it",
            "the key or row that it was taken from",
        ),
    ] {
        let report = test(
            "--accept lease --schedule short,short",
            &format!("lost_permit {design}"),
        );
        let text = explanations(&report).concat();
        assert!(text.contains(cause) && text.contains(fix), "{text}");
    }
}
