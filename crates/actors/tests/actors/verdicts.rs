//! Bugs that a pause, a boundary or a late message could hide, and their reports.

use fencepost_actors::Observation::{Received, Sent};
use fencepost_actors::{Event, Limit::Unlimited};

use crate::toy::Input::{Msg, Start, Timeout};
use crate::toy::{BAD, SECOND, Toy, after, assert_contains, idle, system, toy};

/// Goes bad if a message arrives after so many seconds.
fn closes_after(seconds: u32) -> Toy {
    toy(move |input, state, o| match input {
        Start(_) => o.set_timer(0, after(seconds)),
        Timeout(_) => *state = 1,
        _ if *state == 1 => *state = BAD,
        _ => {}
    })
}

/// Counts the seconds, and has a timer of ten more that does nothing.
fn counter() -> Toy {
    toy(|input, state, o| match input {
        Start(_) => {
            o.set_timer(0, after(1));
            o.set_timer(1, after(10));
        }
        Timeout(0) => {
            *state += 1;
            o.set_timer(0, after(1));
        }
        _ => {}
    })
}

/// The client sends by 2 s, so its message must be kept back for 4 s.
#[test]
fn pauses_can_follow_the_test_of_a_deadline() {
    let check = |pauses: u32, seconds: u32| {
        let client = toy(|input, _, o| match input {
            Start(_) => {
                o.set_timer(0, after(2));
                o.set_timer(1, after(2));
            }
            Timeout(0) => o.cancel_timer(1),
            _ => o.send(0.into(), 0),
        });
        system([closes_after(6), client])
            .deadlines(|timer| *timer == 0)
            .pauses([1], pauses, seconds * SECOND)
            .check()
            .unwrap()
    };
    check(1, 3).assert_passed();
    check(2, 2).assert_violated("good");
    for part in [
        "Cause   actor 1 pauses between a handler and its messages from 2s to 6s.",
        "time  actor 0  ",
    ] {
        assert_contains(check(1, 4), part);
    }
}

#[test]
fn a_boundary_cuts_off_everything_but_a_running_time_limit() {
    let check = |seconds: u32| {
        system([counter()])
            .boundary("up to 2", |state| state.actor(0) <= Some(&2))
            .invariant("small", |state| state.actor(0) <= Some(&2))
            .never_longer_than("wait", seconds * SECOND, |state| state.actor(0) != Some(&6))
            .check()
            .unwrap()
    };
    check(5).assert_violated("wait");
    check(6).assert_passed();
}

#[test]
fn advice_leaves_out_what_is_set_or_absent() {
    let bounded = system([counter()]).boundary("wide", |_| true);
    assert_contains(
        bounded.max_states(20).check().unwrap(),
        "tighten the `boundary`, use fewer actors, or raise",
    );
}

#[test]
fn a_release_does_not_end_a_lease_that_was_requested_later() {
    const RELEASE: u32 = 0;
    let in_order = || {
        let lock = toy(|input, holder, o| match input {
            Msg(RELEASE) if *holder == 1 => *holder = 0,
            Msg(client @ 1..) if *holder == 0 => {
                *holder = client;
                o.send((client as usize).into(), 1);
            }
            _ => {}
        });
        let client = |messages: &'static [u32]| {
            toy(move |input, _, o| {
                if let Start(_) = input {
                    for msg in messages {
                        o.send(0.into(), *msg);
                    }
                }
            })
        };
        system([lock, client(&[RELEASE, 1]), client(&[2])]).events(|seen| match seen {
            Sent { src, dst, .. } if src == 0.into() => Some(Event::grant(src, dst, Unlimited)),
            Received { src, dst, msg, .. } if *msg == RELEASE => Some(Event::release(dst, src)),
            _ => None,
        })
    };
    in_order().check().unwrap().assert_proved("grant-overlap");
    let report = in_order().reordering().check().unwrap();
    report.assert_violated("grant-overlap");
    assert_contains(report, "Send the id of the grant with each release");
}

#[test]
fn an_ignored_answer_does_not_turn_a_retry_into_a_lost_update() {
    let store = toy(|input, _, o| {
        if let Msg(0) = input {
            o.send(1.into(), 2);
        }
    });
    let client = toy(|input, state, o| match input {
        Start(_) => o.send(0.into(), 0),
        _ if *state == 0 => {
            *state = 1;
            o.send(0.into(), 1);
        }
        _ => {}
    });
    system([store, client])
        .duplicates(2)
        .reordering()
        .events(|seen| match seen {
            Sent { src, dst, msg, .. } if *msg == 2 => Some(Event::read(src, dst)),
            Received { src, dst, msg, .. } if *msg == 1 => {
                Some(Event::versioned_write(dst, src, 0, 1))
            }
            _ => None,
        })
        .check()
        .unwrap()
        .assert_proved("lost-update");
}

#[test]
fn a_late_copy_of_a_write_loses_nothing_but_a_new_write_from_the_old_version_does() {
    const READ: u32 = 0;
    const WRITE: u32 = 1;
    const VALUE: u32 = 2;
    for writes in [1, 2] {
        let store = toy(|input, _, o| {
            if let Msg(READ) = input {
                o.send(1.into(), VALUE);
            }
        });
        let client = toy(move |input, answers, o| match input {
            Start(_) => o.send(0.into(), READ),
            _ if *answers < 2 => {
                *answers += 1;
                if *answers <= writes {
                    o.send(0.into(), WRITE);
                }
            }
            _ => {}
        });
        let report = system([store, client])
            .duplicates(2)
            .reordering()
            .events(|seen| match seen {
                Sent { src, dst, msg, .. } if *msg == VALUE => Some(Event::read(src, dst)),
                Received { src, dst, msg, .. } if *msg == WRITE => {
                    Some(Event::versioned_write(dst, src, 0, 1))
                }
                _ => None,
            })
            .check()
            .unwrap();
        if writes == 1 {
            report.assert_proved("lost-update");
        } else {
            report.assert_violated("lost-update");
        }
    }
}

#[test]
fn a_program_can_suggest_its_own_fix() {
    let check = |name| {
        system([idle()])
            .invariant("never", |_| false)
            .suggest_fix([name], "Give up")
            .check()
    };
    assert_contains(check("never").unwrap(), "Fix     Give up (unchecked).");
    assert_contains(check("nevr").unwrap_err(), "there is no property");
}
