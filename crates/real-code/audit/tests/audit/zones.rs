//! Logs whose times have no zone.

use fencepost_audit::Verdict::{NotSeen, Possible, Violated};
use fencepost_audit::{Dialect, History, Reader, Zone};

use crate::profiles::{ACQUIRED, ATTEMPT, FAILED, finding, verdict};
use crate::{read_with, report};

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
    let mut reader = Reader::new(None, dialect);
    for (name, log) in [("a.log", a), ("b.log", b)] {
        let lines = log
            .iter()
            .map(|(at, it)| format!("2026-03-04 {at}:00.001 {it}\n"));
        reader
            .read(name, String::from_iter(lines).as_bytes())
            .unwrap();
    }
    reader.finish().unwrap()
}

#[test]
fn a_long_wait_for_a_free_lock_needs_the_zones() {
    let a = [("10:00", ACQUIRED), ("10:06", FAILED), ("14:00", ATTEMPT)];
    let b = [("08:00", ATTEMPT), ("11:05", ACQUIRED)];
    for (zones, expected) in [
        ([None, None], Possible),
        ([Some("UTC"), None], NotSeen),
        ([Some("UTC"), Some("+01:00")], Violated),
        ([Some("Europe/London"), Some("Europe/Berlin")], Violated),
    ] {
        assert_eq!(verdict(&read(&a, &b, zones)), expected, "{zones:?}");
    }
    let message = finding(&read(&a, &b, [None; 2]));
    assert!(message.contains("`--time-zone=b.log=+01:00`"), "{message}");
    let waits_after_the_gap = [("11:00", ATTEMPT), ("11:05", ACQUIRED)];
    assert_eq!(
        verdict(&read(&a, &waits_after_the_gap, [None; 2])),
        Possible
    );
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
fn a_quiet_period_alone_is_no_sign_of_different_zones() {
    let (silent, failed) = (
        [("10:00", ACQUIRED), ("10:20", "work")],
        [("10:00", ACQUIRED), ("10:20", FAILED)],
    );
    let error = "error retrieving resource lock shop/orders: connection refused";
    let cases: [(Log<'_>, Log<'_>); 6] = [
        // A redeployment, and one after scaling to zero.
        (&silent, &[("11:01", ATTEMPT), ("11:02", ACQUIRED)]),
        (&failed, &[("11:01", ATTEMPT), ("11:02", ACQUIRED)]),
        (
            &failed,
            &[("10:01", ATTEMPT), ("11:01", ATTEMPT), ("11:02", ACQUIRED)],
        ),
        (&silent, &[("10:01", ATTEMPT), ("11:02", ACQUIRED)]),
        // Outages.
        (&failed, &[("10:01", ATTEMPT), ("10:36", ACQUIRED)]),
        (
            &failed,
            &[("10:01", ATTEMPT), ("10:20", error), ("12:20", ACQUIRED)],
        ),
    ];
    for (a, b) in cases {
        let history = read(a, b, [None; 2]);
        assert_eq!(verdict(&history), NotSeen, "{a:?} {b:?}");
        assert!(
            report(&history)
                .assumptions
                .concat()
                .contains("same offset")
        );
    }
}

#[test]
fn a_replica_that_follows_a_leader_for_an_hour_after_its_last_line_needs_the_zones() {
    let (leads, follows) = (
        "no action. I am the leader with the lock",
        "no action. I am a secondary",
    );
    let a = [("10:00", leads), ("10:06", leads)];
    let b = ["10:00", "10:20", "10:40", "11:00"].map(|it| (it, follows));
    let b = [&b[..], &[("11:05", leads)]].concat();
    assert_eq!(verdict(&read(&a, &b, [None; 2])), Possible);
    let stopped_meanwhile = [b[0], b[3], ("11:01", leads)];
    assert_eq!(verdict(&read(&a, &stopped_meanwhile, [None; 2])), NotSeen);
}

#[test]
fn a_named_zone_has_summer_time() {
    let read = |text: &str| {
        let dialect = Dialect {
            zone: Some("Europe/Berlin".parse().unwrap()),
            ..Dialect::default()
        };
        read_with(text, dialect)
    };
    let span = |history: &History| history.event(1).start - history.event(0).start;
    let minutes = |count: i64| count * 60_000_000_000;
    let event = |at: &str| format!("op=hold client=A start='2026-{at}:00'\n").replace('\'', "\"");
    let across = read(&(event("03-29 01:50") + &event("03-29 03:10"))).unwrap();
    assert_eq!(span(&across), minutes(20));
    let error = read(&event("10-25 02:30")).unwrap_err().to_string();
    assert!(
        error.contains("Europe/Berlin changes its clocks"),
        "{error}"
    );

    // The second line is in the repeated hour.
    let log = format!(
        "2026-10-25 02:50:00 {ACQUIRED}\n2026-10-25 02:10:00 {FAILED}\n2026-10-25 03:00:00 {ATTEMPT}\n2026-10-25 03:01:00 {ATTEMPT}"
    );
    let history = read(&log).unwrap();
    assert_eq!(span(&history), minutes(20));
    let error = read(log.lines().next().unwrap()).unwrap_err().to_string();
    assert!(
        error.contains("Europe/Berlin changes its clocks"),
        "{error}"
    );
    let stated = format!("2026-03-04 11:00:00 GMT+1 {ACQUIRED}\n2026-03-04 10:20:00Z {FAILED}");
    assert_eq!(span(&read(&stated).unwrap()), minutes(20));
    for name in ["Europe/Berln", "CET"] {
        assert!(name.parse::<Zone>().unwrap_err().contains("Europe/Berlin"));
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
fn a_changed_lease_passes_if_no_reading_has_an_overlap() {
    let locked =
        |until| format!("Locked 'job', lock will be held at most until 2026-03-04T{until}:00Z");
    let finished = "Task finished, lock 'job' released";
    let a = [("10:00", &*locked("10:05")), ("10:02", finished)];
    let b = [("10:30", &*locked("11:35")), ("10:32", finished)];
    assert_eq!(verdict(&read(&a, &b, [None; 2])), NotSeen);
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
        assert_eq!(
            verdict(&read(&a, &b, [Some("UTC"), Some("+01:00")])),
            with_zones
        );
    }
}
