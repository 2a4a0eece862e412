//! Networks that can repeat each message for ever.

use fencepost_actors::Observation::Sent;
use fencepost_actors::{Event, Limit::Unlimited, System};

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

/// Each copy of a request can start another grant, which no token or write refers to.
#[test]
fn endless_grants_do_not_fill_the_default_network() {
    const GRANTED: u32 = 0;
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
