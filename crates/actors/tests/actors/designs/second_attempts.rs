//! Clients that come back to the lock: their verdicts, and the advice that they get.

use fencepost_actors::Observation::{Received, Sent};
use fencepost_actors::{Event, Limit::Unlimited, System};
use stateright::actor::{Id, model_timeout};

use super::Input::{Fire, Receive, Start};
use super::advice::{assert_no_fix, failure};
use super::{DATA, Node, after, lock, ms, nodes, timed};
use crate::toy::assert_contains;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Msg {
    Acquire(u64),
    Granted(u64),
    Release(u64),
    Renew,
    Renewed,
    Token(u64),
    Write,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Timer {
    Ask,
    Expiry,
    Work,
    Step(usize),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct State {
    holder: Option<Id>,
    request: u64,
    token: u64,
}

type Design = System<Node<State, Msg, Timer>>;

/// Leases last a second.
fn with_events(system: Design) -> Design {
    system.events(|seen| match seen {
        Sent { src, dst, msg, .. } => match msg {
            Msg::Granted(_) => Some(Event::grant(src, dst, ms(1000))),
            Msg::Renewed => Some(Event::renew(src, dst, ms(1000))),
            Msg::Token(token) => Some(Event::token(src, *token)),
            _ => None,
        },
        Received {
            src,
            dst,
            msg,
            state,
            ..
        } => match msg {
            Msg::Write => Some(Event::blind_write(dst, src)),
            Msg::Release(request) if (state.holder, state.request) == (Some(src), *request) => {
                Some(Event::release(dst, src))
            }
            _ => None,
        },
        _ => None,
    })
}

/// A and then B get both servers and write. From 4 s on, A asks these servers at these times. It takes the token at
/// 7.5 s, and writes again.
fn late_write(requests: &[(u64, usize)], token: u64) -> Design {
    let store = 2;
    let turn = |name, start, token| {
        [
            (name, start, 0, Msg::Acquire(0)),
            (name, start, 1, Msg::Acquire(0)),
            (name, start + 100, store, Msg::Token(token)),
            (name, start + 200, store, Msg::Write),
        ]
    };
    let mut script = [turn("A", 100, 1), turn("B", 2000, 2)].concat();
    for &(time, server) in requests {
        script.push(("A", time, server, Msg::Acquire(0)));
    }
    script.push(("A", 7500, store, Msg::Token(token)));
    script.push(("A", 7600, store, Msg::Write));
    let actors = nodes(
        &["L1", "L2", "Store", "A", "B"],
        move |name, input, state: &mut State, o| match input {
            Start(_) => {
                for (step, (client, time, ..)) in script.iter().enumerate() {
                    if *client == name {
                        o.set_timer(Timer::Step(step), after(*time));
                    }
                }
            }
            Fire(Timer::Step(step)) => {
                let (_, _, dst, msg) = script[step].clone();
                o.send(dst.into(), msg);
            }
            Receive(src, Msg::Acquire(_)) => o.send(src, Msg::Granted(0)),
            Receive(_, Msg::Granted(_)) => state.request += 1,
            _ => {}
        },
    );
    with_events(timed(actors).start_together())
        .quorum(2)
        .skip(["lost-update"])
}

#[test]
fn leases_that_never_form_a_quorum_leave_a_later_write_unknown() {
    let split = [(4000, 0), (5500, 1)];
    for token in [1, 3] {
        let report = late_write(&split, token).check().unwrap();
        assert_eq!(report.exit_code(), 3, "{report}");
        assert_contains(&report, "a client writes without a quorum");
        assert_contains(&report, "a client takes a token without a quorum");
    }
    for quorum in [
        &[(4000, 0), (4500, 1)][..],
        &[(4000, 0), (5500, 1), (6000, 0)],
    ] {
        late_write(quorum, 3).check().unwrap().assert_passed();
    }
}

#[test]
fn a_write_under_an_old_grant_is_stale_despite_further_leases() {
    for requests in [&[][..], &[(4000, 0)], &[(4000, 0), (7700, 1)]] {
        let report = failure(late_write(requests, 1), "stale-overwrite");
        assert_contains(report, "reject reads and writes with a token below");
    }
}

#[test]
fn no_fence_is_advised_against_a_write_with_the_highest_token() {
    let system = late_write(&[(4000, 0)], 3).skip(["token-order"]);
    assert_no_fix(&failure(system, "stale-overwrite"));
}

#[derive(Clone, Copy, PartialEq)]
enum Flaw {
    None,
    UnsavedTokens,
    ReusedToken,
    TokenIsClientId,
    UnnumberedRequests,
    UncheckedRenewal,
}

/// A server that saves its tokens and checks the number in a release. A asks twice, and B once.
fn numbered(flaw: Flaw) -> Design {
    let actors = nodes(
        &["Lock", "A", "B"],
        move |name, input, state: &mut State, o| match input {
            Start(saved) if name == "Lock" => state.token = saved.unwrap_or(0),
            Start(_) => o.set_timer(Timer::Ask, model_timeout()),
            Fire(Timer::Ask) => {
                state.request += 1;
                let number = state.request * u64::from(flaw != Flaw::UnnumberedRequests);
                o.send(lock(), Msg::Acquire(number));
                o.set_timer(Timer::Work, after(500));
            }
            Fire(Timer::Work) if flaw == Flaw::UncheckedRenewal => o.send(lock(), Msg::Renew),
            Fire(Timer::Work) => {
                let number = state.request * u64::from(flaw != Flaw::UnnumberedRequests);
                o.send(lock(), Msg::Release(number));
                if name == "A" && state.request < 2 {
                    o.set_timer(Timer::Ask, model_timeout());
                }
            }
            Fire(_) => state.holder = None,
            Receive(src, Msg::Acquire(request)) if state.holder.is_none() => {
                (state.holder, state.request) = (Some(src), request);
                state.token += 1;
                if flaw == Flaw::TokenIsClientId {
                    state.token = usize::from(src) as u64;
                }
                if flaw != Flaw::UnsavedTokens {
                    o.save(state.token);
                }
                o.set_timer(Timer::Expiry, after(1000));
                o.send(src, Msg::Granted(state.token));
            }
            Receive(src, Msg::Release(request))
                if (state.holder, state.request) == (Some(src), request) =>
            {
                state.holder = None;
                o.cancel_timer(Timer::Expiry);
            }
            Receive(src, Msg::Renew) => {
                state.holder = Some(src);
                o.set_timer(Timer::Expiry, after(1000));
                o.send(src, Msg::Renewed);
            }
            Receive(src, Msg::Granted(token)) => {
                if flaw != Flaw::ReusedToken || state.token == 0 {
                    state.token = token;
                }
                o.send(src, Msg::Token(state.token));
            }
            Receive(..) => {}
        },
    );
    with_events(timed(actors)).skip(DATA)
}

#[test]
fn saving_tokens_is_advised_only_to_a_server_that_saves_nothing() {
    let tokens = |flaw| numbered(flaw).skip(["grant-overlap", "double-grant"]);
    let crashing = |flaw| tokens(flaw).crashes([0], 1);
    crashing(Flaw::None).check().unwrap().assert_passed();
    let report = failure(crashing(Flaw::UnsavedTokens), "token-order");
    assert_contains(report, "save each token before it is sent");
    for flaw in [Flaw::ReusedToken, Flaw::TokenIsClientId] {
        assert_no_fix(&failure(crashing(flaw), "token-order"));
        assert_no_fix(&failure(tokens(flaw), "token-order"));
    }
}

#[test]
fn a_release_whose_number_repeats_after_a_crash_gets_no_advice_to_name_its_grant() {
    let system = |flaw| {
        let leases = numbered(flaw).skip(["token-order"]);
        leases.delay(Unlimited).reordering()
    };
    let report = failure(system(Flaw::UnnumberedRequests), "grant-overlap");
    assert_contains(report, "Send the id of the grant with each release");
    let report = failure(system(Flaw::None).crashes([1], 1), "grant-overlap");
    assert_contains(&report, "A crashes");
    assert_no_fix(&report);
}

#[test]
fn an_overlapping_renewal_is_not_called_a_grant() {
    let system = numbered(Flaw::UncheckedRenewal).skip(["token-order"]);
    let report = failure(system, "grant-overlap");
    let (_, cause) = report.split_once(" Cause ").unwrap();
    assert_contains(cause, "Lock renews");
    assert_contains(cause, "Fix Reject a renewal");
}

/// A must finish its second of work before B starts at 1.1 s.
#[test]
fn the_cause_names_a_timer_that_drifts() {
    let system = || {
        let actors = nodes::<_, Msg, _>(
            &["A", "B"],
            |name, input, state: &mut State, o| match input {
                Start(_) if name == "A" => o.set_timer(Timer::Work, after(1000)),
                Start(_) => o.set_timer(Timer::Ask, after(1100)),
                Fire(_) => state.token = 1,
                Receive(..) => {}
            },
        );
        timed(actors)
            .start_together()
            .invariant("in-turn", |state| {
                state.actor(0).map(|a| a.token) >= state.actor(1).map(|b| b.token)
            })
    };
    system().check().unwrap().assert_passed();
    let fast = failure(system().drift([1], 100), "in-turn");
    assert_contains(&fast, "Cause B's timer Ask drifts, and fires after");
    let slow = failure(system().drift([0], 20), "in-turn");
    assert_contains(
        &slow,
        "Cause A's timer Work drifts, and is late when it is due at 1s",
    );
    let paused = failure(system().pauses([0], 1, Unlimited), "in-turn");
    assert!(!paused.contains("drifts"), "{paused}");
}
