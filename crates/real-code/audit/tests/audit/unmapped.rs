//! An event that `--map` or a profile leaves out may take the lock.

use fencepost_audit::Verdict::{NotSeen, Possible, Violated};

use crate::calls::{assert_calls, assert_outcome, formats, history, judge, text};

const MAP: &str = "acquire=locked,release=unlocked";

#[test]
fn an_unmapped_takeover_is_a_possible_overlap() {
    for calls in [
        "a locked 0 ttl=30s; b stole 5 ttl=30s; a unlocked 9; b unlocked 12",
        "a locked 0 ttl=30s; b locked 1 result=refused; b stole 5 ttl=30s",
        "a locked 0 ttl=30s token=1; b locked 1 result=refused; b stole 5 token=2; a unlocked 9; b unlocked 12",
        "a locked 0 ttl=30s lock=x; c locked 1 lock=y; b stole 5 lock=x; a unlocked 9 lock=x; b unlocked 12 lock=x",
        // Only the release shows that this event has taken the lock.
        "a locked 0 ttl=30s; b stole 5; a unlocked 9; b unlocked 12",
        "a locked 0 ttl=30s; b ping 2; b stole 5; b ping 10; a unlocked 9; b unlocked 12",
    ] {
        assert_calls(calls, MAP, Possible, "`--map acquire=");
        assert_calls(calls, MAP, Possible, "`stole`");
        assert_calls(calls, &format!("{MAP},acquire=stole"), Violated, "");
        assert_calls(calls, &format!("{MAP},skip=stole,skip=ping"), NotSeen, "");
    }
    let holds = "a led 0 token=1; b stole 5 token=2; a resigned 9; b resigned 12";
    assert_calls(
        holds,
        "hold=led,drop=resigned",
        Possible,
        "`--map hold=stole",
    );
}

#[test]
fn a_finding_quotes_the_unmapped_line() {
    let [log, ..] = formats("a locked 0 ttl=30s; b ping 1; b stole 5 ttl=30s; a unlocked 9");
    let history = history(&[("log", &log)], MAP, "");
    let culprit = judge(&history).properties[0].findings[0].culprit;
    assert_eq!(history.place(culprit).to_string(), "log:3");
    assert_eq!((history.len(), &*history.event(culprit).client), (2, "b"));
}

#[test]
fn an_unmapped_renewal_or_release_may_decide_the_verdict() {
    let renewed = "a locked 0 ttl=10s; a extended 8 ttl=10s; b locked 12 ttl=10s";
    assert_calls(renewed, MAP, Possible, "`--map renew=extended");
    let released = "a locked 0 ttl=10s lock=x; a freed 2 lock=x; b locked 3 ttl=10s lock=x";
    assert_calls(released, MAP, Possible, "`--map release=freed");
    assert_calls(&format!("{released}; a unlocked 4"), MAP, Violated, "");
}

#[test]
fn an_unmapped_event_that_decides_nothing_keeps_the_verdict() {
    for (calls, expected) in [
        (
            "a locked 0 ttl=10s; b ping 1; a unlocked 2; b locked 3; b unlocked 4",
            NotSeen,
        ),
        (
            "a ping 0; a unlocked 1; b locked 2 ttl=10s; b unlocked 3",
            NotSeen,
        ),
        (
            "a locked 0 ttl=10s; a extended 5 ttl=10s; a unlocked 7; b locked 8 ttl=10s",
            NotSeen,
        ),
        (
            "a locked 0 ttl=10s; b locked 1 result=refused; b stole 11 ttl=10s; b unlocked 12",
            NotSeen,
        ),
        (
            "a locked 0 ttl=10s; b stole 1 ttl=10s result=refused; b locked 11",
            NotSeen,
        ),
        (
            "a locked 0 ttl=10s host=h; a extended 5 ttl=10s; b locked 20 host=h",
            NotSeen,
        ),
        ("a locked 0 ttl=10s; a ping 1; b locked 2 ttl=10s", Violated),
        (
            "a locked 0 ttl=10s; c stole 1 ttl=10s; b locked 2 ttl=10s",
            Violated,
        ),
    ] {
        assert_calls(calls, MAP, expected, "");
    }
}

#[test]
fn a_line_that_no_rule_fits_may_be_the_grant_before_a_release() {
    let profile = r"rule = [
        { match = '(?<client>\w) locked', op = 'acquire' },
        { match = '(?<client>\w) unlocked', op = 'release' },
    ]";
    for (lines, expected) in [
        (
            "0 a locked; 5 b took over; 9 a unlocked; 12 b unlocked",
            Possible,
        ),
        ("0 b works; 1 b unlocked; 2 a locked; 3 a unlocked", NotSeen),
    ] {
        let history = history(&[("log", &text(lines))], "", profile);
        assert_outcome(&history, expected, "`--profile`", lines);
    }
}
