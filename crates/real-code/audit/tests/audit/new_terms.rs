//! A leader that crashes logs no end before it is elected again.

use fencepost_audit::Verdict::{NotSeen, Possible, Violated};

use crate::calls::{assert_calls, assert_outcome, history, text};

const RULES: &str = "restart = 'booting'
rule = [
    { match = 'elected', op = 'hold' },
    { match = 'still leading', op = 'hold' },
    { match = 'resigned', op = 'drop' },
]";

#[test]
fn a_second_election_after_a_rival_is_no_certain_overlap() {
    let rival = "20 elected; 30 resigned";
    for (leader, rival, expected) in [
        ("0 elected; 40 elected; 50 resigned", rival, Possible),
        (
            "0 elected; 25 listening; 40 elected; 50 resigned",
            rival,
            Possible,
        ),
        (
            "0 elected; 5 still leading; 9 still leading; 40 elected",
            rival,
            Possible,
        ),
        (
            "0 elected; 5 elected; 9 elected; 40 elected",
            rival,
            Possible,
        ),
        ("0 elected; 40 elected", "20 elected; 50 elected", Possible),
        (
            "0 elected; 10 booting; 40 elected; 50 resigned",
            rival,
            NotSeen,
        ),
        // These overlap whether or not the leader has crashed.
        ("0 elected; 25 elected; 50 resigned", rival, Violated),
        ("0 elected; 25 still leading; 40 elected", rival, Violated),
        ("0 elected; 40 still leading", rival, Violated),
    ] {
        let files = [("a.log", &*text(leader)), ("b.log", &text(rival))];
        let history = history(&files, "", &format!("kind = 'election'\n{RULES}"));
        assert_outcome(&history, expected, "`--restart=PATTERN`", leader);
    }
    let (leader, rival) = (text("0 elected; 40 elected; 50 resigned"), text(rival));
    let without_kind = history(&[("a.log", &leader), ("b.log", &rival)], "", RULES);
    assert_outcome(
        &without_kind,
        Possible,
        "without a break until a.log:2",
        RULES,
    );
}

#[test]
fn a_second_hold_in_a_history_may_be_a_new_term() {
    for (calls, expected) in [
        (
            "a hold 0; b hold 20; b drop 30; a hold 40; a drop 50",
            Possible,
        ),
        (
            "a hold 0; b hold 10; c hold 20; c drop 30; a hold 40; b hold 50",
            Possible,
        ),
        (
            "a acquire 0 ttl=9s; a hold 1; b acquire 20 ttl=9s; b hold 21; b drop 22; b release 23;
             a acquire 40 ttl=9s; a hold 41; a drop 42; a release 43",
            Possible,
        ),
        (
            "a hold 0 token=1; b hold 20 token=2; b drop 30; a hold 40 token=1",
            Violated,
        ),
        (
            "a hold 0; b hold 20; b drop 30; a read 35; a hold 40",
            Violated,
        ),
        ("a hold 0; b hold 20; b drop 30; a drop 40", Violated),
        // Both clients log the line periodically.
        (
            "a hold 0; a hold 2; a hold 4; b hold 5; a hold 6; b hold 7",
            Violated,
        ),
    ] {
        assert_calls(calls, "", expected, "`--map client=NAME`");
    }
}
