//! `Cause` and `Fix` name only what the execution shows.

use fencepost_actors::Observation::{Received, Sent};
use fencepost_actors::{Checkable, Event, Limit::Unlimited, System};
use stateright::actor::{Id, model_timeout};

use super::Input::{Fire, Receive, Start};
use super::{Node, after, lock, ms, nodes, timed};
use crate::toy::assert_contains;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Msg {
    Acquire,
    Granted(u64),
    Read(u64),
    Value(u64),
    Write(u64, u64),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Timer {
    Ask,
    Expiry,
    Work,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct State {
    holder: Option<Id>,
    next: Option<Id>,
    token: u64,
    value: u64,
}

/// The report in one line, since its fields are wrapped.
#[track_caller]
pub(super) fn failure(system: System<impl Checkable>, property: &str) -> String {
    let report = system.check().unwrap();
    report.assert_violated(property);
    Vec::from_iter(report.to_string().split_whitespace()).join(" ")
}

#[track_caller]
pub(super) fn assert_no_fix(report: &str) {
    assert_contains(report, " Cause ");
    assert!(!report.contains(" Fix "), "{report}");
}

#[derive(Clone, Copy, PartialEq)]
enum Flaw {
    None,
    ReadsFirst,
    NoFence,
    UnfencedReads,
    EqualTokens,
}

/// A lock with tokens, and a store that refuses lower ones on reads and writes.
fn fenced(flaw: Flaw) -> System<Node<State, Msg, Timer>> {
    let store = Id::from(1);
    let actors = nodes(
        &["Lock", "Store", "A", "B"],
        move |name, input, state: &mut State, o| match input {
            Start(_) if name.len() == 1 => o.set_timer(Timer::Ask, model_timeout()),
            Fire(Timer::Ask) if flaw == Flaw::ReadsFirst => o.send(store, Msg::Read(0)),
            Fire(Timer::Ask) => o.send(lock(), Msg::Acquire),
            Fire(_) => state.holder = None,
            Receive(src, Msg::Acquire) if state.holder.is_none() => {
                state.holder = Some(src);
                state.token += u64::from(flaw != Flaw::EqualTokens);
                o.set_timer(Timer::Expiry, after(10_000));
                o.send(src, Msg::Granted(state.token));
            }
            Receive(_, Msg::Granted(token)) if flaw == Flaw::ReadsFirst => {
                o.send(store, Msg::Write(token, state.value + 1));
            }
            Receive(_, Msg::Granted(token)) => {
                state.token = token;
                o.send(store, Msg::Read(token));
            }
            Receive(_, Msg::Value(value)) if flaw == Flaw::ReadsFirst => {
                state.value = value;
                o.send(lock(), Msg::Acquire);
            }
            Receive(_, Msg::Value(value)) => o.send(store, Msg::Write(state.token, value + 1)),
            Receive(src, Msg::Read(token)) if token >= state.token => {
                if !matches!(flaw, Flaw::NoFence | Flaw::UnfencedReads) {
                    state.token = token;
                }
                o.send(src, Msg::Value(state.value));
            }
            Receive(_, Msg::Write(token, value)) if token >= state.token => {
                state.value = value;
                if flaw != Flaw::NoFence {
                    state.token = token;
                }
            }
            _ => {}
        },
    );
    timed(actors)
        .pauses([2, 3], 1, Unlimited)
        .events(|seen| match seen {
            Sent {
                src,
                dst,
                msg: Msg::Granted(_),
                ..
            } => Some(Event::grant(src, dst, ms(10_000))),
            Received {
                dst,
                msg: Msg::Granted(token),
                ..
            } => Some(Event::token(dst, *token)),
            Sent {
                src,
                dst,
                msg: Msg::Value(_),
                ..
            } => Some(Event::read(src, dst)),
            Received {
                src,
                dst,
                msg: Msg::Write(token, _),
                state,
                ..
            } if *token >= state.token => Some(Event::write(dst, src)),
            _ => None,
        })
}

#[test]
fn a_lost_update_gets_the_repair_that_its_design_lacks() {
    fenced(Flaw::None).check().unwrap().assert_passed();
    let repairs = [
        (Flaw::ReadsFirst, "read after it has taken the lock"),
        (Flaw::NoFence, "reject reads and writes with a token below"),
        (Flaw::UnfencedReads, "below the token of an earlier read"),
        (Flaw::EqualTokens, "higher token than the previous holder"),
    ];
    for (flaw, _) in repairs {
        let system = fenced(flaw).skip(["token-order", "stale-overwrite"]);
        let report = failure(system, "lost-update");
        assert_contains(&report, "its value at");
        // Without a fence, the first counterexample can also be the one that fenced writes leave.
        let shown = repairs.iter().filter(|(_, repair)| report.contains(repair));
        let shown = Vec::from_iter(shown.map(|(flaw, _)| *flaw));
        assert!(
            shown == [flaw] || (flaw == Flaw::NoFence && shown == [Flaw::UnfencedReads]),
            "{report}"
        );
    }
    assert_contains(
        failure(fenced(Flaw::NoFence), "stale-overwrite"),
        repairs[1].1,
    );
    let report = failure(fenced(Flaw::EqualTokens), "stale-overwrite");
    assert_contains(&report, "the same token");
    assert!(!report.contains("reject"), "{report}");
}

/// The lock expires and both clients retry, but A can always win.
#[test]
fn starvation_gets_no_advice_to_expire_and_retry() {
    let system = |takes_turns: bool| {
        let actors = nodes(
            &["Lock", "A", "B"],
            move |name, input, state: &mut State, o| match input {
                Start(_) if name != "Lock" => o.set_timer(Timer::Ask, ms(0)..ms(1000)),
                Fire(Timer::Ask) => {
                    o.send(lock(), Msg::Acquire);
                    o.set_timer(Timer::Ask, after(1000));
                }
                Fire(_) => state.holder = None,
                Receive(src, Msg::Acquire)
                    if state.holder.is_none() && state.next.is_none_or(|next| next == src) =>
                {
                    (state.holder, state.next) = (Some(src), None);
                    o.set_timer(Timer::Expiry, after(5000));
                    o.send(src, Msg::Granted(1));
                }
                Receive(src, Msg::Acquire)
                    if takes_turns && state.holder.is_some_and(|holder| holder != src) =>
                {
                    state.next = Some(src);
                }
                Receive(_, Msg::Granted(token)) => state.token = token,
                _ => {}
            },
        );
        timed(actors).never_longer_than("wait", ms(12_000), |state| {
            state.actor(2).is_some_and(|b| b.token == 0)
        })
    };
    assert_no_fix(&failure(system(false), "wait"));
    system(true).check().unwrap().assert_passed();
}

/// A client leads for 9 s from its request. The voter promises 10 s, and forgets that in a restart.
#[test]
fn a_forgotten_promise_gets_no_advice_on_deadlines() {
    let system = |first_wait| {
        let actors = nodes(
            &["Voter", "A", "B"],
            move |name, input, state: &mut State, o| match input {
                Start(_) if name != "Voter" => o.set_timer(Timer::Ask, model_timeout()),
                Start(None) => o.save(1),
                Start(Some(_)) if first_wait > 0 => {
                    state.holder = Some(lock());
                    o.set_timer(Timer::Expiry, after(first_wait));
                }
                Fire(Timer::Ask) => {
                    state.token = 1;
                    o.set_timer(Timer::Work, after(9000));
                    o.send(lock(), Msg::Acquire);
                }
                Fire(_) => *state = State::default(),
                Receive(src, Msg::Acquire) if state.holder.is_none() => {
                    state.holder = Some(src);
                    o.set_timer(Timer::Expiry, after(10_000));
                    o.send(src, Msg::Granted(1));
                }
                Receive(_, Msg::Granted(_)) => state.value = state.token,
                _ => {}
            },
        );
        timed(actors)
            .crashes([0], 1)
            .invariant("one-leader", |state| {
                state.actors().filter(|node| node.value == 1).count() <= 1
            })
    };
    for first_wait in [0, 9000] {
        let report = failure(system(first_wait), "one-leader");
        assert_contains(&report, "Cause Voter crashes");
        assert_no_fix(&report);
    }
    system(9100).check().unwrap().assert_passed();
}

/// A client refreshes its copy of a value, which can equal the answer, and writes it back.
#[test]
fn the_cause_names_an_answer_that_did_not_count_as_a_read() {
    let system = |notes_answer: bool| {
        let actors = nodes(
            &["Db", "A", "B"],
            move |name, input, state: &mut State, o| match input {
                Start(_) if name != "Db" => o.set_timer(Timer::Ask, model_timeout()),
                Fire(Timer::Ask) => o.send(lock(), Msg::Acquire),
                Fire(Timer::Expiry) => state.holder = None,
                Fire(Timer::Work) => o.send(lock(), Msg::Write(0, state.value)),
                Receive(src, Msg::Acquire) if state.holder.is_none() => {
                    state.holder = Some(src);
                    o.set_timer(Timer::Expiry, after(10_000));
                    o.send(src, Msg::Granted(0));
                }
                Receive(src, Msg::Granted(_)) => {
                    o.send(src, Msg::Read(0));
                    o.set_timer(Timer::Work, after(1000));
                }
                Receive(src, Msg::Read(_)) => o.send(src, Msg::Value(state.value)),
                Receive(_, Msg::Value(value)) => {
                    (state.value, state.token) = (value, notes_answer.into());
                }
                Receive(_, Msg::Write(_, value)) => state.value = value,
                _ => {}
            },
        );
        timed(actors)
            .delay(ms(100))
            .events(|seen| match seen {
                Sent {
                    src,
                    dst,
                    msg: Msg::Granted(_),
                    ..
                } => Some(Event::grant(src, dst, ms(10_000))),
                Sent {
                    src,
                    dst,
                    msg: Msg::Value(_),
                    ..
                } => Some(Event::read(src, dst)),
                Received {
                    src,
                    dst,
                    msg: Msg::Write(..),
                    ..
                } => Some(Event::write(dst, src)),
                _ => None,
            })
            .skip(["token-order"])
    };
    let report = failure(system(false), "lost-update");
    assert_contains(&report, "changes nothing, so it does not count as a read");
    assert!(!report.contains("reject"), "{report}");
    system(true).check().unwrap().assert_passed();
}
