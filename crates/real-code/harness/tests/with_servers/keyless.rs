//! Where no key shows who has the lock, the test learns only from a rival that asks for it.

use fencepost_harness::{Report, Status};

use super::recovery::assert_verdict;
use crate::common::{findings, json, supported, test_each, verdict};

fn impatient(server: &str, options: &str, arguments: &str) -> Report {
    supported(
        &format!("--server {server} --threads 1 {options}"),
        &format!("keyless/impatient_waiter.py {arguments}"),
    )
}

// The options and the worker's arguments. The lease is 2 s, and long work takes 5 s.
test_each! {
    #[ignore = "needs the server, Python and pinned libraries"]
    a_waiters_time_limit_is_no_lease:
    mariadb(&[
        ("--schedule long,short", "named 3"),
        ("--schedule short,short/A:2:pause", "named 2"),
        ("--schedule long,short", "named-polling 2 slow"),
    ]),
    postgres(&[
        ("--schedule long,short", "row 3"),
        ("--schedule long,short", "advisory 3"),
        ("--permits 2 --schedule long,long,short", "permits 3"),
    ]),
}

fn a_waiters_time_limit_is_no_lease(server: &str, cases: &[(&str, &str)]) {
    for (options, arguments) in cases {
        let report = impatient(server, options, arguments);
        assert_verdict(&report, Status::Failed, "Failed");
        let overlap = &findings(&report, "belief-overlap")[0];
        assert_eq!(overlap["cause"], "library", "{}", report.text());
        let fixed = impatient(server, options, &format!("{arguments} checks"));
        assert_verdict(&fixed, Status::Passed, "Passed");
    }
}

#[test]
#[ignore = "needs mariadbd, Python and pinned libraries"]
fn the_end_of_a_session_still_excuses_its_holder() {
    for (schedule, arguments) in [
        ("long,short", "named-polling 0 checks times-out slow"),
        ("short,short/A:2:reset", "named 3 checks"),
    ] {
        let report = impatient("mariadb", &format!("--schedule {schedule}"), arguments);
        assert_verdict(&report, Status::Passed, "Passed");
        let overlap = &findings(&report, "belief-overlap")[0];
        assert_eq!(overlap["cause"], "lease", "{}", report.text());
    }
}

#[test]
#[ignore = "needs PostgreSQL, Python and pinned libraries"]
fn a_waiter_that_gives_up_shows_no_expiry() {
    for (arguments, status, start, cause) in [
        ("7", Status::Failed, "Failed", "library"),
        ("4 clears", Status::Failed, "Failed", "library"),
        ("7 steals", Status::Passed, "Passed", "lease"),
        ("7 two-names", Status::Unknown, "Unknown", "lease"),
    ] {
        let report = supported(
            "--server postgres --threads 1 --schedule long,short",
            &format!("keyless/owner_column.py {arguments}"),
        );
        assert_verdict(&report, status, start);
        let overlap = &findings(&report, "belief-overlap")[0];
        assert_eq!(overlap["cause"], cause, "{}", report.text());
    }
}

#[test]
#[ignore = "needs PostgreSQL, Python and pinned libraries"]
fn a_renewal_that_is_always_refused_is_late() {
    for (arguments, status, start) in [
        ("1 0.2 renews", Status::Failed, "Failed: missed-renewal"),
        ("0.9999 3 renews", Status::Failed, "Failed: missed-renewal"),
        ("0.3 0.2 renews", Status::Passed, "Passed"),
        ("0.25 0.3 checks", Status::Passed, "Passed"),
    ] {
        let report = supported(
            "--server postgres --threads 1 --schedule long,short",
            &format!("keyless/row_renewal.py {arguments}"),
        );
        assert_verdict(&report, status, start);
    }
}

fn row_release(options: &str, arguments: &str) -> Report {
    supported(
        &format!("--server postgres --threads 1 {options}"),
        &format!("keyless/row_release.py {arguments}"),
    )
}

/// The fault loses A's release, which delays B, or B's first attempt, after which B holds last.
#[test]
#[ignore = "needs PostgreSQL, Python and pinned libraries"]
fn a_rival_waits_for_the_release_after_a_fault() {
    for (worker, arguments, expected) in [
        ("A:10", "0 skips-all", "violated"),
        ("A:10", "0 forgets-owner", "violated"),
        ("B:5", "1 skips-all", "violated"),
        ("A:10", "0 skips-one", "not found"),
        ("B:5", "1 recovers", "not found"),
    ] {
        let options = format!("--schedule short,short/{worker}:lose-request/again");
        let report = row_release(&options, arguments);
        let text = report.text();
        assert_eq!(verdict(&report, "use-after-fault"), expected, "{text}");
        assert_eq!(
            text.starts_with("Failed: failed-release"),
            expected == "violated",
            "{text}"
        );
    }
}

#[test]
#[ignore = "needs PostgreSQL, Python and pinned libraries"]
fn a_release_that_no_rival_awaits_is_not_judged() {
    let options = "--permits 2 --schedule short,short,short/C:1:lose-request/again";
    let report = impatient("postgres", options, "permits 3 checks");
    assert_verdict(&report, Status::Passed, "Passed");
    let text = report.text();
    assert_eq!(verdict(&report, "use-after-fault"), "not asked", "{text}");
    assert!(text.contains("cannot see a release"), "{text}");
}

#[test]
#[ignore = "needs PostgreSQL, Python and pinned libraries"]
fn a_slow_poller_does_not_listen_on_a_closed_connection() {
    for arguments in ["1.1 recovers", "1.7 recovers", "1.1 subscribes"] {
        let report = row_release("--schedule short,short", arguments);
        assert_verdict(&report, Status::Passed, "Passed");
        let warnings = json(&report)["warnings"].to_string();
        assert!(warnings.contains("polls slowly"), "{}", report.text());
    }
}
