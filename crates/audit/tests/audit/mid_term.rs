//! Logs that begin while their process may already hold the lock.

use fencepost_audit::Verdict::{NotSeen, Possible, Violated};
use fencepost_audit::{Options, Summary, check_with_terms};

use crate::profiles::{
    ACQUIRED, ATTEMPT, FAILED, Log, files, finding, klog, python, samples, spring, two_logs,
    verdict,
};
use crate::report;

const RENEWED: &str = "successfully renewed lease ns/job";
const HELD: &str = "lock is held by b and has not yet expired";
const NO_LOCK: &str = "error retrieving resource lock ns/job: connection refused";
const OPTIMISTIC: [&str; 3] = [
    "Failed to update lock optimitically: conflict, falling back to slow path",
    "Failed to update lock optimistically: conflict, falling back to slow path",
    r#""Failed to update lease optimistically, falling back to slow path" err="conflict" lock="ns/job""#,
];

#[test]
fn a_leader_in_mid_term_may_overlap_a_leader_without_an_end() {
    // The second may have resigned in the 1.3 s after its last line.
    let history = samples("midterm", None);
    assert_eq!(verdict(&history), Possible);
    assert!(finding(&history).starts_with("midterm-a still acts as holder after midterm-b"));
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
            (&[(10, ATTEMPT), (25, line)], NotSeen),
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

    let newer = r#""Error retrieving lease lock" err="timeout" lock="ns/job""#;
    for line in [HELD, "Failed to update lock: conflict", newer, NO_LOCK] {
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
    let (report, terms) = check_with_terms(&history, &Options::default()).unwrap();
    let doubts = Vec::from_iter(terms.iter().map(|term| term.is_only_possible));
    assert_eq!((report.grants, doubts), (1, vec![false, true]));
    assert_eq!(Summary::of(&history, None).unwrap().clients, 2);
    assert_eq!(history.place(terms[1].event).to_string(), "logs/a.log:1");
}

#[test]
fn a_member_of_patroni_without_a_role_is_a_possible_primary() {
    let leads = "no action. I am (b), the leader with the lock";
    let (owner, no_dcs) = ("Lock owner: b; I am a", "Error communicating with DCS");
    let cases: [(Log<'_>, _); 7] = [
        (&[(25, no_dcs)], Possible),
        (&[(25, owner)], Possible),
        (&[(25, "failed to update leader lock")], Possible),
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
        ("Can't extend lock my job", Violated),
        ("Can't extend expired lock my job", Violated),
        ("Not executing 'my job'. It's locked.", NotSeen),
    ] {
        let history = two_logs(spring, &[(25, line)], &rival);
        assert_eq!(verdict(&history), expected, "{line}");
    }
}

#[test]
fn a_file_without_a_line_about_the_lock_gets_a_warning() {
    let (old, new) = (klog(1, ACQUIRED), klog(20, ACQUIRED));
    let mut reader = fencepost_audit::Reader::new(None);
    for (name, text) in [("a", &old), ("b", &new), ("c", &klog(25, "work"))] {
        reader.read_part(name, text.as_bytes()).unwrap();
    }
    reader.require_events().unwrap();
    let history = reader.finish();
    assert_eq!(
        verdict(&history),
        verdict(&files(&[("a", &old), ("b", &new)]))
    );
    assert!(report(&history).warnings[0].starts_with("files without a lock event: 1"));
}
