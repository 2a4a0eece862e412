//! Limits, mistakes, and the ways in which stateright alone would give a wrong result.

use std::sync::atomic::{AtomicU32, Ordering};
use std::{borrow::Cow, time::Duration};

use fencepost_actors::{Limit::Unlimited, System, Verdict};
use stateright::actor::{Actor, Id, Out};
use stateright::util::HashableHashSet;
use stateright::{Checker, Model};

use crate::toy::Input::{Msg, Start, Timeout};
use crate::toy::{BAD, SECOND, Toy, after, assert_contains, counter, idle, system, toy};

#[track_caller]
fn assert_unknown(system: System<Toy>, reason: &str) {
    let report = system.check().unwrap();
    assert_eq!(report.verdict("good"), Some(Verdict::Unknown), "{report}");
    assert_eq!(report.exit_code(), 3);
    assert_contains(report, reason);
}

#[test]
fn a_counterexample_is_a_shortest_one_while_another_property_is_open() {
    let system = system([counter(50)]).invariant("small", |it| it.actor(0) < Some(&4));
    let report = system.check().unwrap();
    assert_contains(&report, "counterexample to small (3 steps)");
    report.assert_proved("good");
    assert_eq!(report.states(), 50);
}

#[test]
fn a_limit_gives_unknown() {
    system([counter(50)])
        .max_states(50)
        .check()
        .unwrap()
        .assert_passed();
    assert_unknown(
        system([counter(50)]).max_states(49),
        "stopped after 49 states",
    );
    assert_unknown(
        system([counter(50)]).timeout(Duration::ZERO),
        "raise `timeout`",
    );
    assert_unknown(system([counter(50)]).max_memory(1), "raise `max_memory`");
    assert_unknown(
        system([idle(), counter(50)]).max_states(9),
        "actor 1 keeps reaching new states (9 so",
    );
    let heartbeat = toy(|_, _, o| {
        o.send(Id::from(1), 0);
        o.set_timer(0, after(1));
    });
    let flooded = system([heartbeat, idle()]).pauses([1], 1, Unlimited);
    assert_unknown(flooded, "over 16 messages from actor 0 wait for actor 1");
}

#[test]
fn a_loop_that_stops_the_clock_proves_nothing() {
    let spinner = || {
        toy(|input, state, o| match input {
            Start(_) => {
                o.set_timer(0, after(2));
                o.send(Id::from(0), 0);
            }
            Msg(turn) => o.send(Id::from(0), 1 - turn),
            _ => *state = BAD,
        })
    };
    assert_unknown(system([spinner()]), "keep time from passing");
    system([spinner()])
        .delay(SECOND)
        .check()
        .unwrap()
        .assert_violated("good");
}

#[test]
fn a_panic_has_a_path_and_proves_nothing() {
    let fragile = toy(|input, _, o| match input {
        Timeout(timer) => panic!("timer {timer}"),
        _ => o.set_timer(7, after(2)),
    });
    let in_invariant = system([counter(9)]).invariant("wrong", |it| it.actor(5).is_some());
    for (system, expected) in [
        (system([fragile]), "2s    times out (7)\n      ^ panics"),
        (
            system([toy(|_, _, _| panic!("at once")), idle()]),
            "violated: at once",
        ),
        (in_invariant, "violated: index out of bounds"),
    ] {
        let report = system.check().unwrap();
        report.assert_violated("panic");
        assert_eq!(report.verdict("good"), Some(Verdict::Unknown));
        assert_contains(report, expected);
    }
}

/// Puts a number into one of two sets. Both results have the same hash.
struct Sets;

impl Actor for Sets {
    type Msg = ();
    type State = [HashableHashSet<u8>; 2];
    type Timer = ();
    type Random = usize;
    type Storage = ();

    fn on_start(&self, _: Id, _: &Option<()>, o: &mut Out<Self>) -> Self::State {
        o.choose_random("<set>", vec![0, 1]);
        Self::State::default()
    }

    fn on_random(&self, _: Id, sets: &mut Cow<Self::State>, set: &usize, _: &mut Out<Self>) {
        sets.to_mut()[*set].insert(7);
    }

    fn name(&self) -> String {
        "<b>\u{1b}[2J".to_owned()
    }
}

fn sets() -> System<Sets> {
    let system = System::untimed().actors([Sets]);
    system.invariant("<empty>\u{1b}", |state| {
        state.actors().all(|it| it[1].is_empty())
    })
}

#[test]
fn states_with_equal_hashes_stay_apart() {
    let report = sets().check().unwrap();
    assert_eq!((report.states(), report.exit_code()), (3, 1));
}

