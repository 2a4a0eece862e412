//! When a lost call fails, and what a handler can wait for.

use super::fixtures::{assert_check, assert_proved, named};
use crate::process::{check_text, shows};

#[test]
fn a_lost_call_can_last_until_its_timeout_on_the_instant_network() {
    let timed = named("slow-timeout");
    let mut in_ticks = timed.replace("[time]\nstep = \"10ms\"", "");
    for (duration, ticks) in [
        ("\"15s\"", "5"),
        ("\"60s\"", "6"),
        ("\"2m\"", "2"),
        ("1s every 2s", "1 every 2"),
        ("5s", "1"),
    ] {
        in_ticks = in_ticks.replace(duration, ticks);
    }
    for (text, fix) in [(&timed, "timeout=3s"), (&in_ticks, "timeout=1")] {
        let options = ["--property", "belief-overlap", "--set", fix];
        shows(
            &check_text(text, &options[..2]),
            1,
            &["FAILED (violated: belief-overlap"],
        );
        shows(&check_text(text, &options), 0, &[]);
    }
}

#[test]
fn a_lost_call_without_a_timeout_can_fail_on_a_network_with_a_delay() {
    let text = named("retried-charge");
    let timed = text.replace("[1, 2]", "['1s', '2s']\n[time]\nstep = '10ms'");
    for text in [&text, &timed] {
        assert_check(text, 1, &["FAILED (violated: duplicate-effect"]);
        assert_check(&text.replace("lost-answers", "loss"), 0, &[]);
    }
}

/// A lock without durations. The holder's handler releases it when the server asks.
const RECALLED: &str = "name = 'm'\n[service.lock]\ncode = '''\n\
    state\n  owner: grant\noperation take\n  refuse unless owner is nobody\n  owner = caller\n  \
    notify caller of recall\noperation free\n  if owner is caller\n    owner = nobody\n'''\n\
    [client.app]\ncopies = 2\ncode = '''\n\
    thread main\n  want\n  retry lock.take\n  hold\n\
    on notice recall\n  drop\n  lock.free\n'''\n";

#[test]
fn a_handler_at_any_pace_runs_eventually() {
    assert_check(
        RECALLED,
        0,
        &["handlers eventually process all their notifications"],
    );
    assert_proved(RECALLED, "stuck-lock");
    let wrong = RECALLED.replace("if owner is caller", "if owner is not caller");
    assert_check(&wrong, 1, &["stuck-lock violated"]);
}

#[test]
fn a_handler_cannot_wait_for_a_lost_call() {
    let text = RECALLED.replace("lock.free", "lock.free within 3");
    assert_check(&text, 0, &[]);
    for fault in ["lost-answers = 1", "lost-answers = 'any'"] {
        let lossy = format!("{text}[network.lock.free]\n{fault}\n");
        assert_check(&lossy, 3, &["a handler cannot wait for the timeout"]);
    }
}
