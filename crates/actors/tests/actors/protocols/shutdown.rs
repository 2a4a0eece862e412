//! Operators under a Kubernetes lease of 15 s, with a renew deadline of 10 s. One that has lost the
//! lead works on for up to a minute, so two can work at once.

use std::borrow::Cow;

use fencepost_actors::{Limit::Unlimited, System};
use stateright::actor::{Actor, Id, Out, model_timeout};

use super::time::{after, ms};

#[derive(Clone, Debug)]
pub(crate) enum Node {
    Api,
    Operator,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Msg {
    Get,
    Record(Option<Id>, u64),
    Put(u64),
    Stored,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Timer {
    Poll,
    Round,
    GiveUp,
    Observed,
    Stopped,
}

#[derive(Clone, Debug, Default, PartialEq, Hash)]
pub(crate) struct State {
    holder: Option<Id>,
    version: u64,
    expired: bool,
    works: bool,
    lost: bool,
}

impl Actor for Node {
    type Msg = Msg;
    type State = State;
    type Timer = Timer;
    type Random = ();
    type Storage = ();

    fn on_start(&self, _: Id, _: &Option<()>, o: &mut Out<Self>) -> State {
        if let Node::Operator = self {
            o.set_timer(Timer::Poll, model_timeout());
        }
        State::default()
    }

    fn on_timeout(&self, _: Id, state: &mut Cow<State>, timer: &Timer, o: &mut Out<Self>) {
        let state = state.to_mut();
        match timer {
            Timer::Poll | Timer::Round => {
                if *timer == Timer::Round {
                    o.set_timer(Timer::GiveUp, after(10_000));
                }
                o.send(0.into(), Msg::Get);
                o.set_timer(
                    Timer::Poll,
                    ms(2000)..ms(if state.works { 2000 } else { 4400 }),
                );
            }
            Timer::Observed => state.expired = true,
            Timer::GiveUp => {
                *state = State {
                    lost: true,
                    works: true,
                    ..State::default()
                };
                o.cancel_timer(Timer::Poll);
                o.cancel_timer(Timer::Observed);
                o.set_timer(Timer::Stopped, ms(0)..ms(60_000));
            }
            Timer::Stopped => state.works = false,
        }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, src: Id, msg: Msg, o: &mut Out<Self>) {
        let state = state.to_mut();
        match msg {
            _ if state.lost => {}
            Msg::Get => o.send(src, Msg::Record(state.holder, state.version)),
            Msg::Put(version) => {
                if version == state.version {
                    (state.holder, state.version) = (Some(src), version + 1);
                    o.send(src, Msg::Stored);
                }
            }
            Msg::Record(holder, version) if holder.is_none_or(|other| other == id) => {
                o.send(src, Msg::Put(version));
            }
            Msg::Record(_, version) if version != state.version => {
                (state.version, state.expired) = (version, false);
                o.set_timer(Timer::Observed, after(15_000));
            }
            Msg::Record(_, version) => {
                if state.expired {
                    o.send(src, Msg::Put(version));
                }
            }
            Msg::Stored => {
                state.works = true;
                o.cancel_timer(Timer::Poll);
                o.cancel_timer(Timer::GiveUp);
                o.set_timer(Timer::Round, after(2000));
            }
        }
    }
}

pub(crate) fn system(replicas: usize) -> System<Node> {
    System::new(ms(1))
        .actors([Node::Api])
        .actors(vec![Node::Operator; replicas])
        .delay(ms(100))
        .losses(Unlimited)
        .boundary("versions up to 4", |state| {
            state.actors().all(|node| node.version <= 4)
        })
        .invariant("one-works", |state| {
            state.actors().filter(|node| node.works).count() <= 1
        })
}
