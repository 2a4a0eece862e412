//! Logs that begin while their process may already hold the lock.

use fencepost_audit::Verdict::{NotSeen, Possible, Violated};
use fencepost_audit::{Options, Summary, check};

use crate::profiles::{
    ACQUIRED, ATTEMPT, FAILED, Log, files, finding, klog, python, samples, spring, two_logs,
    verdict,
};
use crate::report;

const RENEWED: &str = "successfully renewed lease ns/job";
const HELD: &str = "lock is held by b and has not yet expired";
const NO_LOCK: &str = "error retrieving resource lock ns/job: connection refused";
const NO_UPDATE: &str = "Failed to update lock: conflict";
const OPTIMISTIC: [&str; 3] = [
    "Failed to update lock optimitically: conflict, falling back to slow path",
    "Failed to update lock optimistically: conflict, falling back to slow path",
    r#""Failed to update lease optimistically, falling back to slow path" err="conflict" lock="ns/job""#,
];
/// The other lines of a round of the election, in versions 0.32 and 0.37.
const ELECTING: [&str; 8] = [
    "error initially creating leader election record: exists",
    "lock has expired: ns/job",
    "lock is marked as 'end of term': ns/job",
    r#""Error retrieving lease lock" err="timeout" lock="ns/job""#,
    r#""Error initially creating lease lock" err="exists" lock="ns/job""#,
    r#""Lease lock not found" lock="ns/job" err="not found""#,
    r#""Lease has expired" lock="ns/job""#,
    r#""Lease is marked as 'end of term'" lock="ns/job""#,
];
/// Lines that can follow the end of a leader's work.
const RELEASING: [&str; 6] = [
    "Failed to release lock: conflict",
    "lease lock not found: ns/job",
    "healthz check failed: failed election to renew leadership on lease job",
    r#""lease lock not found" lock="ns/job""#,
    r#""Failed to release lease" err="timeout" lock="ns/job""#,
    r#""Conflict when releasing lease, retrying" lock="ns/job""#,
];

#[test]
fn a_leader_in_mid_term_may_overlap_a_leader_without_an_end() {
    // The second may have resigned in the 1.3 s after its last line.
    let history = samples("midterm", None);
    assert_eq!(verdict(&history), Possible);
    assert!(finding(&history).starts_with("midterm-a still believes that it holds the lock"));
}

