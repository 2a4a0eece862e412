//! Networks that can repeat each message for ever.

use fencepost_actors::Observation::{Received, Sent};
use fencepost_actors::{Event, Limit::Unlimited, System};
use stateright::actor::model_timeout;

use crate::toy::Input::{Msg, Start, Timeout};
use crate::toy::{SECOND, Toy, after, assert_contains, toy};

fn repeating(system: System<Toy>, toys: impl IntoIterator<Item = Toy>) -> System<Toy> {
    let system = system.duplicates(Unlimited).assume_no_real_clock();
    system.actors(toys).max_states(20_000)
}

/// That of stateright.
fn default_network(toys: impl IntoIterator<Item = Toy>) -> System<Toy> {
    repeating(System::untimed().reordering(), toys)
}

fn echo() -> Toy {
    toy(|input, _, o| {
        if let Msg(number) = input {
            o.send(1.into(), number);
        }
    })
}

/// Asks actor 0 for the numbers from 0 to `last`, one after the other.
fn asker(last: u32) -> Toy {
    toy(move |input, answered, o| match input {
        Start(_) => o.send(0.into(), 0),
        Msg(number) if number == *answered => {
            *answered += 1;
            if number < last {
                o.send(0.into(), number + 1);
            }
        }
        _ => {}
    })
}

#[test]
fn a_request_and_its_answer_get_a_verdict_on_every_network() {
    for network in [
        System::untimed().reordering(),
        System::untimed(),
        System::new(SECOND),
        System::new(SECOND).delay(SECOND),
        System::new(SECOND).delay(SECOND).reordering(),
    ] {
        repeating(network, [echo(), asker(1)])
            .invariant("two", |state| state.actor(1) <= Some(&2))
            .sometimes("done", |state| state.actor(1) == Some(&2))
            .check()
            .unwrap()
            .assert_passed();
    }
}

/// Each round adds an answer and a request to the set.
#[test]
fn the_default_network_holds_any_number_of_different_messages() {
    let system = default_network([echo(), asker(29)]).invariant("true", |_| true);
    let report = system.check().unwrap();
    report.assert_passed();
    assert_eq!(report.states(), 61);
}

#[test]
fn a_counterexample_names_the_copies() {
    let counter = toy(|input, answers, o| match input {
        Start(_) => o.send(0.into(), 7),
        _ => *answers += 1,
    });
    let system = default_network([echo(), counter]);
    let once = system.invariant("once", |state| state.actor(1) < Some(&2));
    let report = once.check().unwrap();
    report.assert_violated("once");
    assert_contains(report, "Cause   actor 1 receives a copy of 7 from actor 0.");
}

const ACQUIRE: u32 = 0;
const RELEASE: u32 = 1;
const WRITE: u32 = 2;
const GRANTED: u32 = 3;
const DONE: u32 = 4;

/// A message has its client in the tens. The lock has its holder in the units, and from 10 up a bit for each client
/// that has released it. Unless it `remembers` those, a copy of a request takes the lock again.
fn lock(remembers: bool) -> System<Toy> {
    let server = toy(move |input, state, o| {
        let Msg(msg) = input else { return };
        let (client, holder) = (msg / 10, *state % 10);
        let has_released = (*state / 10) & client != 0;
        match msg % 10 {
            ACQUIRE if holder == 0 && !has_released => {
                *state += client;
                o.send((client as usize).into(), GRANTED);
            }
            ACQUIRE if holder == client => o.send((client as usize).into(), GRANTED),
            RELEASE if holder == client => {
                *state = *state - client + 10 * client * u32::from(remembers);
                o.send((client as usize).into(), DONE);
            }
            RELEASE => o.send((client as usize).into(), DONE),
            _ => {}
        }
    });
    let client = |id: u32| {
        toy(move |input, phase, o| {
            match (input, *phase) {
                (Msg(GRANTED), 0) => {
                    *phase = 1;
                    o.send(0.into(), 10 * id + WRITE);
                }
                (Timeout(_), 1 | 2) => {
                    *phase = 2;
                    o.send(0.into(), 10 * id + RELEASE);
                }
                (Timeout(_), 0) => o.send(0.into(), 10 * id + ACQUIRE),
                (Msg(DONE), 2) => *phase = 3,
                _ => {}
            }
            if matches!(input, Start(_) | Timeout(_)) && *phase < 3 {
                o.set_timer(0, model_timeout());
            }
        })
    };
    default_network([server, client(1), client(2)]).events(|seen| match seen {
        Sent {
            src,
            dst,
            msg: &GRANTED,
            ..
        } => Some(Event::grant(src, dst, Unlimited)),
        Received { src, dst, msg, .. } if msg % 10 == RELEASE => Some(Event::release(dst, src)),
        _ => None,
    })
}

/// The server accepts the write of whoever holds the lock.
fn with_writes(system: System<Toy>) -> System<Toy> {
    system.events(|seen| match seen {
        Received {
            src,
            dst,
            msg,
            state,
            ..
        } if *msg == 10 * (state % 10) + WRITE => Some(Event::blind_write(dst, src)),
        _ => None,
    })
}

#[test]
fn a_lock_with_retries_is_decided_on_the_default_network() {
    let report = with_writes(lock(true)).check().unwrap();
    report.assert_passed();
    report.assert_proved("grant-overlap");
    report.assert_proved("stale-overwrite");
    let forgetful = with_writes(lock(false)).skip(["grant-overlap", "double-grant"]);
    let report = forgetful.check().unwrap();
    report.assert_violated("stale-overwrite");
}

/// Each copy of a request can start another grant, which no token or write refers to.
#[test]
fn endless_grants_do_not_fill_the_default_network() {
    let server = toy(|input, is_held, o| match input {
        Msg(client) if *is_held == 0 => {
            *is_held = 1;
            o.set_timer(0, after(5));
            o.send((client as usize).into(), GRANTED);
        }
        Timeout(_) => *is_held = 0,
        _ => {}
    });
    let client = |id| {
        toy(move |input, _, o| {
            if let Start(_) = input {
                o.send(0.into(), id);
            }
        })
    };
    let network = System::new(SECOND).delay(Unlimited).reordering();
    let system = repeating(network, [server, client(1), client(2)]).events(|seen| match seen {
        Sent {
            src,
            dst,
            msg: &GRANTED,
            ..
        } => Some(Event::grant(src, dst, 5 * SECOND)),
        _ => None,
    });
    system.check().unwrap().assert_passed();
}
