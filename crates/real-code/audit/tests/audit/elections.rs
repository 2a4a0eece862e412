//! The certain and possible extents of holds, and whose lines count for them.

use fencepost_audit::Verdict::{NotSeen, Possible, Violated};
use fencepost_audit::{Dialect, Options, Profile, Property, Reader, Summary, check};

use crate::profiles::{
    ACQUIRED, ATTEMPT, FAILED, Log, files, finding, klog, python, spring, two_logs, verdict,
};
use crate::{read, read_with, report};

fn at_minute(minute: u8, pid: u32, message: &str) -> String {
    format!("I0304 10:{minute:02}:00.000000 {pid} main.go:9] {message}\n")
}

#[test]
fn sample_logs_get_their_verdicts() {
    for (name, expected) in [
        ("lease-handover.jsonl", NotSeen),
        ("lease-release.jsonl", NotSeen),
        ("lease-stolen.jsonl", Violated),
        ("merged.log", Violated),
        // Its demotion may have lasted until `not promoting` shows a replica.
        ("patroni-not-promoting.log", Possible),
        ("patroni-promoted.log", Violated),
        ("patroni-retake.log", Violated),
        ("patroni-slow-demotion.log", Possible),
        ("scheduler-resumed.log", Violated),
        ("summer-time.log", NotSeen),
        ("two-acquire.log", Possible),
    ] {
        let report = report(&read(std::fs::read(format!("tests/logs/{name}")).unwrap()).unwrap());
        assert_eq!(
            report.properties.iter().map(|it| it.verdict).min(),
            Some(expected),
            "{name}"
        );
    }
}

#[test]
fn other_lines_extend_a_hold_unless_they_are_from_a_restart() {
    let json = r#"{"ts":"2026-03-04T10:20:00Z","msg":"work","pod":"x"}"#;
    for (rest, expected) in [
        (at_minute(5, 7, "work"), NotSeen),
        (at_minute(5, 7, "next run at 2026-03-04 11:00:00"), NotSeen),
        (at_minute(20, 7, "work"), Possible),
        (json.to_owned(), Possible),
        (json.replace("10:20", "10:05"), NotSeen),
        (at_minute(20, 8, "work of a child"), Possible),
        (
            at_minute(20, 8, "starting") + &at_minute(21, 8, ATTEMPT),
            NotSeen,
        ),
        (
            at_minute(20, 7, "starting") + &at_minute(21, 7, ATTEMPT),
            Possible,
        ),
        (
            at_minute(20, 7, "work") + &at_minute(21, 8, ATTEMPT),
            Possible,
        ),
        (
            at_minute(20, 7, "work") + &at_minute(30, 7, ATTEMPT),
            Possible,
        ),
        (at_minute(5, 7, FAILED) + &at_minute(20, 7, "work"), NotSeen),
        (
            at_minute(1, 7, &ATTEMPT.replace("job", "other"))
                + &at_minute(2, 7, ACQUIRED)
                + &at_minute(20, 7, "lock is held by c and has not yet expired"),
            Possible,
        ),
    ] {
        let log = at_minute(0, 7, ACQUIRED) + &rest;
        assert_eq!(
            verdict(&files(&[("a", &log), ("b", &at_minute(10, 1, ACQUIRED))])),
            expected,
            "{rest}"
        );
    }
    for (container, expected) in [("main", Possible), ("sidecar", NotSeen)] {
        let log = format!(
            "[pod/a/main] {}\n[pod/b/main] {}\n[pod/a/{container}] {}",
            klog(0, ACQUIRED),
            klog(20, ACQUIRED),
            klog(30, "work")
        );
        assert_eq!(verdict(&read(log).unwrap()), expected);
    }
}

#[test]
fn a_hold_without_a_start_may_reach_back_to_the_first_line_of_its_process() {
    let rival = at_minute(10, 1, ACQUIRED) + &at_minute(20, 1, FAILED);
    let renewed = ACQUIRED.replace("acquired", "renewed");
    for (minute, pid, event, expected) in [
        (5, 7, FAILED, Possible),
        (5, 7, &renewed, Possible),
        (25, 7, FAILED, NotSeen),
        (5, 6, FAILED, NotSeen),
        (5, 7, ACQUIRED, NotSeen),
    ] {
        let log = at_minute(minute, pid, "work") + &at_minute(30, 7, event);
        assert_eq!(
            verdict(&files(&[("a", &log), ("b", &rival)])),
            expected,
            "{log}"
        );
    }
}

#[test]
fn the_span_includes_possible_extents() {
    let history = two_logs(
        klog,
        &[(0, "work"), (10, FAILED)],
        &[(20, ACQUIRED), (50, "work")],
    );
    assert_eq!(
        Summary::of(&history, None).unwrap().span,
        Some(50_000_000_000)
    );
}

