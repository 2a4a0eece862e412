//! The cause and the fix of a rounded lease and of a stuck semaphore.

use fencepost_harness::{Report, Status};

use super::cleanup::test;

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
                text.contains("a time is rounded") && text.contains("Do not round"),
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
    const KEPT: &str = "A takes the lock or a permit with request #1, and never gives it back";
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
            text.contains("an expiry of its own") || text.contains("expire after one lease"),
            "{text}"
        );
        let blames_waiter = text.contains("Do not let a rejected attempt extend");
        assert_eq!(blames_waiter, is_extended, "{text}");
    }
}
