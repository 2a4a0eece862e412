//! The limits of the rules for a run without faults.

use super::*;
use crate::findings::Ambiguity;

#[test]
fn only_the_end_of_a_fixed_lease_excuses_unfinished_work() {
    for (setup, end, name) in [
        ("fixed", 1800, ""),
        ("", 1800, ""),
        ("extending", 1800, "abandoned-work"),
        ("", 700, "abandoned-work"),
        ("", 3000, "abandoned-work"),
        ("extending", 5000, ""),
    ] {
        let steps = format!("0 A asks; 0 A holds; 700 A asks; {end} A drops");
        assert_names(
            &format!("working unobserved {setup}"),
            &steps,
            "unfinished-work",
            name,
        );
    }
}

#[test]
fn a_holder_may_stop_after_an_error_that_ends_its_session() {
    let steps = "0 A locks; 0 A holds; 700 A lose-request; 700 A drops; 700 A is-disconnected";
    assert_names("working", steps, "unfinished-work", "");
}

#[test]
fn an_error_counts_only_if_nothing_explains_it() {
    for (steps, name) in [
        ("9 B raises undeclared", ""),
        ("9 B reset; 9 B raises acquire", ""),
        ("9 B yield; 9 B raises acquire", "acquire-error"),
        ("9 B fails", ""),
        ("9 B reports-errors; 9 B fails", "acquire-error"),
        (
            "2001 A expires; 5000 A writes A; 5000 A drops; 5000 A raises release",
            "",
        ),
        (
            "600 A writes A; 600 A drops; 600 A reset; 600 A raises release",
            "",
        ),
    ] {
        assert_names(
            "fixed",
            &format!("{A_HOLDS}; {steps}"),
            "unexpected-error",
            name,
        );
    }
}

#[test]
fn a_change_of_order_does_not_excuse_a_failed_release() {
    for (event, name) in [
        ("B waits", "release-error"),
        ("B yield", "release-error"),
        ("A reset", ""),
    ] {
        let release = "600 A writes A; 600 A drops; 600 A raises release";
        let steps = format!("0 A delay-reply 300; {A_HOLDS}; 9 {event}; {release}");
        assert_names("fixed", &steps, "unexpected-error", name);
    }
}

#[test]
fn without_a_key_a_release_must_be_faster_than_silence() {
    for (waiter, release, silent, name) in [
        (
            "is-refused",
            "A asks; 700 B is-refused",
            2100,
            "failed-release",
        ),
        ("is-refused", "A asks; 700 B is-refused", 2200, ""),
        (
            "is-refused",
            "A waits; 700 B is-refused",
            2100,
            "no-release",
        ),
        ("is-refused", "A asks", 2100, ""),
        ("is-refused", "A asks", 1500, "failed-release"),
        (
            "is-refused",
            "A sets 1400; 700 B is-refused",
            2100,
            "failed-release",
        ),
        ("subscribe", "A asks", 2100, "?"),
    ] {
        let start = format!("0 A asks; 0 A holds; 0 B {waiter}; 600 A drops");
        let steps = format!("{start}; 600 {release}; 2100 B holds | {start}; {silent} B holds");
        assert_names("unobserved", &steps, "slow-handover", name);
    }
}

#[test]
fn a_pool_that_fills_is_no_leak() {
    let pool = "0 B connects 1; 100 B connects 2; 200 B connects 3; 300 B connects 4";
    assert_names(
        "",
        &format!("{pool}; 400 B waits | {pool}; 2000 B waits"),
        "waiting-cost",
        "",
    );
}

#[test]
fn a_session_has_its_own_timeout() {
    for (pause, name) in [(5000, "stalled"), (500, "?")] {
        let steps = format!("0 A asks; 0 A holds; 0 A pause {pause}; 1400 B asks; 1400 B holds");
        assert_names(
            "unobserved connection-bound timing-out",
            &steps,
            "belief-overlap",
            name,
        );
    }
}

#[test]
fn a_heartbeat_in_the_instant_of_a_drop_is_no_release() {
    for (heartbeat, name) in [(300, "no-release"), (400, "failed-release")] {
        let start = format!("0 A sets; 0 A holds; 0 B is-refused; {heartbeat} A asks; 600 A drops");
        let steps =
            format!("{start}; 600 A asks; 700 B is-refused; 2700 B holds | {start}; 2500 B holds");
        assert_names("unobserved", &steps, "slow-handover", name);
    }
}

#[test]
fn closing_its_connection_releases_a_session() {
    let start = "0 A asks; 0 A connects 1; 0 A holds; 0 B subscribe; 600 A drops";
    let steps = format!("{start}; 600 A connects 0; 2100 B holds | {start}; 2100 B holds");
    assert_names("unobserved connection-bound", &steps, "slow-handover", "");
    assert_names("unobserved", &steps, "slow-handover", "no-release");
}