#[test]
fn a_term_may_last_until_its_lease_expires() {
    let history = read(std::fs::read("tests/logs/lease-stolen.jsonl").unwrap()).unwrap();
    let terms = check(&history, &Options::default()).unwrap().terms;
    let extensions = Vec::from_iter(terms.iter().map(|it| it.possibly_until - it.until));
    // Only the first is released.
    assert_eq!(extensions, [0, 15_000_000_000, 15_000_000_000]);
}

#[test]
fn a_rotated_file_without_events_shows_that_its_process_runs() {
    let mut reader = Reader::new(None, Default::default());
    for (name, line) in [
        ("a.log", klog(30, "work")),
        ("a.log.1", klog(0, ACQUIRED)),
        ("b.log", klog(20, ACQUIRED)),
    ] {
        reader.read(name, line.as_bytes()).unwrap();
    }
    let history = reader.finish().unwrap();
    assert!(finding(&history).contains("still running at a.log:1."));
    assert!(
        report(&history).warnings[0].starts_with("files without a lock event: 1, first a.log.")
    );
    assert!(read(klog(30, "work")).is_err());
}

#[test]
fn an_unlogged_promotion_may_be_at_any_time_since_the_last_role() {
    let (leads, follows) = (
        "no action.  i am the leader with the lock",
        "no action.  i am a secondary",
    );
    for (line, counts) in [
        ((15, "Demoting self (immediate-nolock)"), (1, 0)),
        ((30, "Demoting self (immediate-nolock)"), (0, 1)),
        ((30, "acquired session lock as a leader"), (0, 1)),
        (
            (30, "promoted self to leader by acquiring session lock"),
            (0, 0),
        ),
        ((15, "failed to update leader lock"), (0, 0)),
    ] {
        let report = report(&two_logs(
            python,
            &[(5, leads), (20, leads)],
            &[(0, follows), line],
        ));
        let result = report.property(Property::BeliefOverlap);
        assert_eq!((result.violations, result.possible), counts, "{line:?}");
    }
}

#[test]
fn a_profile_without_a_kind_only_warns_of_a_contradiction() {
    let rules = String::from_iter(
        ["hold", "idle", "lost"]
            .map(|it| format!("[[rule]]\nmatch = '(?<client>.) {it}'\nop = '{it}'\n")),
    );
    let log = [(0, "a hold"), (1, "b idle"), (2, "b lost"), (3, "a hold")]
        .map(|(at, it)| python(at, it))
        .join("\n");
    for (kind, expected) in [("", NotSeen), ("kind = 'election'", Violated)] {
        let dialect = Dialect {
            profile: Some(Profile::parse("own", &format!("{kind}\n{rules}")).unwrap()),
            ..Dialect::default()
        };
        let history = read_with(&log, dialect).unwrap();
        assert_eq!(verdict(&history), expected);
        assert!(
            report(&history).warnings[0].contains("acquisition is not logged: 1, first at log:3")
        );
    }
}

