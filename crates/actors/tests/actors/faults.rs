//! Each fault has a seeded bug that no other fault finds.

use fencepost_actors::{System, Verdict};
use stateright::actor::Id;

use crate::toy::Input::{Msg, Start, Timeout};
use crate::toy::{BAD, SECOND, Toy, after, assert_contains, idle, system, toy};

type Fault = fn(System<Toy>) -> System<Toy>;

const FAULTS: [(&str, Fault); 8] = [
    ("none", |it| it),
    ("pauses", |it| it.pauses([0], 1, 4 * SECOND)),
    ("delay", |it| it.delay(3 * SECOND)),
    ("losses", |it| it.losses(1)),
    ("duplicates", |it| it.duplicates(1)),
    ("reordering", System::reordering),
    ("crashes", |it| it.crashes([0], 1)),
    ("drift", |it| it.drift([0], 25)),
];

fn assert_only(finder: &str, actors: impl Fn() -> [Toy; 2]) {
    for (name, fault) in FAULTS {
        let report = fault(system(actors())).check().unwrap();
        let expected = if name == finder {
            Verdict::Violated
        } else {
            Verdict::Proved
        };
        assert_eq!(report.verdict("good"), Some(expected), "{name}\n{report}");
    }
}

/// Sends message 1 to actor 1 after so many seconds, unless it crashes.
fn sender(seconds: u32) -> Toy {
    toy(move |input, _, o| match input {
        Start(None) => {
            o.save(0);
            o.set_timer(0, after(seconds));
        }
        Timeout(_) => o.send(Id::from(1), 1),
        _ => {}
    })
}

/// Actor 1. It sends itself `messages`, and sets timer 3. It fails if its messages and its timeout begin like the
/// digits of `order`.
fn fails_on(order: u32, messages: &'static [u32], seconds: u32) -> Toy {
    toy(move |input, seen, o| match input {
        Msg(digit) | Timeout(digit) if *seen * 10 + digit == order => *seen = BAD,
        Msg(digit) | Timeout(digit) => *seen = *seen * 10 + digit,
        _ => {
            messages.iter().for_each(|it| o.send(Id::from(1), *it));
            o.set_timer(3, after(seconds));
        }
    })
}

#[test]
fn only_a_pause_lets_a_watchdog_overtake_the_work() {
    let worker = || {
        toy(|input, state, o| match input {
            Start(_) => {
                o.set_timer(1, after(4));
                o.set_timer(2, after(8));
            }
            Timeout(1) => o.cancel_timer(2),
            _ => *state = BAD,
        })
    };
    assert_only("pauses", || [worker(), idle()]);
}

#[test]
fn only_a_delay_brings_an_answer_after_its_timeout() {
    assert_only("delay", || [idle(), fails_on(31, &[1], 3)]);
}

#[test]
fn only_a_loss_outlasts_a_generous_timeout() {
    assert_only("losses", || [idle(), fails_on(3, &[1], 4)]);
}

#[test]
fn only_a_duplicate_is_counted_twice() {
    assert_only("duplicates", || [idle(), fails_on(11, &[1], 4)]);
}

#[test]
fn only_reordering_applies_the_older_update_last() {
    assert_only("reordering", || [idle(), fails_on(21, &[1, 2], 4)]);
}

#[test]
fn only_a_crash_finds_half_finished_storage() {
    let writer = || {
        toy(|input, state, o| match input {
            Start(None) => {
                o.save(BAD);
                o.set_timer(0, after(4));
            }
            Start(Some(saved)) => *state = saved,
            _ => o.save(1),
        })
    };
    assert_only("crashes", || [writer(), idle()]);
}

#[test]
fn only_drift_fires_a_timer_a_quarter_early_or_late() {
    assert_only("drift", || [sender(20), fails_on(1, &[], 15)]);
    assert_only("drift", || [sender(20), fails_on(31, &[], 25)]);
    assert_only("nothing", || [sender(20), fails_on(1, &[], 14)]);
    assert_only("nothing", || [sender(20), fails_on(31, &[], 26)]);
}

#[test]
fn counts_are_exact() {
    for (count, expected) in [(1, Verdict::Proved), (2, Verdict::Violated)] {
        let restarts = toy(|input, state, o| match input {
            Start(Some(1)) => *state = BAD,
            Start(saved) => o.save(saved.map_or(0, |it| it + 1)),
            _ => {}
        });
        for system in [
            system([sender(1), fails_on(31, &[], 5)]).pauses([0], count, 2 * SECOND),
            system([idle(), fails_on(3, &[1, 2], 1)]).losses(count),
            system([idle(), fails_on(111, &[1], 1)]).duplicates(count),
            system([restarts]).crashes([0], count),
        ] {
            let report = system.check().unwrap();
            assert_eq!(report.verdict("good"), Some(expected), "{report}");
        }
    }
}

#[test]
fn a_crash_between_a_send_and_its_save_repeats_a_token() {
    for (issues_at_start, saves_first) in [(false, false), (true, false), (false, true)] {
        let issuer = toy(move |input, token, o| {
            if let Start(saved) = input {
                *token = saved.unwrap_or(0);
                if !issues_at_start {
                    return o.set_timer(0, after(1));
                }
            }
            if saves_first {
                o.save(*token + 1);
            }
            o.send(Id::from(1), *token + 1);
            if !saves_first {
                o.save(*token + 1);
            }
        });
        let taker = toy(|input, last, _| {
            if let Msg(token) = input {
                *last = if token > *last { token } else { BAD };
            }
        });
        let report = system([issuer, taker]).crashes([0], 1).check().unwrap();
        if saves_first {
            report.assert_passed();
        } else {
            report.assert_violated("good");
            assert_contains(report, "crashes before it saves");
        }
    }
}

#[test]
fn a_crash_between_a_save_and_its_send_loses_the_message() {
    for resends in [false, true] {
        let worker = toy(move |input, _, o| match input {
            Start(None) => o.set_timer(0, after(1)),
            Start(Some(_)) if !resends => {}
            _ => {
                o.save(1);
                o.send(Id::from(1), 1);
            }
        });
        let waiter = toy(|input, is_told, _| {
            if let Msg(_) = input {
                *is_told = 1;
            }
        });
        let report = system([worker, waiter])
            .crashes([0], 1)
            .never_longer_than("told", SECOND, |state| {
                state.actor(0).is_some() && state.storage(0).is_some() && state.actor(1) == Some(&0)
            })
            .check()
            .unwrap();
        if resends {
            report.assert_passed();
        } else {
            report.assert_violated("told");
            assert_contains(report, "saves, and crashes before it sends");
        }
    }
}

#[test]
fn a_crash_can_fall_before_the_second_save_after_a_send() {
    let worker = toy(|input, state, o| match input {
        Start(None) => o.set_timer(0, after(1)),
        Start(Some(1)) => *state = BAD,
        Timeout(_) => {
            o.send(Id::from(1), 1);
            o.save(1);
            o.save(2);
        }
        _ => {}
    });
    let crashing = system([worker, toy(|_, _, _| {})]).crashes([0], 1);
    crashing.check().unwrap().assert_violated("good");
}
