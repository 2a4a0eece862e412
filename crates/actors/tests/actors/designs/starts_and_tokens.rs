//! A scheduled job, and a holder that asks again.

use std::ops::Range;
use std::time::Duration;

use fencepost_actors::Event;
use fencepost_actors::Observation::{Received, Sent};
use stateright::actor::model_timeout;

use super::Input::{Fire, Receive, Start};
use super::{DATA, after, lock, ms, nodes, timed};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Msg {
    Acquire,
    Granted(u64),
    Write(u64),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Timer {
    Ask,
    Expiry,
    Work,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct State {
    holder: Option<usize>,
    number: u64,
    requests: u8,
}

/// The job takes 15 s under a lease of 10 s, so one that starts 12 s after the other reads the old value.
#[test]
fn scheduled_jobs_need_not_start_together() {
    let system = |first_of_b: Range<Duration>, lease| {
        let actors = nodes(
            &["Db", "A", "B"],
            move |name, input, state: &mut State, o| match input {
                Start(_) if name == "Db" => o.set_timer(Timer::Expiry, after(1000)),
                Start(_) if name == "B" => o.set_timer(Timer::Ask, first_of_b.clone()),
                Start(_) => o.set_timer(Timer::Ask, after(60_000)),
                Fire(Timer::Ask) => o.send(lock(), Msg::Acquire),
                Fire(Timer::Expiry) => state.holder = None,
                Fire(Timer::Work) => o.send(lock(), Msg::Write(state.number + 1)),
                Receive(src, Msg::Acquire) if state.holder.is_none() => {
                    state.holder = Some(src.into());
                    o.set_timer(Timer::Expiry, after(lease));
                    o.send(src, Msg::Granted(state.number));
                }
                Receive(_, Msg::Granted(value)) => {
                    state.number = value;
                    o.set_timer(Timer::Work, after(15_000));
                    o.set_timer(Timer::Ask, after(60_000));
                }
                Receive(_, Msg::Write(value)) => state.number = value % 2,
                Receive(_, Msg::Acquire) => {}
            },
        );
        timed(actors).events(move |seen| match seen {
            Sent {
                src,
                dst,
                msg: Msg::Granted(_),
                ..
            } => vec![Event::grant(src, dst, ms(lease)), Event::read(src, dst)],
            Received {
                src,
                dst,
                msg: Msg::Write(_),
                ..
            } => vec![Event::write(dst, src)],
            _ => vec![],
        })
    };
    for first_of_b in [after(60_000), after(90_000), ms(59_000)..ms(61_000)] {
        let short = system(first_of_b.clone(), 10_000);
        short.check().unwrap().assert_violated("lost-update");
        short.start_together().check().unwrap().assert_passed();
        system(first_of_b, 20_000).check().unwrap().assert_passed();
    }
}

/// The holder's second request can arrive in the tick in which its lease expires.
#[test]
fn a_holder_may_keep_its_token() {
    let check = |raises_token: bool, delay| {
        let actors = nodes(
            &["Lock", "A", "B"],
            move |name, input, state: &mut State, o| match input {
                Start(_) if name != "Lock" => o.set_timer(Timer::Ask, model_timeout()),
                Fire(Timer::Ask) => {
                    state.requests += 1;
                    o.send(lock(), Msg::Acquire);
                    if state.requests < 2 {
                        o.set_timer(Timer::Ask, model_timeout());
                    }
                }
                Fire(_) => state.holder = None,
                Receive(src, Msg::Acquire)
                    if state.holder.is_none_or(|holder| src == holder.into()) =>
                {
                    if state.holder.replace(src.into()).is_none() && raises_token {
                        state.number += 1;
                    }
                    o.set_timer(Timer::Expiry, after(10_000));
                    o.send(src, Msg::Granted(state.number));
                }
                _ => {}
            },
        );
        timed(actors)
            .delay(ms(delay))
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
                _ => None,
            })
            .skip(DATA)
            .check()
            .unwrap()
    };
    // With the delay, a token can arrive after the next grant.
    for delay in [0, 12_000] {
        check(true, delay).assert_passed();
        check(false, delay).assert_violated("token-order");
    }
}
