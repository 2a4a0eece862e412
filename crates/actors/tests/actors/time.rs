//! Real durations, deadlines, time limits and the real clock.

use std::time::{Instant, UNIX_EPOCH};

use fencepost_actors::{Limit::Unlimited, System, Verdict};
use stateright::actor::Id;

use crate::protocols::{majority, refresh};
use crate::toy::Input::{Msg, Start, Timeout};
use crate::toy::{BAD, SECOND, Toy, after, assert_contains, system, toy};

/// Goes from state 0 to 1 after so many seconds, and tells actor 1.
fn alarm(seconds: u32) -> Toy {
    toy(move |input, state, o| match input {
        Start(_) => o.set_timer(0, after(seconds)),
        Timeout(_) => {
            *state = 1;
            o.send(Id::from(1), 0);
        }
        _ => {}
    })
}

fn race(system: System<Toy>) -> System<Toy> {
    system
        .actors([alarm(15), alarm(16)])
        .start_together()
        .assume_no_real_clock()
        .invariant("in-order", |state| state.actor(0) >= state.actor(1))
}

#[test]
fn a_shorter_tick_adds_no_states() {
    let [coarse, fine] = [SECOND / 10, SECOND / 1_000_000]
        .map(|tick| race(System::new(tick)).delay(2 * SECOND).check().unwrap());
    fine.assert_passed();
    assert_eq!(coarse.states(), fine.states());
}

/// 6% of 15 s is 0.9 s, and 7% is 1.05 s.
#[test]
fn a_drift_between_two_ticks_is_not_rounded() {
    let with = |drift| race(System::new(SECOND)).drift([0], drift).check().unwrap();
    with(6).assert_passed();
    with(7).assert_violated("in-order");
    assert_contains(with(7), "a tick is 10ms");
}

#[test]
fn a_deadline_changes_the_state_in_a_pause_but_sends_only_afterwards() {
    let paused = race(System::new(SECOND)).pauses([0], 1, Unlimited);
    paused.check().unwrap().assert_violated("in-order");
    paused.deadlines(|_| true).check().unwrap().assert_passed();

    let with = |pause| {
        let listener = toy(|input, state, o| match input {
            Start(_) => o.set_timer(0, after(5)),
            Msg(_) => o.cancel_timer(0),
            _ => *state = BAD,
        });
        system([alarm(1), listener])
            .deadlines(|_| true)
            .pauses([0], 1, pause)
            .check()
            .unwrap()
    };
    with(3 * SECOND).assert_passed();
    with(4 * SECOND).assert_violated("good");
}

#[test]
#[ignore = "slow"]
fn a_check_of_the_elapsed_time_does_not_protect_a_write() {
    let with = |check| {
        majority::system(1, check)
            .pauses([0, 1], 1, 11 * SECOND)
            .check()
            .unwrap()
    };
    assert_contains(with(true), "between a handler and its messages");
    with(true).assert_violated("stale-overwrite");
    with(false).assert_violated("stale-overwrite");
}

#[test]
#[ignore = "slow"]
fn locks_on_three_servers_are_decided() {
    refresh::system(true).check().unwrap().assert_passed();
    refresh::system(false)
        .check()
        .unwrap()
        .assert_violated("one-writer");
    majority::system(3, true).check().unwrap().assert_passed();
    let forgetful = majority::system(3, true)
        .crashes(3..6, 1)
        .skip(["stale-overwrite"]);
    forgetful.check().unwrap().assert_violated("double-grant");
}

#[test]
#[ignore = "slow"]
fn a_handler_that_reads_the_real_clock_gets_no_proof() {
    let began = Instant::now();
    let stamp = |seconds: u64| u32::try_from(seconds % 1000).unwrap();
    for actor in [
        toy(move |_, state, _| *state = stamp(UNIX_EPOCH.elapsed().unwrap().as_secs())),
        toy(move |_, state, _| *state = stamp(began.elapsed().as_secs())),
    ] {
        let system = System::new(SECOND)
            .actors([actor])
            .invariant("true", |_| true);
        assert_contains(system.check().unwrap_err(), "name it in `deadlines`");
    }
}

#[test]
fn a_time_limit_is_exact() {
    for (seconds, watched, expected) in [
        (15, 0, Verdict::Proved),
        (14, 0, Verdict::Violated),
        (14, 2, Verdict::Vacuous),
    ] {
        let system =
            race(System::new(SECOND)).never_longer_than("wait", seconds * SECOND, move |state| {
                state.actor(0) == Some(&watched)
            });
        assert_eq!(system.check().unwrap().verdict("wait"), Some(expected));
    }
}

#[test]
fn a_lost_release_is_a_long_wait_whose_retries_are_folded() {
    let server = toy(|input, is_free, o| match input {
        Msg(0) => *is_free = 1,
        Msg(_) if *is_free == 1 => o.send(Id::from(2), 0),
        _ => {}
    });
    let rival = toy(|input, has_lock, o| {
        if let Msg(_) = input {
            *has_lock = 1;
        } else if *has_lock == 0 {
            o.send(Id::from(1), 1);
            o.set_timer(0, after(2));
        }
    });
    let system =
        system([alarm(1), server, rival])
            .never_longer_than("wait", 40 * SECOND, |state| state.actor(2) == Some(&0));
    system.check().unwrap().assert_passed();
    let report = system.losses(1).check().unwrap();
    for part in [
        "lasts longer than 40s",
        "the last 2 steps repeat 19 more times",
        "  actor 2: 0",
    ] {
        assert_contains(&report, part);
    }
}