#[test]
fn two_tasks_of_one_process_can_overlap() {
    let (start, end) = ("Locked job.", "Unlocked job.");
    let cases: [(Log<'_>, _); 4] = [
        (&[(0, start), (10, start), (15, end), (20, end)], Violated),
        (&[(0, start), (10, start), (10, end), (20, end)], NotSeen),
        (
            &[(0, start), (10, start), (15, end), (20, start), (25, end)],
            Possible,
        ),
        (&[(0, start), (0, start), (15, end), (15, end)], NotSeen),
    ];
    for (log, expected) in cases {
        assert_eq!(
            verdict(&two_logs(spring, log, &[(50, start)])),
            expected,
            "{log:?}"
        );
    }
}

#[test]
fn each_collector_tells_two_processes_apart() {
    for layout in [
        "default p-# main LINE",
        "ns-# p-0 main LINE",
        r#"{"message":"LINE","podName":"p-#","containerName":"main"}"#,
        "Mar  4 10:00:SS h# app: LINE",
        "2026-03-04T10:00:SS+00:00 h# app: LINE",
        "Wed 2026-03-04 11:00:SS CET h# app[7]: LINE",
        "17726184SS.000000 h# app[7]: LINE",
        "Mar  4 10:00:SS host app#[7]: LINE",
        "Mar  4 10:00:SS host app[#]: LINE",
        "/var/log/p#.log:LINE",
    ] {
        for header in [klog, python] {
            for (last, expected) in [
                ((30, FAILED), Violated),
                ((30, "work"), Possible),
                ((30, ATTEMPT), NotSeen),
            ] {
                let lines = [("1", (10, ACQUIRED)), ("2", (20, ACQUIRED)), ("1", last)].map(
                    |(process, (at, message))| {
                        layout
                            .replace('#', process)
                            .replace("SS", &at.to_string())
                            .replace("LINE", &header(at, message))
                    },
                );
                assert_eq!(
                    verdict(&read(lines.join("\n")).unwrap()),
                    expected,
                    "{lines:?}"
                );
            }
        }
    }
}

#[test]
fn the_parts_of_a_merged_log_keep_their_pods() {
    let lines = [("a", 0, ACQUIRED), ("b", 20, ACQUIRED), ("a", 30, FAILED)]
        .map(|(pod, at, it)| format!("[pod/{pod}/main] {}", klog(at, it)));
    for names in [["mon", "tue", "wed"], ["all.log.2", "all.log.1", "all.log"]] {
        let history = files(&[0, 1, 2].map(|it| (names[it], &*lines[it])));
        assert!(finding(&history).starts_with("a and b both"), "{names:?}");
    }
}

#[test]
fn numbered_files_that_run_side_by_side_are_two_processes() {
    let paused = format!("{}\n{}", klog(0, ACQUIRED), klog(30, FAILED));
    for other in ["node.log", "node.2.log"] {
        assert_eq!(
            verdict(&files(&[
                ("node.1.log", &paused),
                (other, &klog(20, ACQUIRED))
            ])),
            Violated
        );
    }
}

#[test]
fn process_ids_whose_lines_interleave_are_two_clients() {
    /// The minute, the process id and the message.
    type Line<'a> = (u8, u32, &'a str);
    let renewed = &*ACQUIRED.replace("acquired", "renewed");
    let cases: [(&[Line<'_>], _); 6] = [
        (
            &[
                (2, 8, ACQUIRED),
                (3, 7, renewed),
                (4, 8, renewed),
                (5, 7, FAILED),
                (6, 8, FAILED),
            ],
            Violated,
        ),
        (
            &[
                (1, 8, ATTEMPT),
                (2, 8, ACQUIRED),
                (3, 7, FAILED),
                (4, 8, "work"),
                (5, 8, FAILED),
            ],
            Violated,
        ),
        (
            &[(1, 8, ATTEMPT), (2, 8, ACQUIRED), (3, 7, "work")],
            Possible,
        ),
        (
            &[(1, 8, ATTEMPT), (2, 7, FAILED), (3, 8, ACQUIRED)],
            NotSeen,
        ),
        (
            &[
                (1, 8, ATTEMPT),
                (2, 7, "stopping"),
                (3, 8, ACQUIRED),
                (4, 8, "work"),
            ],
            NotSeen,
        ),
        // A container can use an id again.
        (
            &[(2, 8, ACQUIRED), (3, 7, "Golang settings"), (4, 7, ATTEMPT)],
            NotSeen,
        ),
    ];
    let other = at_minute(0, 9, ATTEMPT) + &at_minute(8, 9, ACQUIRED);
    for (rest, expected) in cases {
        let lines = [(0, 7, ACQUIRED)].iter().chain(rest);
        let log = String::from_iter(lines.map(|it| at_minute(it.0, it.1, it.2)));
        for count in [1, 2] {
            let history = files(&[("a", &*log), ("b", &*other)][..count]);
            assert_eq!(verdict(&history), expected, "{log}");
            assert!(expected == NotSeen || finding(&history).starts_with("a[7] and a[8]"));
            assert!(!report(&history).assumptions.concat().contains("each file"));
        }
    }
}

#[test]
fn a_follower_does_not_excuse_a_second_acquisition() {
    let cases: [(Log<'_>, _); 6] = [
        (&[(20, ACQUIRED), (30, FAILED), (50, "work")], Possible),
        (&[(50, "work")], NotSeen),
        (&[(0, ACQUIRED)], NotSeen),
        (&[(10, FAILED), (20, ACQUIRED)], NotSeen),
        (&[(10, ATTEMPT), (20, ACQUIRED)], NotSeen),
        (&[(10, "Golang settings"), (20, ACQUIRED)], NotSeen),
    ];
    for (rest, expected) in cases {
        let log = [&[(0, ACQUIRED)], rest].concat();
        let history = two_logs(klog, &log, &[(0, ATTEMPT), (50, "work")]);
        assert_eq!(verdict(&history), expected, "{rest:?}");
    }
}

#[test]
fn a_follower_does_not_excuse_two_logs_under_one_name() {
    let leads = |seconds: [u8; 2]| {
        let lines = seconds.map(|at| python(at, "no action. I am (pg), the leader with the lock"));
        lines.join("\n")
    };
    let follows = python(5, "no action. I am (n3), a secondary");
    for (seconds, expected) in [([5, 25], Possible), ([30, 40], NotSeen)] {
        let history = files(&[
            ("n1", &leads([0, 20])),
            ("n2", &leads(seconds)),
            ("n3", &follows),
        ]);
        assert_eq!(verdict(&history), expected);
        assert!(
            expected == NotSeen
                || finding(&history).starts_with("n1 and n2 both log under the name pg")
        );
    }
}
