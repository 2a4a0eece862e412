//! Lines that end a hold at another time than their own: they announce a release, or are written after a demotion.

use fencepost_audit::Verdict::{NotSeen, Possible, Violated};
use fencepost_audit::{History, Options, Profile, Summary, check};

use crate::profiles::{
    ACQUIRED, ATTEMPT, FAILED, Log, files, files_with, finding, klog, python, samples, two_logs,
    verdict,
};

const LEADS: &str = "no action.  i am the leader with the lock";
const OWNER: &str = "Lock owner: b; I am a";

/// The lines of a task. `release` is the day and the time in UTC that its end announces.
fn task(start: &str, end: &str, release: &str) -> String {
    format!(
        "{start} Locked 'job', lock will be held at most until\n\
         {end} Task finished, lock 'job' will be released at 2026-03-{release}Z\n"
    )
}

/// The first task announces its release for 10:30 UTC on March 4.
fn two_tasks(first_end: &str, second_start: &str) -> History {
    let first_start = first_end.replace(":20.", ":00.");
    let second = format!("{second_start} Locked 'job', lock will be held at most until");
    files(&[
        ("a", &task(&first_start, first_end, "04T10:30:00")),
        ("b", &second),
    ])
}

#[test]
fn an_announced_release_without_a_zone_asks_for_it() {
    let history = samples("minimum", None);
    assert_eq!(verdict(&history), Possible);
    let message = finding(&history);
    assert!(
        message.contains("minimum-a.log:2 announces") && message.contains("`--time-zone="),
        "{message}"
    );
    assert_eq!(
        Summary::of(&history, None).unwrap().span,
        Some(1_219_992_000_000)
    );
    assert_eq!(verdict(&samples("minimum", Some("Asia/Tokyo"))), Violated);
}

#[test]
fn a_zone_matters_until_the_release_has_passed_in_every_zone() {
    for (first, second, expected) in [
        // A repeat after 20 of 30 minutes in UTC, in India and in New York.
        (
            "2026-03-04 10:00:20.001",
            "2026-03-04 10:20:00.001",
            Possible,
        ),
        (
            "2026-03-04 15:30:20.001",
            "2026-03-04 15:50:00.001",
            Possible,
        ),
        (
            "2026-03-04 05:00:20.001",
            "2026-03-04 05:20:00.001",
            Possible,
        ),
        (
            "2026-03-04 10:00:20.001",
            "2026-03-05 00:29:00.001",
            Possible,
        ),
        (
            "2026-03-04 10:00:20.001",
            "2026-03-05 00:31:00.001",
            NotSeen,
        ),
        ("Mar 4 10:00:20.001", "Mar 4 10:20:00.001", Possible),
        ("Mar 4 10:00:20.001", "Mar 5 10:00:00.001", NotSeen),
        ("10:00:20.001", "12:00:00.001", Possible),
        // No zone has reached the release.
        (
            "2026-03-03 12:00:20.001",
            "2026-03-03 22:00:00.001",
            Violated,
        ),
    ] {
        assert_eq!(verdict(&two_tasks(first, second)), expected, "{second}");
    }
}

#[test]
fn a_zone_matters_if_one_process_repeats_its_task() {
    let log = task("2026-03-04 10:00:00", "2026-03-04 10:00:20", "04T10:30:00")
        + &task("2026-03-04 10:20:00", "2026-03-04 10:20:20", "04T10:50:00");
    let other = "2026-03-04 10:00:00 Not executing 'job'. It's locked.";
    let history = files(&[("a", &log), ("b", other)]);
    assert_eq!(verdict(&history), Possible);
    assert!(finding(&history).contains("`--time-zone="));
}

#[test]
fn a_line_after_its_announced_release_ends_the_hold() {
    for (date, expected) in [
        ("2026-03-04 ", NotSeen),
        ("Mar 4 ", NotSeen),
        ("", Possible),
    ] {
        let at = |time| format!("{date}{time}+00:00");
        let first = task(&at("10:00:00.001"), &at("10:30:00.050"), "04T10:30:00");
        let second = task(&at("10:31:00.001"), &at("10:31:20.001"), "04T11:01:00");
        let history = files(&[("a", &first), ("b", &second)]);
        assert_eq!(verdict(&history), expected, "{date}");
        assert!(expected == NotSeen || finding(&history).contains("has no date"));
    }
}

