//! Logs that state a role, where a follower logs the same line as a leader that steps down.

use fencepost_audit::Profile;
use fencepost_audit::Verdict::{NotSeen, Possible, Violated};

use crate::profiles::{ACQUIRED, FAILED, Log, files_with, finding, klog, two_logs, verdict};

#[test]
fn a_drop_without_a_hold_is_no_evidence_of_one() {
    let rule = |text, op| format!("[[rule]]\nmatch = '{text}'\nop = '{op}'\n");
    let roles = rule("leader=true", "hold") + &rule("leader=false", "drop");
    let election = format!("kind = 'election'\n{roles}");
    let with_idle = election.clone() + &rule("waiting", "idle");
    let with_lost = election.replace("drop", "lost");
    let (leads, follows) = ("leader=true", "leader=false");
    let cases: [(&str, Log<'_>, _); 9] = [
        (&election, &[(20, follows)], NotSeen),
        (&roles, &[(20, follows)], NotSeen),
        (
            &election,
            &[(19, "starting"), (20, follows), (40, follows)],
            NotSeen,
        ),
        (
            &election,
            &[(1, leads), (5, follows), (20, follows)],
            NotSeen,
        ),
        (
            &election,
            &[(15, follows), (45, leads), (55, follows)],
            Violated,
        ),
        // These logs may lack the start of a hold.
        (&election, &[(1, "work"), (40, follows)], Possible),
        (&with_idle, &[(20, follows)], Possible),
        (&with_idle, &[(1, "waiting"), (20, follows)], Possible),
        (&with_lost, &[(20, follows)], Violated),
    ];
    let text =
        |log: Log<'_>| String::from_iter(log.iter().map(|(at, line)| klog(*at, line) + "\n"));
    let leader = text(&[(0, follows), (10, leads), (50, follows)]);
    for (rules, log, expected) in cases {
        let profile = Profile::parse("roles", rules).unwrap();
        let history = files_with(Some(&profile), &[("a", &leader), ("b", &text(log))]);
        assert_eq!(verdict(&history), expected, "{rules}{log:?}");
        if expected == Violated && rules == election {
            assert!(
                finding(&history).contains("at least 5s"),
                "{}",
                finding(&history)
            );
        }
    }
}

#[test]
fn a_recovered_lease_is_a_new_hold() {
    let recovered = r#""Successfully recovered lease" lock="ns/job""#;
    for (last, expected) in [
        ((15, "work"), NotSeen),
        ((30, "work"), Possible),
        ((30, FAILED), Violated),
    ] {
        let log = [(0, ACQUIRED), (5, FAILED), (6, recovered), last];
        assert_eq!(verdict(&two_logs(klog, &log, &[(20, ACQUIRED)])), expected);
    }
}
