//! Two clients hold a lock of 30 s on three servers for any time, with a heartbeat every 10 s.
//! The seeded fault is a refresh that answers "done" and extends nothing.

use std::borrow::Cow;

use fencepost_actors::System;
use stateright::actor::{Actor, Id, Out, model_timeout};

use super::time::{after, ms};

#[derive(Clone)]
pub(crate) struct Node {
    servers: Vec<Id>,
    extends: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Msg {
    Lock,
    Locked(bool),
    Refresh,
    Refreshed,
    Unlock,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Timer {
    Retry,
    Heartbeat,
    Finish,
    Ttl,
}

#[derive(Clone, Debug, Default, PartialEq, Hash)]
pub(crate) struct State {
    owner: Option<Id>,
    replies: usize,
    yes: usize,
    writing: bool,
}

impl Node {
    fn unlock(&self, state: &mut State, o: &mut Out<Node>) {
        *state = State::default();
        o.broadcast(&self.servers, &Msg::Unlock);
        o.cancel_timer(Timer::Heartbeat);
        o.set_timer(Timer::Retry, ms(1000)..ms(2000));
    }
}

impl Actor for Node {
    type Msg = Msg;
    type State = State;
    type Timer = Timer;
    type Random = ();
    type Storage = ();

    fn on_start(&self, id: Id, _: &Option<()>, o: &mut Out<Self>) -> State {
        if usize::from(id) < 2 {
            o.set_timer(Timer::Retry, model_timeout());
        }
        State::default()
    }

    fn on_timeout(&self, _: Id, state: &mut Cow<State>, timer: &Timer, o: &mut Out<Self>) {
        let state = state.to_mut();
        match timer {
            Timer::Retry => o.broadcast(&self.servers, &Msg::Lock),
            Timer::Heartbeat => {
                o.broadcast(&self.servers, &Msg::Refresh);
                o.set_timer(Timer::Heartbeat, after(10_000));
            }
            Timer::Finish => self.unlock(state, o),
            Timer::Ttl => state.owner = None,
        }
    }

    fn on_msg(&self, _: Id, state: &mut Cow<State>, src: Id, msg: Msg, o: &mut Out<Self>) {
        let state = state.to_mut();
        match msg {
            Msg::Lock if state.owner.is_some() => o.send(src, Msg::Locked(false)),
            Msg::Lock => {
                state.owner = Some(src);
                o.set_timer(Timer::Ttl, after(30_000));
                o.send(src, Msg::Locked(true));
            }
            Msg::Refresh if !self.extends => o.send(src, Msg::Refreshed),
            Msg::Refresh if state.owner == Some(src) => {
                o.set_timer(Timer::Ttl, after(30_000));
                o.send(src, Msg::Refreshed);
            }
            Msg::Unlock if state.owner == Some(src) => {
                state.owner = None;
                o.cancel_timer(Timer::Ttl);
            }
            Msg::Locked(ok) => {
                (state.replies, state.yes) = (state.replies + 1, state.yes + usize::from(ok));
                if state.replies < self.servers.len() {
                    return;
                }
                if 2 * state.yes <= state.replies {
                    return self.unlock(state, o);
                }
                *state = State {
                    writing: true,
                    ..State::default()
                };
                o.set_timer(Timer::Heartbeat, after(10_000));
                o.set_timer(Timer::Finish, model_timeout());
            }
            _ => {}
        }
    }
}

pub(crate) fn system(extends: bool) -> System<Node> {
    let servers = Id::vec_from(2..5);
    System::new(ms(100))
        .interchangeable(servers.clone())
        .actors(vec![Node { servers, extends }; 5])
        .delay(ms(100))
        .invariant("one-writer", |state| {
            state.actors().filter(|node| node.writing).count() <= 1
        })
}
