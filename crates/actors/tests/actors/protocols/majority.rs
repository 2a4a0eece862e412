//! Redlock with a lease of 10 s, a margin of 200 ms, and one attempt for each of two clients.
//! Actor 2 is the store. A client writes in the step in which it gets the lock.

use std::borrow::Cow;

use fencepost_actors::Observation::{Received, Sent};
use fencepost_actors::{Event, System};
use stateright::actor::{Actor, Id, Out, majority, model_timeout};

use super::time::{after, ms};

#[derive(Clone)]
pub(crate) struct Node {
    servers: Vec<Id>,
    checks_elapsed_time: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Msg {
    Set(u64),
    Reply(u64, bool),
    Delete(u64),
    Write,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Timer {
    Retry,
    Validity,
    Work,
    Ttl,
}

#[derive(Clone, Debug, Default, PartialEq, Hash)]
pub(crate) struct State {
    key: Option<(Id, u64)>,
    attempt: u64,
    asking: bool,
    yes: usize,
    no: usize,
}

impl Node {
    fn unlock(&self, state: &mut State, o: &mut Out<Node>) {
        o.broadcast(&self.servers, &Msg::Delete(state.attempt));
        o.cancel_timer(Timer::Validity);
        o.cancel_timer(Timer::Work);
        *state = State {
            attempt: state.attempt + 1,
            ..State::default()
        };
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
            Timer::Ttl => state.key = None,
            Timer::Retry => {
                state.asking = true;
                o.broadcast(&self.servers, &Msg::Set(state.attempt));
                if self.checks_elapsed_time {
                    o.set_timer(Timer::Validity, after(9800));
                }
            }
            Timer::Validity | Timer::Work => self.unlock(state, o),
        }
    }

    fn on_msg(&self, _: Id, state: &mut Cow<State>, src: Id, msg: Msg, o: &mut Out<Self>) {
        let state = state.to_mut();
        match msg {
            Msg::Set(attempt) => {
                o.send(src, Msg::Reply(attempt, state.key.is_none()));
                if state.key.is_none() {
                    state.key = Some((src, attempt));
                    o.set_timer(Timer::Ttl, after(10_000));
                }
            }
            Msg::Delete(attempt) if state.key == Some((src, attempt)) => {
                state.key = None;
                o.cancel_timer(Timer::Ttl);
            }
            Msg::Reply(attempt, ok) if state.asking && attempt == state.attempt => {
                if ok {
                    state.yes += 1;
                } else {
                    state.no += 1;
                }
                if state.yes == majority(self.servers.len()) {
                    (state.asking, state.yes, state.no) = (false, 0, 0);
                    o.cancel_timer(Timer::Validity);
                    o.send(2.into(), Msg::Write);
                    o.set_timer(Timer::Work, after(1000));
                } else if state.no > self.servers.len() - majority(self.servers.len()) {
                    self.unlock(state, o);
                }
            }
            _ => {}
        }
    }
}

pub(crate) fn system(count: usize, checks_elapsed_time: bool) -> System<Node> {
    let servers = Id::vec_from(3..3 + count);
    System::new(ms(100))
        .interchangeable(servers.clone())
        .actors(vec![
            Node {
                servers,
                checks_elapsed_time
            };
            3 + count
        ])
        .quorum(majority(count))
        .delay(ms(100))
        .deadlines(|timer| *timer == Timer::Validity)
        .events(|seen| match seen {
            Sent {
                src,
                dst,
                msg: Msg::Reply(_, true),
                ..
            } => Some(Event::grant(src, dst, ms(10_000))),
            Received {
                src,
                dst,
                msg: Msg::Delete(_),
                ..
            } => Some(Event::release(dst, src)),
            Received {
                src,
                dst,
                msg: Msg::Write,
                ..
            } => Some(Event::blind_write(dst, src)),
            _ => None,
        })
}
