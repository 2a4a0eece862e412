//! Merged zones, symmetry, ignored messages and resends.

use fencepost_actors::{Event, Observation::Received, System, Verdict};
use stateright::actor::{Id, model_timeout};

use crate::toy::Input::{Msg, Start, Timeout};
use crate::toy::{BAD, SECOND, Toy, after, assert_contains, idle, system, toy};

fn caller(servers: &'static [usize]) -> Toy {
    toy(move |_, _, o| {
        servers
            .iter()
            .for_each(|server| o.send(Id::from(*server), 1));
    })
}

fn adder() -> Toy {
    toy(|input, sum, _| {
        if let Msg(number) = input {
            *sum += number;
        }
    })
}

/// Timer 2 fires after 3 s or 9 s, from the same world. Their join also has 5 s to 7 s.
#[test]
fn what_only_a_merged_zone_reaches_does_not_count() {
    let actor = toy(|input, state, o| match input {
        Start(_) => {
            for (timer, seconds) in [(0, 1), (1, 1), (5, 5), (7, 7)] {
                o.set_timer(timer, after(seconds));
            }
        }
        Timeout(first @ (0 | 1)) => {
            o.cancel_timer(1 - first);
            o.set_timer(2, after(2 + 6 * first));
        }
        Timeout(2) if *state == 5 => *state = BAD,
        Timeout(timer) => *state = timer,
        _ => {}
    });
    let system = system([actor])
        .sometimes("bad", |state| state.actor(0) == Some(&BAD))
        .never_longer_than("briefly", 9 * SECOND, |state| state.actor(0) == Some(&BAD));
    let report = system.check().unwrap();
    let verdicts = Vec::from_iter(report.verdicts().map(|(_, verdict)| verdict));
    assert_eq!(
        verdicts,
        [Verdict::Proved, Verdict::Violated, Verdict::Vacuous]
    );
}

#[test]
fn interchangeable_servers_are_counted() {
    let system = system([caller(&[1, 2, 3]), adder(), adder(), adder()]).no_reductions();
    assert_eq!(system.check().unwrap().states(), 8);
    assert_eq!(system.interchangeable(1..4).check().unwrap().states(), 4);
}

#[test]
fn whatever_tells_the_servers_apart_is_refused() {
    let alike = || system([caller(&[1, 2]), adder(), adder()]);
    let mapping = |event: fn(Id, Id) -> Option<Event>| {
        alike().events(move |seen| match seen {
            Received { src, dst, .. } => event(dst, src),
            _ => None,
        })
    };
    for (system, reason) in [
        (
            system([caller(&[1]), adder(), adder()]),
            "actor 0 has other messages",
        ),
        (
            system([caller(&[1, 2]), adder(), idle()]),
            "reaches another state",
        ),
        (alike().crashes([1], 1), "`crashes` names only some"),
        (alike().drift([2], 1), "`drift` names only some"),
        (
            alike().invariant("up", |state| state.actor(1) <= state.actor(2)),
            "\"up\" changes",
        ),
        (
            alike().invariant("down", |state| state.actor(1) >= state.actor(2)),
            "\"down\" changes",
        ),
        (
            alike().boundary("low", |state| state.actor(1) == Some(&0)),
            "\"low\" changes",
        ),
        (
            mapping(|server, client| Some(Event::write(server, client))),
            "a client or a resource",
        ),
        (
            mapping(|server, client| (server == 1.into()).then(|| Event::release(server, client))),
            "has other events",
        ),
    ] {
        assert_contains(system.interchangeable([1, 2]).check().unwrap_err(), reason);
    }
}

#[test]
#[ignore = "slow"]
fn ignored_messages_add_no_states_to_an_unordered_network() {
    let system = System::untimed()
        .actors([caller(&[1, 2, 2]), idle(), idle()])
        .reordering();
    assert_eq!(
        system.invariant("true", |_| true).check().unwrap().states(),
        1
    );
}

#[test]
fn resends_are_finite_and_can_still_be_counted() {
    let networks: [fn() -> System<Toy>; 4] = [
        System::untimed,
        || System::untimed().reordering(),
        || System::new(SECOND),
        || System::new(SECOND).delay(SECOND),
    ];
    for network in networks {
        let with = |receiver| {
            let resender = toy(|input, _, o| {
                if let Msg(_) = input {
                    return o.cancel_timer(0);
                }
                o.send(Id::from(1), 1);
                o.set_timer(0, model_timeout());
            });
            network()
                .actors([resender, receiver])
                .assume_no_real_clock()
                .invariant("few", |state| state.actor(1) < Some(&5))
                .check()
                .unwrap()
        };
        let echo = toy(|input, _, o| {
            if let Msg(number) = input {
                o.send(Id::from(0), number);
            }
        });
        with(echo).assert_passed();
        with(adder()).assert_violated("few");
    }
}