#[test]
fn an_announced_release_without_its_own_zone_is_in_that_of_its_line() {
    let rules = "kind = 'task'\n[[rule]]\nmatch = 'locked'\nop = ['idle', 'hold']\n\
                 [[rule]]\nmatch = 'done until (?<expiry>.+)'\nop = 'drop'";
    let profile = Profile::parse("own", rules).unwrap();
    for zone in ["", "+09:00"] {
        for release in ["2026-03-04 10:30:00", "10:30:00"] {
            for (minute, expected) in [(20, Violated), (31, NotSeen)] {
                let at = |minute: u8| format!("2026-03-04 10:{minute:02}:00{zone}");
                let first = format!("{} locked\n{} done until {release}", at(0), at(1));
                let second = format!("{} locked", at(minute));
                let history = files_with(Some(&profile), &[("a", &first), ("b", &second)]);
                assert_eq!(verdict(&history), expected, "{first}\n{second}");
            }
        }
    }
}

#[test]
fn a_line_after_a_demotion_is_an_upper_bound_of_its_end() {
    let history = samples("journal", None);
    assert_eq!(verdict(&history), Possible);
    let message = finding(&history);
    assert!(
        message.ends_with("pg-b may still be stepping down at journal-a.log:5"),
        "{message}"
    );
    let terms = check(&history, &Options::default()).unwrap().terms;
    // From `failed to update leader lock` to `demoted self`.
    assert_eq!(terms[0].possibly_until - terms[0].until, 14_719_000_000);
    assert!(terms[0].has_end);
}

#[test]
fn a_demoted_primary_has_certainly_led_until_its_last_check_of_the_lock() {
    for (check, demoted) in [
        (
            "failed to update leader lock",
            "demoted self because failed to update leader lock in DCS",
        ),
        (
            "Error communicating with DCS",
            "demoted self because DCS is not accessible and i was a leader",
        ),
        (
            OWNER,
            "demoting self because i do not have the lock and i was a leader",
        ),
    ] {
        let follows = "no action.  i am a secondary and i am following a leader";
        let cases: [(Log<'_>, _); 10] = [
            (
                &[(0, LEADS), (10, check), (15, demoted), (25, OWNER)],
                NotSeen,
            ),
            (&[(0, LEADS), (10, check), (30, demoted)], Possible),
            (
                &[(0, LEADS), (10, check), (30, demoted), (30, OWNER)],
                Possible,
            ),
            (
                &[
                    (0, LEADS),
                    (10, check),
                    (25, "Selected new etcd server http://a"),
                    (30, demoted),
                ],
                Possible,
            ),
            (&[(0, LEADS), (30, demoted)], Possible),
            (&[(0, LEADS), (25, check), (30, demoted)], Violated),
            (&[(0, LEADS), (30, check), (30, demoted)], Violated),
            (&[(0, follows), (25, check), (30, demoted)], Violated),
            (&[(10, check), (30, demoted)], Possible),
            (&[(30, demoted)], Possible),
        ];
        for (log, expected) in cases {
            let history = two_logs(python, log, &[(20, LEADS), (40, LEADS)]);
            assert_eq!(verdict(&history), expected, "{log:?}");
        }
    }
}

#[test]
fn a_switchover_may_log_its_release_after_the_promotion() {
    let start = [(0, LEADS), (20, "manual failover: demoting myself")];
    let end = [
        (40, "Leader key released"),
        (42, "manual failover: demote in progress"),
    ];
    let promoted = "promoted self to leader by acquiring session lock";
    // A member whose key expires before its release sees the new owner.
    let cases: [(Log<'_>, _); 2] = [(&[], NotSeen), (&[(38, OWNER)], Possible)];
    for (between, expected) in cases {
        let log = [&start, between, &end].concat();
        let history = two_logs(python, &log, &[(35, promoted), (45, LEADS)]);
        assert_eq!(verdict(&history), expected, "{log:?}");
    }
}

#[test]
fn a_leader_of_client_go_may_work_until_its_release_has_failed() {
    let history = samples("release", None);
    assert_eq!(verdict(&history), Possible);
    assert!(finding(&history).ends_with("may still be stepping down at release-a.log:4"));

    let no_lock = "error retrieving resource lock ns/job: timeout";
    let cases: [(Log<'_>, _); 6] = [
        (&[(25, no_lock)], Possible),
        (&[(25, no_lock), (25, ATTEMPT)], Possible),
        (&[(18, no_lock), (25, "work")], NotSeen),
        (&[(16, ATTEMPT), (25, no_lock)], NotSeen),
        (&[(25, ATTEMPT), (25, no_lock)], NotSeen),
        (&[(24, "Golang settings"), (25, no_lock)], NotSeen),
    ];
    for (rest, expected) in cases {
        let log = [&[(1, ACQUIRED), (15, FAILED)], rest].concat();
        let history = two_logs(klog, &log, &[(20, ACQUIRED)]);
        assert_eq!(verdict(&history), expected, "{rest:?}");
    }
}
