//! An actor starts at any time, and at the latest when its first message arrives.

use fencepost_actors::Observation::Sent;
use fencepost_actors::{Event, Limit::Unlimited, System};
use stateright::actor::{Id, model_timeout};

use crate::toy::Input::{Msg, Start, Timeout};
use crate::toy::{BAD, SECOND, Toy, after, assert_contains, idle, toy};

fn system(toys: impl IntoIterator<Item = Toy>) -> System<Toy> {
    let system = System::new(SECOND).actors(toys).assume_no_real_clock();
    system.invariant("good", |state| state.actors().all(|own| *own != BAD))
}

/// Sends a message to each of these actors when it starts, and counts what comes back.
fn caller(others: &'static [usize]) -> Toy {
    toy(move |input, answers, o| match input {
        Start(_) => o.broadcast(&Id::vec_from(others.iter().copied()), &0),
        _ => *answers += 1,
    })
}

/// Goes bad if a message arrives a second or more after its start.
fn impatient() -> Toy {
    toy(|input, state, o| match input {
        Start(_) => o.set_timer(0, after(1)),
        Timeout(_) => *state = 1,
        _ if *state == 1 => *state = BAD,
        _ => {}
    })
}

/// Goes from state 0 to 1 so many seconds after its start.
fn alarm(seconds: u32) -> Toy {
    toy(move |input, state, o| match input {
        Start(_) => o.set_timer(0, after(seconds)),
        Timeout(_) => *state = 1,
        _ => {}
    })
}

#[test]
fn a_common_start_must_be_asked_for() {
    let racing = || system([caller(&[1]), impatient()]);
    let report = racing().check().unwrap();
    report.assert_violated("good");
    assert_contains(&report, "actor 0 starts at 1s.");
    assert_contains(&report, "each actor starts at any time");

    let report = racing().start_together().check().unwrap();
    report.assert_passed();
    assert_contains(report, "all actors start together");
    let late = racing().start_together().late_starts([0]);
    late.check().unwrap().assert_violated("good");
}

/// Actor 0 goes bad unless actor 1 answers within three seconds.
#[test]
fn a_message_starts_its_recipient_unless_it_is_lost() {
    let asking = || {
        let asker = toy(|input, state, o| match input {
            Start(_) => {
                o.send(1.into(), 0);
                o.set_timer(0, after(3));
            }
            Msg(_) => o.cancel_timer(0),
            _ => *state = BAD,
        });
        let answerer = toy(|input, _, o| match input {
            Start(_) => o.set_timer(0, after(9)),
            Msg(_) => o.send(0.into(), 0),
            _ => {}
        });
        system([asker, answerer]).delay(SECOND)
    };
    asking().check().unwrap().assert_passed();
    let late = asking().late_starts([1]);
    late.check().unwrap().assert_violated("good");

    // Actor 1 rings two seconds after its start, which a message would cause by now.
    let ringing = || {
        let sender = toy(|input, state, o| match input {
            Start(_) => {
                o.send(1.into(), 0);
                o.set_timer(0, after(3));
            }
            _ => *state = 1,
        });
        system([sender, alarm(2)]).invariant("rings", |state| state.actor(0) <= state.actor(1))
    };
    ringing().check().unwrap().assert_passed();
    let lossy = ringing().losses(1);
    lossy.check().unwrap().assert_violated("rings");
}

#[test]
fn a_condition_sees_what_an_actor_will_start_with() {
    let holder = || {
        toy(|input, coins, o| {
            if let Start(_) = input {
                *coins = 5;
                o.save(5);
                o.set_timer(0, after(1));
            }
        })
    };
    system([holder(), holder()])
        .invariant("ten", |state| state.actors().sum::<u32>() == 10)
        .invariant("saved", |state| state.storage(1).unwrap() == &5)
        .check()
        .unwrap()
        .assert_passed();
}

#[test]
fn a_start_that_crashes_before_its_save_has_saved_nothing() {
    let issuer = toy(|input, _, o| {
        if let Start(None) = input {
            o.send(1.into(), 1);
            o.save(1);
        }
    });
    let taker = toy(|input, state, _| {
        if let Msg(_) = input {
            *state = if *state == 0 { 1 } else { BAD };
        }
    });
    let crashing = system([issuer, taker]).crashes([0], 1);
    crashing.check().unwrap().assert_violated("good");
}

#[test]
fn a_time_limit_counts_once_all_have_started() {
    for late in [0..0, 0..2] {
        let within = |seconds| {
            system([alarm(1), alarm(4)])
                .late_starts(late.clone())
                .never_longer_than("wait", seconds * SECOND, |state| state.actor(1) != Some(&1))
                .check()
                .unwrap()
        };
        within(4).assert_passed();
        within(3).assert_violated("wait");
    }
}

#[test]
fn a_start_that_sets_nothing_timed_off_adds_no_states() {
    let waiter = || toy(|_, _, o| o.set_timer(0, model_timeout()));
    let states = |system: System<Toy>| system.check().unwrap().states();
    let slow = || system([caller(&[1]), waiter(), idle()]).delay(Unlimited);
    assert_eq!(states(slow()), states(slow().start_together()));
}

/// The ledger notices the order of events, so each start is a step.
#[test]
fn a_start_with_an_event_can_be_late_without_a_clock() {
    let system = System::untimed()
        .actors([caller(&[2]), caller(&[2]), idle()])
        .assume_no_real_clock()
        .events(|seen| match seen {
            Sent { src, .. } => Some(Event::start_work(src)),
            _ => None,
        });
    let report = system.check().unwrap();
    report.assert_violated("belief-overlap");
    assert_contains(report, "(2 steps)");
}

#[test]
fn servers_in_lockstep_start_as_one() {
    let servers = || {
        system([idle(), alarm(1), alarm(1)])
            .invariant("alike", |state| state.actor(1) == state.actor(2))
    };
    servers().check().unwrap().assert_violated("alike");
    servers().lockstep([1, 2]).check().unwrap().assert_passed();
}

/// The client passes the second answer on before it saves, and asks again after a crash.
#[test]
fn a_crash_before_a_save_can_follow_answers_in_lockstep() {
    let check = |saves_first: bool| {
        let client = toy(move |input, answers, o| match (input, *answers) {
            (Start(None), _) => o.broadcast(&Id::vec_from([1, 2]), &0),
            (Start(_), _) => *answers = 2,
            (_, 0) => *answers = 1,
            (_, 1) => {
                *answers = 2;
                if saves_first {
                    o.save(0);
                }
                o.send(3.into(), 0);
                o.save(0);
            }
            _ => {}
        });
        let server = || {
            toy(|input, _, o| {
                if let Msg(_) = input {
                    o.send(0.into(), 0);
                }
            })
        };
        system([client, server(), server(), caller(&[])])
            .invariant("once", |state| state.actor(3) < Some(&2))
            .lockstep([1, 2])
            .crashes([0], 1)
            .check()
            .unwrap()
    };
    check(true).assert_passed();
    check(false).assert_violated("once");
    assert_contains(
        check(false),
        "Cause   actor 0 receives 0 from actor 2, sends, and crashes",
    );
}