#[test]
fn a_minimum_holding_time_counts_from_the_grant() {
    let start = format!("{A_HOLDS}; 0 B tries");
    let run = |drop: u64, kept: u64| {
        let end = drop + kept + 1;
        format!(
            "{start}; {drop} A drops; {drop} A sets {kept}; {drop} B tries; {end} A expires; {end} B sets; {end} B holds"
        )
    };
    let overrun = format!("{start}; {B_TAKES_OVER}; 5000 A drops");
    for (kept, longer, name) in [
        (2000, &run(1800, 2000), "failed-release"),
        (3400, &run(1800, 3400), "failed-release"),
        (2000, &run(1800, 800), ""),
        (2000, &overrun, "failed-release"),
        (3400, &overrun, "failed-release"),
        (1400, &overrun, ""),
        (2000, &run(1800, 1900), "failed-release"),
        (3400, &run(600, 3400), "failed-release"),
    ] {
        let steps = format!("{} | {start}; {B_TAKES_OVER} | {longer}", run(600, kept));
        assert_names("fixed", &steps, "slow-handover", name);
    }
}

#[test]
fn exit_code_0_does_not_excuse_a_death_before_the_release() {
    for (contract, release, name) in [
        ("reports-errors", "waits", "release-error"),
        ("reports-errors", "deletes", ""),
        ("waits", "waits", ""),
    ] {
        let steps = format!(
            "0 A {contract}; {A_HOLDS}; 600 A writes A; 600 A drops; 600 A {release}; 600 A exits"
        );
        assert_names("fixed", &steps, "unexpected-error", name);
    }
}

#[test]
fn the_other_threads_acquisition_is_no_release() {
    for (steps, name) in [
        ("600 A drops; 600 A2 tries; 600 A2 subscribe", "no-release"),
        ("500 A2 tries; 600 A drops; 600 A2 tries", "no-release"),
        (
            "600 A drops; 600 A is-refused; 600 A2 tries",
            "failed-release",
        ),
        (
            "500 A2 tries; 600 A drops; 600 A2 tries; 600 A is-refused",
            "failed-release",
        ),
    ] {
        let steps = format!("{A_HOLDS}; {steps}; 2001 A expires; 2100 A2 sets 2000; 2100 A2 holds");
        assert_names("fixed", &steps, "unreleased-lock", name);
    }
}

#[test]
fn a_stop_in_the_first_half_of_a_fixed_lease_gets_a_warning() {
    for (end, warns) in [(700, true), (1000, false)] {
        let (_, seen) = examine("fixed working", &format!("{A_HOLDS}; {end} A drops"));
        assert_eq!(seen.ambiguities.contains_key(&Ambiguity::EarlyStop), warns);
    }
}

#[test]
fn a_millisecond_before_the_expiry_is_no_sooner() {
    let start = format!("{A_HOLDS}; 0 B tries; 600 A drops");
    for (at, warns) in [(2000, true), (1900, false)] {
        let steps =
            format!("{start}; 600 A deletes; {at} B sets; {at} B holds | {start}; 2001 B holds");
        let warnings = examine("fixed", &steps).1.ambiguities;
        assert_eq!(warnings.contains_key(&Ambiguity::LateHandover), warns);
    }
}

#[test]
fn a_takeover_after_a_death_is_no_handover() {
    for (event, handover) in [("fails", None), ("waits", Some(1500))] {
        let steps = format!("{A_HOLDS}; 0 B tries; 600 A {event}; 600 A drops; {B_TAKES_OVER}");
        assert_eq!(examine("fixed", &steps).1.handover, handover);
    }
}

#[test]
fn a_threads_release_may_look_like_an_acquisition() {
    for (last, name) in [("tries", "failed-release"), ("deletes", "no-release")] {
        let steps = format!(
            "{A_HOLDS}; 500 A2 tries; 600 A drops; 600 A tries; 2001 A expires; \
             2100 A2 sets 2000; 2100 A2 holds; 2700 A2 drops; 2700 A2 {last}"
        );
        assert_names("fixed", &steps, "unreleased-lock", name);
    }
}

#[test]
fn a_lease_that_only_ignored_requests_extend_gets_a_warning() {
    let (kept, lost) = ("5000 A drops; 5000 B holds", "2100 B holds; 5000 A drops");
    for (setup, run, silent, warns) in [
        ("fixed", kept, lost, true),
        ("fixed", kept, kept, false),
        ("fixed", lost, lost, false),
        ("fixed connection-bound", kept, lost, false),
        ("", kept, lost, false),
    ] {
        let steps = format!("0 A asks; 0 A holds; {run} | 0 A asks; 0 A holds; {silent}");
        let (_, seen) = examine(&format!("--server=mongodb unobserved {setup}"), &steps);
        assert_eq!(
            seen.ambiguities.contains_key(&Ambiguity::IgnoredRenewal),
            warns,
            "{setup}: {steps}"
        );
    }
}
