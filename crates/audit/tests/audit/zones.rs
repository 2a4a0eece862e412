//! Logs whose times have no zone.

use fencepost_audit::Verdict::{NotSeen, Possible, Violated};
use fencepost_audit::{Dialect, History, Reader};

use crate::profiles::{ACQUIRED, ATTEMPT, FAILED, finding, verdict};
use crate::report;

/// Messages, each with its hour and minute.
type Log<'a> = &'a [(&'a str, &'a str)];

/// `zones` has that of all files, and that of `b.log`.
fn read(a: Log<'_>, b: Log<'_>, zones: [Option<&str>; 2]) -> History {
    let mut dialect = Dialect::default();
    let [all, of_b] = zones.map(|it| it.map(|it| it.parse().unwrap()));
    dialect.zone = all;
    dialect
        .file_zones
        .extend(of_b.map(|it| ("b.log".to_owned(), it)));
    let mut reader = Reader::with_dialect(None, dialect);
    for (name, log) in [("a.log", a), ("b.log", b)] {
        let lines = log
            .iter()
            .map(|(at, it)| format!("2026-03-04 {at}:00.001 {it}\n"));
        reader
            .read(name, String::from_iter(lines).as_bytes())
            .unwrap();
    }
    reader.finish()
}

#[test]
fn a_long_gap_between_leaders_needs_the_zones() {
    let a = [("10:00", ACQUIRED), ("10:06", FAILED), ("14:00", ATTEMPT)];
    let b = [("08:00", ATTEMPT), ("11:05", ACQUIRED)];
    for (zones, expected) in [
        ([None, None], Possible),
        ([None, Some("UTC")], Possible),
        ([Some("UTC"), None], NotSeen),
        ([Some("UTC"), Some("+01:00")], Violated),
    ] {
        assert_eq!(verdict(&read(&a, &b, zones)), expected, "{zones:?}");
    }
    let message = finding(&read(&a, &b, [None; 2]));
    assert!(message.contains("`--time-zone=b.log=+01:00`"), "{message}");
    let prompt = read(&a, &[("10:07", ACQUIRED)], [None; 2]);
    assert_eq!(verdict(&prompt), NotSeen);
    assert!(
        report(&prompt)
            .assumptions
            .concat()
            .contains("--time-zone=FILE=")
    );
}

#[test]
fn a_silent_leader_needs_the_zones_only_if_the_logs_are_far_apart() {
    let a = [("10:00", ACQUIRED), ("10:20", "work")];
    for (begins, expected) in [("10:01", NotSeen), ("11:01", Possible)] {
        let b = [(begins, ATTEMPT), ("11:10", ACQUIRED)];
        assert_eq!(verdict(&read(&a, &b, [None; 2])), expected, "{begins}");
    }
}

#[test]
fn the_expiry_of_a_task_shows_its_zone() {
    let locked =
        |until| format!("Locked 'job', lock will be held at most until 2026-03-04T{until}:00Z");
    let finished = "Task finished, lock 'job' released";
    let a = [("10:00", &*locked("10:05")), ("10:07", finished)];
    for (until, zones, expected) in [
        ("11:11", [None, None], NotSeen),
        ("10:11", [None, None], Possible),
        ("10:11", [Some("UTC"), Some("+01:00")], Violated),
    ] {
        let b = [("11:06", &*locked(until)), ("11:08", finished)];
        assert_eq!(verdict(&read(&a, &b, zones)), expected, "{until}");
    }
}

#[test]
fn other_lines_bridge_a_long_gap_only_up_to_the_next_log() {
    let a = [("10:55", ACQUIRED), ("11:02", FAILED)];
    for (last, zones, expected) in [
        ("10:50", [None, None], Possible),
        ("10:50", [Some("+01:00"), Some("UTC")], Violated),
        ("10:50", [Some("UTC"), None], NotSeen),
        ("10:54", [None, None], NotSeen),
    ] {
        let b = [("10:01", ACQUIRED), (last, "work")];
        assert_eq!(verdict(&read(&a, &b, zones)), expected, "{last} {zones:?}");
    }
    let follower = [("10:03", ATTEMPT), ("15:00", ACQUIRED)];
    assert_eq!(
        verdict(&read(&follower, &[("10:01", ACQUIRED)], [None; 2])),
        NotSeen
    );
}

#[test]
fn expiries_in_different_zones_make_an_overlap_possible_and_give_the_offset() {
    let locked =
        |until| format!("Locked 'job', lock will be held at most until 2026-03-04T{until}:00Z");
    let finished = "Task finished, lock 'job' released";
    let b = [("11:00", &*locked("10:05")), ("11:07", finished)];
    for (hour, with_zones) in [(11, NotSeen), (10, Violated)] {
        let [start, end, until] = [1, 2, 6].map(|it| format!("{hour}:0{it}"));
        let line = locked("UNTIL").replace("UNTIL", &until);
        let a = [(&*start, &*line), (&*end, finished)];
        let history = read(&a, &b, [None; 2]);
        assert_eq!(verdict(&history), Possible);
        let message = finding(&history);
        assert!(message.starts_with("By the expiry") && !message.contains("=UTC"));
        assert!(message.contains("`--time-zone=b.log=+01:00`"), "{message}");
        assert_eq!(verdict(&read(&a, &b, [None, Some("+01:00")])), with_zones);
    }
}
