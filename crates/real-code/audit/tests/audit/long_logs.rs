//! Long logs need little memory, and their lines about other things still decide how long a hold may last.

use std::ops::Range;

use fencepost_audit::Verdict::{NotSeen, Possible};
use fencepost_audit::{Dialect, Options, check};

use crate::profiles::{ACQUIRED, ATTEMPT, FAILED, files, finding, verdict};
use crate::{MS, read, read_with};

fn line(second: u32, message: &str) -> String {
    let (hour, minute) = (second / 3600, second / 60 % 60);
    format!(
        "I0304 {hour:02}:{minute:02}:{:02}.250000 1 main.go:9] {message}\n",
        second % 60
    )
}

fn work(seconds: Range<u32>) -> String {
    String::from_iter(seconds.map(|second| line(second, "synced an order")))
}

fn beside_a_rival(logs: &[(&str, &str)], takeover: u32) -> fencepost_audit::History {
    let rival = line(takeover, ACQUIRED) + &line(takeover + 1, FAILED);
    files(&[logs, &[("b.log", &rival)]].concat())
}

#[test]
fn memory_does_not_follow_the_lines_about_other_things() {
    let log = line(0, ACQUIRED) + &work(1..20_000);
    let stack_traces = log.replace(
        "0.250000 1 main.go:9] synced",
        "0.250000 1 main.go:9] stopped\n\t",
    );
    let pods = (1..20_000).map(|second| line(second, &format!(r#""bound" pod="shop/p-{second}""#)));
    let pods = line(0, ACQUIRED) + &String::from_iter(pods);
    let csv = "pod,message\n".to_owned() + &log.replace("I0304", "a,I0304");
    for log in [log, stack_traces, pods, csv] {
        let dialect = Dialect {
            max_memory: Some(500_000),
            ..Dialect::default()
        };
        let history = read_with(log, dialect).unwrap();
        let term = check(&history, &Options::default()).unwrap().terms[0];
        assert_eq!(term.possibly_until - term.from, 19_999_000 * MS);
    }
}

#[test]
fn the_last_line_before_a_restart_or_a_shutdown_ends_a_long_hold() {
    let banner = "loading the configuration";
    let term = line(0, banner) + &line(1, ATTEMPT) + &line(2, ACQUIRED) + &work(3..2000);
    let candidate = line(2030, ATTEMPT) + &work(2031..4000);
    for rest in [
        candidate.clone(),
        line(2020, "Golang settings") + &work(2021..4000),
        line(2020, banner) + &work(2021..2030) + &candidate,
        String::from_iter((1999..2020).map(|second| line(second, "shutting down"))),
    ] {
        let log = term.clone() + &rest;
        assert_eq!(verdict(&beside_a_rival(&[("a.log", &log)], 2000)), NotSeen);
        let message = finding(&beside_a_rival(&[("a.log", &log)], 1998));
        assert!(message.contains("still running at a.log:200"), "{message}");
    }
}

#[test]
fn a_restart_in_another_file_does_not_hide_the_lines_before_it() {
    let events = line(0, ACQUIRED) + &line(1000, ATTEMPT);
    for (log, expected) in [
        (work(1..3000), Possible),
        (work(1..800) + &work(1001..3000), NotSeen),
    ] {
        let log = line(1, ACQUIRED).replace("acquired", "renewed") + &log;
        let history = beside_a_rival(&[("a.log", &events), ("a.log.1", &log)], 900);
        let terms = check(&history, &Options::default()).unwrap().terms;
        assert_eq!(
            terms[0].possibly_until > terms[1].from,
            expected == Possible
        );
    }
}

#[test]
fn a_line_with_a_known_header_is_still_read_if_it_shows_more() {
    let log = |message: &str| line(0, ACQUIRED) + &work(1..3) + &line(30, message);
    for (message, expected) in [
        ("work", Possible),
        ("Golang settings", NotSeen),
        ("Golang\u{a0}settings", NotSeen),
        (r#"wrapped msg="starting\u0020manager""#, NotSeen),
        (r#"wrapped {"msg":"starting\u0020manager"}"#, NotSeen),
    ] {
        assert_eq!(
            verdict(&beside_a_rival(&[("a.log", &log(message))], 20)),
            expected,
            "{message}"
        );
    }
    let event = read(log("op=hold client=A start=5")).unwrap();
    assert_eq!(event.event(0).client, "A");
}
