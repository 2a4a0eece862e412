//! The log that a lock server writes itself.

use fencepost_audit::Verdict::{NotSeen, Possible, Violated};
use fencepost_audit::{FOREVER, Nanos, Options, Property, Report, check};

use crate::MS;
use crate::calls::{assert_outcome, history, outcome, text};

const SECOND: Nanos = 1000 * MS;
const PROFILE: &str = r"writer = 'server'
rule = [
    { match = 'granted (?<lock>\w+) to (?<client>\w+)(?: for (?<ttl>\w+))?', op = 'acquire' },
    { match = '(?<client>\w+) released (?<lock>\w+)', op = 'release' },
    { match = '(?<lock>\w+) of (?<client>\w+) expired', op = 'lost' },
]";
const TWO_GRANTS: &str = "0 granted x to a; 20 granted x to b; 30 b released x";

fn audit(files: &[(&str, &str)], ttl: Option<Nanos>, skew: Option<Nanos>) -> Report {
    let options = Options {
        ttl,
        skew,
        ..Options::default()
    };
    check(&history(files, "", PROFILE), &options).unwrap()
}

#[test]
fn a_second_grant_without_a_release_needs_the_length_of_the_lease() {
    let holds = PROFILE
        .replace("'acquire'", "'hold'")
        .replace("'release'", "'drop'");
    for (lines, expected) in [
        (TWO_GRANTS, Possible),
        ("0 granted x to a; 20 granted x to b", Possible),
        (
            "0 granted y to c; 1 granted x to a; 2 c released y; 3 granted x to b for 5s",
            Possible,
        ),
        (
            "0 granted x to a; 1 x of a expired; 2 granted x to a; 3 granted x to b",
            Possible,
        ),
        (
            "0 granted x to a; 5 granted x to b; 9 a released x",
            Violated,
        ),
        (
            "0 granted x to a; 5 a released x; 5 granted x to b",
            NotSeen,
        ),
        (
            "0 granted x to a; 5 x of a expired; 6 granted x to b",
            NotSeen,
        ),
        ("0 granted x to a for 5s; 6 granted x to b", NotSeen),
        (
            "0 granted x to a; 1 granted x to a for 2s; 6 granted x to b",
            NotSeen,
        ),
        ("0 granted x to a; 1 granted y to b", NotSeen),
    ] {
        for profile in [PROFILE, &holds] {
            let history = history(&[("log", &text(lines))], "", profile);
            assert_outcome(&history, expected, "`--ttl forever`", lines);
        }
    }
    for (ttl, expected) in [
        (FOREVER, Violated),
        (21 * SECOND, Violated),
        (19 * SECOND, NotSeen),
    ] {
        let report = audit(&[("log", &text(TWO_GRANTS))], Some(ttl), None);
        assert_eq!(outcome(&report).0, expected, "{ttl}");
        assert_eq!(report.warnings, [""; 0]);
    }
}

#[test]
fn skew_explains_an_overlap_only_between_two_servers() {
    let (early, late) = (
        text("0 granted x to a"),
        text("20 granted x to b; 30 b released x"),
    );
    for (files, expected) in [
        (&[("log", &*text(TWO_GRANTS))][..], Violated),
        (&[("one.log.1", &early), ("one.log", &late)], Violated),
        (&[("one.log", &early), ("two.log", &late)], Possible),
    ] {
        let report = audit(files, Some(FOREVER), Some(3600 * SECOND));
        let result = report.property(Property::GrantOverlap);
        assert_eq!(result.verdict, expected, "{files:?}");
        assert_eq!(result.findings[0].skew.is_some(), expected == Possible);
    }
}

#[test]
fn a_term_without_a_release_lasts_as_long_as_its_lease() {
    for (ttl, certain, possible) in [
        (Some(FOREVER), 30, 30),
        (Some(25 * SECOND), 0, 25),
        (None, 0, 30),
    ] {
        let term = audit(&[("log", &text(TWO_GRANTS))], ttl, None).terms[0];
        let lengths = [term.until, term.possibly_until].map(|end| (end - term.from) / SECOND);
        assert_eq!(lengths, [certain, possible], "{ttl:?}");
    }
}

#[test]
fn the_lines_of_one_server_order_the_events_of_an_instant() {
    for (lines, expected) in [
        (
            "0 granted x to a; 5 granted x to b; 5 a released x; 9 b released x",
            Violated,
        ),
        (
            "5 granted x to a; 5 granted x to b; 5 a released x; 5 b released x",
            Violated,
        ),
        (
            "5 granted x to a; 5 a released x; 5 granted x to b; 5 b released x",
            NotSeen,
        ),
        // The newest line comes first.
        (
            "9 b released x; 5 granted x to b; 5 a released x; 0 granted x to a",
            NotSeen,
        ),
    ] {
        let report = audit(&[("log", &text(lines))], Some(FOREVER), None);
        assert_eq!(outcome(&report).0, expected, "{lines}");
    }
    let old = text("0 granted x to a; 5 a released x");
    let rotated = [("log", &*text("5 granted x to b")), ("log.1", &old)];
    assert_eq!(outcome(&audit(&rotated, Some(FOREVER), None)).0, NotSeen);
}

#[test]
fn a_server_may_log_an_expiry_after_the_next_grant() {
    let log = text("0 granted x to a; 10 granted x to b; 12 b released x; 15 x of a expired");
    for (ttl, expected, end) in [
        (Some(5 * SECOND), NotSeen, 5),
        (None, Possible, 15),
        (Some(30 * SECOND), Violated, 15),
    ] {
        let report = audit(&[("log", &log)], ttl, None);
        assert_eq!(outcome(&report).0, expected, "{ttl:?}");
        let term = report.terms[0];
        assert_eq!(term.possibly_until - term.from, end * SECOND, "{ttl:?}");
    }
}