#[test]
fn a_failed_renewal_shows_a_leader_unless_its_log_shows_a_candidate() {
    for line in OPTIMISTIC {
        let cases: [(Log<'_>, _); 10] = [
            (&[(25, line)], Violated),
            (&[(10, line), (35, line)], Violated),
            (&[(10, line), (35, HELD)], Violated),
            (&[(1, ACQUIRED), (25, line)], Violated),
            (&[(10, line), (25, "work")], Possible),
            (&[(10, "work"), (35, line)], Possible),
            (&[(10, line), (15, FAILED), (25, "work")], NotSeen),
            // A candidate logs it if the Lease still has its identity.
            (&[(10, ATTEMPT), (22, NO_UPDATE), (25, line)], NotSeen),
            (&[(1, ACQUIRED), (10, FAILED), (25, line)], NotSeen),
            (&[(25, line), (40, ACQUIRED)], NotSeen),
        ];
        for (log, expected) in cases {
            let history = two_logs(klog, log, &[(20, ACQUIRED), (28, RENEWED), (30, FAILED)]);
            assert_eq!(verdict(&history), expected, "{log:?}");
        }
    }
}

#[test]
fn a_candidate_that_renews_without_a_cause_is_a_possible_leader() {
    let refused = "failed to acquire lease ns/job";
    for line in OPTIMISTIC {
        let cases: [(Log<'_>, _); 9] = [
            (&[(10, ATTEMPT), (25, line)], Possible),
            (&[(10, ATTEMPT), (35, line)], Possible),
            (&[(5, ATTEMPT), (10, line), (25, line)], Possible),
            (&[(5, ATTEMPT), (10, line), (25, "work")], Possible),
            (&[(5, ATTEMPT), (10, line), (25, RENEWED)], Violated),
            (&[(5, ATTEMPT), (10, line)], NotSeen),
            (&[(10, ATTEMPT), (25, line), (25, refused)], NotSeen),
            (&[(10, ATTEMPT), (25, line), (40, ACQUIRED)], NotSeen),
            (
                &[(1, ACQUIRED), (18, FAILED), (18, ATTEMPT), (22, line)],
                NotSeen,
            ),
        ];
        for (log, expected) in cases {
            let history = two_logs(klog, log, &[(20, ACQUIRED), (28, RENEWED), (30, FAILED)]);
            assert_eq!(verdict(&history), expected, "{log:?}");
        }
        // The term of an hour ago is no cause.
        let term = [(1, ACQUIRED), (2, FAILED), (3, ATTEMPT)];
        let term = term.map(|(second, text)| klog(second, text).replace(" 10:", " 09:"));
        let log = format!("{}\n{}", term.join("\n"), klog(25, line));
        let history = files(&[("a", &log), ("b", &klog(20, ACQUIRED))]);
        assert_eq!(verdict(&history), Possible, "{line}");
    }
}

#[test]
fn a_pass_states_when_it_takes_a_renewal_for_a_candidates() {
    let cases: [(Log<'_>, _); 3] = [
        (
            &[
                (1, ACQUIRED),
                (9, FAILED),
                (9, ATTEMPT),
                (25, OPTIMISTIC[0]),
            ],
            true,
        ),
        (&[(10, ATTEMPT), (22, NO_UPDATE), (25, OPTIMISTIC[2])], true),
        (
            &[(1, ACQUIRED), (9, FAILED), (9, ATTEMPT), (25, HELD)],
            false,
        ),
    ];
    for (log, is_assumed) in cases {
        let history = two_logs(klog, log, &[(20, ACQUIRED), (28, RENEWED), (30, FAILED)]);
        assert_eq!(verdict(&history), NotSeen, "{log:?}");
        let assumptions = report(&history).assumptions.concat();
        let is_stated = assumptions.contains("tries to renew within 5 minutes");
        assert_eq!(is_stated, is_assumed, "{log:?}");
    }
}

#[test]
fn a_leader_goes_on_in_a_round_of_the_election_but_maybe_not_in_a_release() {
    for (lines, expected) in [(&ELECTING[..], Violated), (&RELEASING[..], Possible)] {
        for &line in lines {
            let rival = [(20, ACQUIRED), (30, FAILED)];
            let open = two_logs(klog, &[(1, ACQUIRED), (25, line)], &rival);
            assert_eq!(verdict(&open), expected, "{line}");
            let ended = two_logs(klog, &[(1, ACQUIRED), (15, FAILED), (25, line)], &rival);
            let is_release = expected == Possible && !line.starts_with("healthz");
            let expected = if is_release { Possible } else { NotSeen };
            assert_eq!(verdict(&ended), expected, "{line}");
        }
    }
}

#[test]
fn a_failed_release_of_another_library_selects_no_profile() {
    let log = [
        (1, "Failed to release lock: timeout"),
        (2, "lock has expired: job"),
        (25, "Can't extend lock job"),
    ];
    let rival = [
        (20, "Locked 'job', lock will be held at most until"),
        (30, "Task finished, lock 'job' released"),
    ];
    assert_eq!(verdict(&two_logs(spring, &log, &rival)), Violated);
}

#[test]
fn a_failed_renewal_without_a_lock_proves_nothing_among_several() {
    let other = ACQUIRED.replace("job", "other");
    let log = [(1, &*other), (2, ACQUIRED), (25, OPTIMISTIC[1])];
    let rival = [(20, ACQUIRED), (30, FAILED)];
    assert_eq!(verdict(&two_logs(klog, &log, &rival)), Possible);
    for line in [OPTIMISTIC[1], HELD, NO_LOCK] {
        let rival = [(1, &*other), (20, ACQUIRED), (30, FAILED)];
        let history = two_logs(klog, &[(25, line)], &rival);
        assert_eq!(verdict(&history), Possible, "{line}");
    }
}

#[test]
fn a_process_without_a_role_is_a_possible_holder() {
    let history = samples("never-told", None);
    assert_eq!(verdict(&history), Possible);
    let message = finding(&history);
    assert!(
        message.contains("does not show whether never-told-a holds"),
        "{message}"
    );

    for line in [HELD, NO_UPDATE, NO_LOCK]
        .iter()
        .chain(&ELECTING)
        .chain(&RELEASING)
        .copied()
    {
        let cases: [(Log<'_>, _); 8] = [
            (&[(25, line)], Possible),
            (&[(10, line), (35, line)], Possible),
            (&[(10, line), (25, "work")], Possible),
            (&[(10, "work"), (35, line)], Possible),
            (&[(10, line), (25, "Golang settings")], NotSeen),
            (&[(35, line)], NotSeen),
            (&[(10, ATTEMPT), (25, line)], NotSeen),
            (&[(25, line), (40, ACQUIRED)], NotSeen),
        ];
        for (log, expected) in cases {
            let history = two_logs(klog, log, &[(20, ACQUIRED), (30, FAILED)]);
            assert_eq!(verdict(&history), expected, "{log:?}");
        }
        let history = two_logs(klog, &[(25, line)], &[(20, ACQUIRED)]);
        assert_eq!(verdict(&history), Possible, "{line}");
    }
}

#[test]
fn a_later_role_counts_only_for_the_same_process() {
    let refused = "failed to acquire lease ns/job";
    let cases: [(Log<'_>, _); 3] = [
        (&[(25, HELD), (25, refused)], NotSeen),
        (&[(25, HELD), (40, ATTEMPT)], Possible),
        (
            &[(25, HELD), (35, "Golang settings"), (40, ACQUIRED)],
            Possible,
        ),
    ];
    for (log, expected) in cases {
        let history = two_logs(klog, log, &[(20, ACQUIRED), (30, FAILED)]);
        assert_eq!(verdict(&history), expected, "{log:?}");
    }
}

#[test]
fn a_possible_holder_is_a_client_without_a_grant() {
    let history = two_logs(klog, &[(25, NO_LOCK)], &[(20, ACQUIRED), (30, FAILED)]);
    let report = check(&history, &Options::default()).unwrap();
    let terms = &report.terms;
    let doubts = Vec::from_iter(terms.iter().map(|term| term.is_only_possible));
    assert_eq!((report.grants, doubts), (1, vec![false, true]));
    assert_eq!(Summary::of(&history, None).unwrap().clients, 2);
    assert_eq!(history.place(terms[1].event).to_string(), "logs/a.log:1");
}

#[test]
fn a_member_of_patroni_without_a_role_is_a_possible_primary() {
    let leads = "no action. I am (b), the leader with the lock";
    let (owner, no_dcs) = ("Lock owner: b; I am a", "Error communicating with DCS");
    for line in [
        no_dcs,
        owner,
        // A replica that has the key logs this too.
        "failed to update leader lock",
        "DCS is not accessible",
        "cannot be a real primary in a standby cluster",
        "PostgreSQL shutdown failed, leader key not removed.",
        "Leader key is not deleted and Postgresql is not stopped due paused state",
    ] {
        let history = two_logs(python, &[(25, line)], &[(20, leads), (30, leads)]);
        assert_eq!(verdict(&history), Possible, "{line}");
    }
    let standby = "continue following the old known standby leader";
    let cases: [(Log<'_>, _); 5] = [
        (&[(25, owner), (25, standby)], NotSeen),
        (&[(24, "waiting on etcd"), (25, no_dcs)], NotSeen),
        (
            &[(25, no_dcs), (40, "no action. I am (a), a secondary")],
            NotSeen,
        ),
        (
            &[(25, owner), (25, "bootstrap from leader 'b' in progress")],
            NotSeen,
        ),
        (&[(25, owner), (25, "reinitialize in progress")], NotSeen),
    ];
    for (log, expected) in cases {
        let history = two_logs(python, log, &[(20, leads), (30, leads)]);
        assert_eq!(verdict(&history), expected, "{log:?}");
    }
}

#[test]
fn only_a_holder_extends_the_lock_of_a_task() {
    let locked = "Locked 'my job', lock will be held at most until 2026-03-04T09:00:50Z";
    let rival = [(20, locked), (30, "Task finished, lock 'my job' released")];
    for (line, expected) in [
        ("Lock my job extended for PT30S", Violated),
        ("Already locked 'my job'", Violated),
        ("Can't extend lock my job", Violated),
        ("Can't extend expired lock my job", Violated),
        ("Not executing 'my job'. It's locked.", NotSeen),
    ] {
        let history = two_logs(spring, &[(25, line)], &rival);
        assert_eq!(verdict(&history), expected, "{line}");
    }
    let nested = [rival[0], (25, "Already locked 'my job'"), rival[1]];
    let later = [(35, locked), (40, rival[1].1)];
    assert_eq!(verdict(&two_logs(spring, &nested, &later)), NotSeen);
}

#[test]
fn a_file_without_a_line_about_the_lock_gets_a_warning() {
    let (old, new) = (klog(1, ACQUIRED), klog(20, ACQUIRED));
    let mut reader = fencepost_audit::Reader::new(None, Default::default());
    for (name, text) in [("a", &old), ("b", &new), ("c", &klog(25, "work"))] {
        reader.read(name, text.as_bytes()).unwrap();
    }
    let history = reader.finish().unwrap();
    assert_eq!(
        verdict(&history),
        verdict(&files(&[("a", &old), ("b", &new)]))
    );
    assert!(report(&history).warnings[0].starts_with("files without a lock event: 1"));
}