#[test]
fn names_stay_text_in_the_report_and_the_drawing() {
    assert!(!sets().check().unwrap().to_string().contains('\u{1b}'));
    let checker = sets().checker().threads(2).spawn_dfs().join();
    let svg = checker
        .model()
        .as_svg(checker.assert_any_discovery("safe"))
        .unwrap();
    let document = roxmltree::Document::parse(&svg).unwrap();
    let text: String = document.descendants().filter_map(|it| it.text()).collect();
    assert_contains(text, "<b>\u{fffd}[2J chooses 1 for <set>");
}

#[test]
fn a_mistake_gets_an_error() {
    let timer = |start, end| system([toy(move |_, _, o| o.set_timer(0, start..end))]);
    let plain = || system([idle()]);
    let calls = AtomicU32::new(0);
    let impure = toy(move |_, state, _| *state = calls.fetch_add(1, Ordering::Relaxed));
    for (system, expected) in [
        (
            timer(SECOND, 3 * SECOND / 2),
            "a timer of 1.5s does not fit the tick of 1s",
        ),
        (timer(2 * SECOND, SECOND), "put the shorter duration first"),
        (
            timer(SECOND, Duration::from_secs(u64::MAX)),
            "too many ticks",
        ),
        (
            plain().boundary("nothing", |_| false),
            "start outside the boundary",
        ),
        (
            plain().interchangeable([3]),
            "`interchangeable` names Id(3)",
        ),
        (
            plain().interchangeable([0]).lockstep([0]),
            "`lockstep` cannot be used with",
        ),
        (
            plain().never_longer_than("wait", SECOND / 2, |_| true),
            "limit of 500ms does not fit",
        ),
        (
            system([counter(2)]).deadlines(|_| true),
            "give it a duration",
        ),
        (
            System::untimed().actors([idle()]).deadlines(|_| true),
            "need a clock",
        ),
        (plain().drift([0], 101), "at most 100%"),
        (plain().delay(SECOND / 2), "the delay of 500ms does not fit"),
        (
            plain().pauses([0], 1, SECOND / 2),
            "a pause of 500ms does not fit",
        ),
        (
            plain().pauses(0..0, 1, SECOND),
            "`pauses` does not name any actor",
        ),
        (plain().crashes([1], 1), "`crashes` names Id(1)"),
        (plain().crashes([0], 1).lockstep([0]), "both name actor 0"),
        (plain().quorum(0), "the quorum is 0"),
        (
            plain().skip(["god"]),
            "no property \"god\"; choose from: good",
        ),
        (plain().skip(["good"]), "no property to check"),
        (plain().invariant("good", |_| true), "is taken"),
        (system([]), "has 0 actors"),
        (
            system([toy(|_, _, o| o.send(Id::from(4), 0))]),
            "a message names Id(4)",
        ),
        (system([impure]), "two results for the same arguments"),
        (
            System::new(Duration::ZERO).actors([idle()]),
            "the tick is zero",
        ),
        (
            System::untimed().actors([idle()]).delay(SECOND),
            "needs a clock",
        ),
    ] {
        assert_contains(system.check().unwrap_err(), expected);
    }
}

#[test]
fn a_boundary_ends_an_endless_search_and_is_printed() {
    let up_to = |end| {
        system([counter(u32::MAX)])
            .boundary("a low count", move |state| state.actor(0) <= Some(&end))
            .check()
            .unwrap()
    };
    up_to(BAD).assert_violated("good");
    up_to(BAD - 1).assert_passed();
    assert_contains(up_to(5), "boundary: a low count");
}

#[test]
fn sometimes_needs_an_example_or_a_complete_search() {
    let reaches = |count| {
        system([counter(5)]).sometimes("reached", move |state| state.actor(0) == Some(&count))
    };
    reaches(5).check().unwrap().assert_passed();
    reaches(6).check().unwrap().assert_violated("reached");
    let report = reaches(5).max_states(3).check().unwrap();
    assert_eq!(report.verdict("reached"), Some(Verdict::Unknown));
}

#[test]
fn a_boundary_hides_no_stopped_clock() {
    let echo = |other: usize| {
        toy(move |_, rounds, out| {
            *rounds += 1;
            out.send(other.into(), 0);
        })
    };
    for most in [3, 20] {
        let bounded = system([echo(1), echo(0)])
            .boundary("few rounds", move |state| state.actor(0) <= Some(&most));
        let report = bounded.check().unwrap();
        assert_eq!(report.exit_code(), 3, "{report}");
        assert_contains(report, "repeat for ever");
    }
}
