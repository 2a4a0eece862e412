//! What shows that a hold without a logged end is over.

use fencepost_audit::Verdict::{NotSeen, Possible, Violated};
use fencepost_audit::{Dialect, History, Profile, Reader, Restart};

use crate::profiles::{
    ACQUIRED, ATTEMPT, FAILED, Layout, Log, files, finding, klog, python, spring, two_logs, verdict,
};
use crate::{read_with, report};

const LEADS: &str = "no action.  i am the leader with the lock";
const STARTS: &str = "Patroni global thread_pool_size = 5";
const REJOINS: &str = "starting as a secondary";
const NO_DCS: &str = "Error communicating with DCS";

fn with_restart(pattern: &str, layout: Layout, a: Log<'_>, b: Log<'_>) -> History {
    let mut dialect = Dialect::default();
    dialect.restarts.push(pattern.parse().unwrap());
    let mut reader = Reader::new(None, dialect);
    for (name, log) in [("a.log", a), ("b.log", b)] {
        let text = String::from_iter(log.iter().map(|it| layout(it.0, it.1) + "\n"));
        reader.read(name, text.as_bytes()).unwrap();
    }
    reader.finish().unwrap()
}

#[test]
fn only_a_start_excuses_the_lines_before_patroni_rejoins() {
    let demoted = "demoting self because I do not have the lock and I was a leader";
    let cases: [(Log<'_>, _); 6] = [
        (&[(45, NO_DCS), (50, REJOINS)], Possible),
        (&[(25, STARTS), (30, NO_DCS), (50, REJOINS)], NotSeen),
        (&[(25, STARTS), (30, NO_DCS)], NotSeen),
        (&[(25, NO_DCS), (25, STARTS), (50, REJOINS)], Possible),
        (&[(30, "Postgresql is not running."), (31, NO_DCS)], NotSeen),
        // PostgreSQL has outlived Patroni.
        (&[(25, STARTS), (30, demoted)], Violated),
    ];
    for (rest, expected) in cases {
        let history = two_logs(python, &[&[(0, LEADS)], rest].concat(), &[(20, LEADS)]);
        assert_eq!(verdict(&history), expected, "{rest:?}");
    }
}

#[test]
fn a_demotion_may_last_until_a_line_shows_its_end() {
    let demoted = "demoted self because DCS is not accessible and I was a leader";
    let cases: [(Log<'_>, _); 7] = [
        (&[(30, NO_DCS)], Possible),
        (&[(30, NO_DCS), (40, REJOINS)], Possible),
        (&[(30, demoted)], Possible),
        (&[(15, demoted), (30, NO_DCS)], NotSeen),
        (&[(15, "Leader key released"), (30, NO_DCS)], NotSeen),
        (&[(15, NO_DCS)], NotSeen),
        (&[(30, STARTS), (31, NO_DCS)], NotSeen),
    ];
    for begins in [
        "Demoting self (offline)",
        "Demoting self (graceful)",
        "demoting self because DCS is not accessible and I was a leader",
    ] {
        for (rest, expected) in cases {
            let log = [&[(0, LEADS), (10, begins)], rest].concat();
            let history = two_logs(python, &log, &[(20, LEADS)]);
            assert_eq!(verdict(&history), expected, "{log:?}");
        }
    }
}

#[test]
fn the_lines_of_an_older_patroni_before_its_first_role_are_its_start() {
    let unchanged = "No PostgreSQL configuration items changed, nothing to reload.";
    let (selected, down) = (
        "Selected new etcd server http://a:2379",
        "Postgresql is not running.",
    );
    let demoted = "demoting self because I do not have the lock and I was a leader";
    let owner = "Lock owner: b; I am a";
    let cases: [(Log<'_>, _); 8] = [
        (&[(30, selected), (33, unchanged), (34, down)], NotSeen),
        (
            &[
                (30, unchanged),
                (31, owner),
                (32, "trying to bootstrap from leader 'b'"),
            ],
            NotSeen,
        ),
        (
            &[(30, "Can not get cluster from dcs"), (31, NO_DCS)],
            NotSeen,
        ),
        // A running leader logs these too.
        (&[(1, unchanged), (30, NO_DCS), (31, down)], Possible),
        (
            &[(25, selected), (26, NO_DCS), (33, unchanged), (34, down)],
            Possible,
        ),
        (&[(30, unchanged)], Possible),
        (&[(30, owner)], Possible),
        // PostgreSQL has outlived Patroni.
        (&[(30, unchanged), (31, owner), (32, demoted)], Violated),
    ];
    for (rest, expected) in cases {
        let history = two_logs(python, &[&[(0, LEADS)], rest].concat(), &[(20, LEADS)]);
        assert_eq!(verdict(&history), expected, "{rest:?}");
    }
}

#[test]
fn a_date_stays_quoted_after_an_event_behind_the_output_of_a_child() {
    for (output, label) in [
        (
            "performing post-bootstrap initialization ...",
            "Time of latest checkpoint",
        ),
        ("syncing data to disk ...", "Time of the last backup"),
        ("selecting default time zone ...", "database was shut down"),
    ] {
        let (leads, starts) = (python(0, LEADS), python(30, STARTS));
        let log = format!("{output} {leads}\n{starts}\n  {label}: Wed Mar  4 10:00:29 2026");
        let history = files(&[("a", &log), ("b", &python(20, LEADS))]);
        assert_eq!(verdict(&history), NotSeen, "{log}");
    }
}

#[test]
fn a_time_that_a_restarted_process_quotes_does_not_lengthen_the_hold() {
    for (line, expected) in [
        (
            "  pg_control last modified:   Wed Mar  4 10:00:29 2026",
            NotSeen,
        ),
        (
            "pg_control last modified: Wed 04 Mar 2026 10:00:29 AM",
            NotSeen,
        ),
        ("\tLast clean shutdown: Wed Mar 4 10:00:29 2026", NotSeen),
        // These are the line's own time.
        ("Wed Mar  4 10:00:29 2026 work", Possible),
        ("info main: Wed Mar  4 10:00:29 2026 work", Possible),
        ("info main loop: Wed Mar  4 10:00:29 2026 work", Possible),
        ("info main loop: Wed 2026-03-04 10:00:29 work", Possible),
        ("info main loop: 2026-03-04 10:00:29 work", Possible),
    ] {
        let log = [(0, LEADS), (30, STARTS), (31, &format!("state:\n{line}"))];
        let history = two_logs(python, &log, &[(20, LEADS)]);
        assert_eq!(verdict(&history), expected, "{line}");
    }
}

#[test]
fn a_repeated_first_line_is_a_restart_if_the_process_then_is_a_candidate() {
    let banner = "loading the configuration from /etc/app";
    let rival = [(20, ACQUIRED)];
    let log = [
        (0, banner),
        (1, ATTEMPT),
        (2, ACQUIRED),
        (5, "work"),
        (30, banner),
        (31, "ready"),
    ];
    for (rest, expected) in [
        (&[(50, ATTEMPT)][..], NotSeen),
        (&[(40, banner), (50, ATTEMPT)], Possible),
        (&[], Possible),
    ] {
        let history = two_logs(klog, &[&log, rest].concat(), &rival);
        assert_eq!(verdict(&history), expected, "{rest:?}");
    }
    // This log lacks the start of its process.
    let cut = [
        (0, "synced orders"),
        (2, ACQUIRED),
        (30, "synced orders"),
        (50, ATTEMPT),
    ];
    assert_eq!(verdict(&two_logs(klog, &cut, &rival)), Possible);

    let message = finding(&two_logs(klog, &log, &rival));
    assert!(message.contains("use `--restart=PATTERN`"), "{message}");
    let pattern = "loading the configuration";
    let stated = with_restart(pattern, klog, &log, &rival);
    assert_eq!(verdict(&stated), NotSeen);
    assert!(report(&stated).assumptions.concat().contains(pattern));
    assert_eq!(
        verdict(&with_restart("ready", klog, &log, &rival)),
        Possible
    );
}

#[test]
fn a_start_or_a_shutdown_takes_at_most_half_a_minute() {
    let (health, selected) = (
        "GET healthz took little",
        "Selected new etcd server http://a",
    );
    let cases: [(Layout, Log<'_>, _); 3] = [
        (
            klog,
            &[
                (0, health),
                (1, ATTEMPT),
                (2, ACQUIRED),
                (10, health),
                (25, "work"),
                (59, ATTEMPT),
            ],
            ACQUIRED,
        ),
        (
            klog,
            &[(0, ACQUIRED), (10, "stopping VM 1"), (45, "stopped VM 1")],
            ACQUIRED,
        ),
        (
            python,
            &[(0, LEADS), (25, selected), (58, selected), (59, REJOINS)],
            LEADS,
        ),
    ];
    for (layout, log, rival) in cases {
        assert_eq!(
            verdict(&two_logs(layout, log, &[(20, rival)])),
            Possible,
            "{log:?}"
        );
    }
}

#[test]
fn a_leader_that_gives_up_before_the_takeover_may_go_on_logging() {
    let (begins, ends) = ("shutting down", "HTTP server stopped");
    let released = "released the lease shop/orders";
    let cases: [(Log<'_>, _); 10] = [
        (
            &[(19, "error releasing leader lock: timeout"), (25, "work")],
            Possible,
        ),
        (
            &[(19, "have not released the lease"), (25, "work")],
            Possible,
        ),
        (
            &[(19, "Released lease 10.0.0.7 for pod web-1"), (25, "work")],
            Possible,
        ),
        (&[(19, begins), (25, ends)], NotSeen),
        (&[(19, released), (25, "flushing metrics")], NotSeen),
        (&[(21, begins), (25, ends)], Possible),
        (&[(21, released), (25, ends)], Possible),
        (
            &[(19, begins), (22, "billed order 7"), (25, ends)],
            Possible,
        ),
        (&[(19, begins), (25, FAILED)], Violated),
        (&[(19, released), (25, FAILED)], Violated),
    ];
    for (rest, expected) in cases {
        let history = two_logs(klog, &[&[(0, ACQUIRED)], rest].concat(), &[(20, ACQUIRED)]);
        assert_eq!(verdict(&history), expected, "{rest:?}");
        let is_stated = report(&history)
            .assumptions
            .concat()
            .contains("no more work");
        assert!(is_stated || expected != NotSeen);
    }
}

#[test]
fn a_file_can_begin_with_the_restart_of_a_known_program() {
    for (line, expected) in [
        ("Generated self-signed cert in-memory", NotSeen),
        (r#"FLAG: --v="5""#, NotSeen),
        (r#""starting manager" logger="setup""#, NotSeen),
        ("starting manager for a new tenant", Possible),
    ] {
        let history = files(&[
            ("a.log", &[klog(30, line), klog(31, ATTEMPT)].join("\n")),
            ("a.log.1", &klog(0, ACQUIRED)),
            ("b.log", &klog(20, ACQUIRED)),
        ]);
        assert_eq!(verdict(&history), expected, "{line}");
    }
}

#[test]
fn a_new_process_id_is_a_restart_only_if_it_uses_the_lock() {
    /// The second, the process id and the message.
    type Line<'a> = (u8, u32, &'a str);
    let cases: [(&[Line<'_>], _); 7] = [
        (
            &[
                (5, 8, "work"),
                (10, 7, "FLAG: --a"),
                (11, 7, "FLAG: --b"),
                (30, 8, "work"),
            ],
            Possible,
        ),
        (&[(30, 8, "work")], Possible),
        (&[(30, 8, "work"), (40, 9, ATTEMPT)], Possible),
        (&[(30, 8, "work"), (40, 8, ATTEMPT)], NotSeen),
        (&[(10, 8, "Golang settings"), (30, 7, "work")], Possible),
        (
            &[
                (5, 8, "work"),
                (10, 9, "work"),
                (30, 8, "work"),
                (40, 9, ATTEMPT),
            ],
            Possible,
        ),
        (
            &[(10, 9, "work"), (30, 10, "work"), (40, 9, ATTEMPT)],
            NotSeen,
        ),
    ];
    for layout in [
        "I0304 10:00:SS.000000 PID main.go:9] ",
        "Mar  4 10:00:SS h app[PID]: ",
    ] {
        for (rest, expected) in cases {
            let lines = [(0, 7, ACQUIRED)].iter().chain(rest).map(|(at, pid, it)| {
                let header = layout.replace("SS", &format!("{at:02}"));
                header.replace("PID", &pid.to_string()) + it + "\n"
            });
            let log = String::from_iter(lines);
            let history = files(&[("a", &log), ("b", &klog(20, ACQUIRED))]);
            assert_eq!(verdict(&history), expected, "{log}");
        }
    }
}

#[test]
fn a_task_without_an_end_may_run_while_its_process_logs() {
    let locked = "Locked 'job', lock will be held at most until 2026-03-04T09:00:10Z";
    let (finished, refused) = (
        "Task finished, lock 'job' released",
        "Not executing 'job'. It's locked.",
    );
    let starts = "Starting Shop v1.0 using Java 21 with PID 1";
    let cases: [(Log<'_>, _); 6] = [
        (&[(30, "billed 7 orders")], Possible),
        (&[(22, refused)], Possible),
        (&[(12, locked), (13, finished)], Possible),
        (&[(5, "billed 7 orders")], NotSeen),
        (&[(10, starts), (22, refused)], NotSeen),
        (&[(30, starts), (40, locked), (41, finished)], NotSeen),
    ];
    for (rest, expected) in cases {
        let log = [&[(0, locked)], rest].concat();
        let history = two_logs(spring, &log, &[(20, locked), (25, finished)]);
        assert_eq!(verdict(&history), expected, "{rest:?}");
        let assumptions = report(&history).assumptions.concat();
        assert!(assumptions.contains("stops holding it after the last line of its process"));
    }
    let new_process = spring(22, refused).replace("DEBUG 1", "DEBUG 2");
    let log = [spring(0, locked), new_process].join("\n");
    assert_eq!(
        verdict(&files(&[("a", &log), ("b", &spring(20, locked))])),
        NotSeen
    );
}

#[test]
fn a_pattern_without_a_profile_gets_a_warning() {
    let mut dialect = Dialect::default();
    dialect.restarts.push("starting".parse().unwrap());
    let history = read_with("op=hold client=A start=5", dialect).unwrap();
    assert!(report(&history).warnings[0].starts_with("`--restart` has no effect"));
}

#[test]
fn a_pattern_that_is_invalid_or_excuses_every_line_is_refused() {
    for (pattern, message) in [("(", "unclosed group"), (".*", "matches an empty line")] {
        assert!(pattern.parse::<Restart>().unwrap_err().contains(message));
        let text = format!("restart = '{pattern}'\n[[rule]]\nop = 'skip'");
        let error = Profile::parse("own.toml", &text).unwrap_err().to_string();
        assert!(
            error.starts_with("own.toml:1:") && error.contains(message),
            "{error}"
        );
    }
}

#[test]
fn only_the_start_of_spring_boot_in_a_new_process_excuses_a_task() {
    let locked = "Locked 'job', lock will be held at most until 2026-03-04T09:00:10Z";
    let starts = "Starting Shop using Java 21 with PID 1 (/app.jar)";
    for (line, [old, new], expected) in [
        ("Starting ffmpeg worker with PID 88", [1, 1], Possible),
        ("Starting ffmpeg on gpu1 with PID 88", [1, 1], Possible),
        (
            "Starting Shop v1 on h with PID 1 (/app.jar started by me in /)",
            [1, 1],
            NotSeen,
        ),
        (
            "Starting Shop v1 using Java 11.0.2 on h with PID 1",
            [1, 1],
            NotSeen,
        ),
        (
            "Starting AOT-processed Shop using Java 21 with PID 1",
            [1, 1],
            NotSeen,
        ),
        (starts, [7, 7], NotSeen),
        (starts, [4711, 4711], Possible),
        (starts, [4711, 4800], NotSeen),
    ] {
        let log = [(0, old, locked), (10, new, line), (30, new, "row 9")]
            .map(|(at, pid, it)| spring(at, it).replace("DEBUG 1", &format!("DEBUG {pid}")))
            .join("\n");
        let history = files(&[("a", &log), ("b", &spring(20, locked))]);
        assert_eq!(verdict(&history), expected, "{log}");
        let assumptions = report(&history).assumptions.concat();
        assert_eq!(
            assumptions.contains("a:2 shows a restart"),
            expected == NotSeen
        );
    }
    let layout: Layout = |at, it| spring(at, it).replace("DEBUG 1", "DEBUG 4711");
    let stated = with_restart(
        "Shop",
        layout,
        &[(0, locked), (30, starts)],
        &[(20, locked)],
    );
    assert_eq!(verdict(&stated), NotSeen);
}
