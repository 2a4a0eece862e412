//! Three Raft peers with an election timeout of 10 to 11 s. The leader, at first actor 0, serves
//! reads for `lease` ms after an answer. That takes up to 100 ms, so it is safe below 9900.
//! The peers start together, since they begin in the middle of a term.

use std::borrow::Cow;

use fencepost_actors::{Limit::Unlimited, System};
use stateright::actor::{Actor, Id, Out};

use super::time::{after, ms};

#[derive(Clone, Debug)]
pub(crate) struct Node {
    lease: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Msg {
    Beat(u64),
    Ack(u64),
    Ask(u64),
    Vote(u64),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Timer {
    Beat,
    Look,
    Contact,
    Election,
    Loyalty,
}

#[derive(Clone, Debug, Default, PartialEq, Hash)]
pub(crate) struct State {
    term: u64,
    leads: bool,
    asks: bool,
    has_contact: bool,
    loyal: bool,
}

fn peers(id: Id) -> Vec<Id> {
    (0..3).map(Id::from).filter(|other| *other != id).collect()
}

fn contact(lease: u64, state: &mut State, o: &mut Out<Node>) {
    state.has_contact = true;
    o.set_timer(Timer::Contact, after(lease));
}

fn lead(lease: u64, state: &mut State, o: &mut Out<Node>) {
    (state.leads, state.asks) = (true, false);
    contact(lease, state, o);
    o.cancel_timer(Timer::Election);
    o.set_timer(Timer::Beat, after(1000));
    o.set_timer(Timer::Look, after(5000));
}

fn follow(state: &mut State, term: u64, o: &mut Out<Node>) {
    *state = State {
        term,
        loyal: true,
        ..State::default()
    };
    for timer in [Timer::Beat, Timer::Look, Timer::Contact] {
        o.cancel_timer(timer);
    }
    o.set_timer(Timer::Loyalty, after(10_000));
    o.set_timer(Timer::Election, ms(10_000)..ms(11_000));
}

impl Actor for Node {
    type Msg = Msg;
    type State = State;
    type Timer = Timer;
    type Random = ();
    type Storage = ();

    fn on_start(&self, id: Id, _: &Option<()>, o: &mut Out<Self>) -> State {
        let mut state = State {
            term: 1,
            ..State::default()
        };
        if id == 0.into() {
            lead(self.lease, &mut state, o);
        } else {
            follow(&mut state, 1, o);
        }
        state
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State>, timer: &Timer, o: &mut Out<Self>) {
        let state = state.to_mut();
        match timer {
            Timer::Beat => {
                o.broadcast(&peers(id), &Msg::Beat(state.term));
                o.set_timer(Timer::Beat, after(1000));
            }
            Timer::Look if state.has_contact => o.set_timer(Timer::Look, after(5000)),
            Timer::Look => follow(state, state.term, o),
            Timer::Contact => state.has_contact = false,
            Timer::Loyalty => state.loyal = false,
            Timer::Election => {
                (state.term, state.asks) = (state.term + 1, true);
                o.broadcast(&peers(id), &Msg::Ask(state.term));
                o.set_timer(Timer::Election, ms(10_000)..ms(11_000));
            }
        }
    }

    fn on_msg(&self, _: Id, state: &mut Cow<State>, src: Id, msg: Msg, o: &mut Out<Self>) {
        let state = state.to_mut();
        match msg {
            Msg::Beat(term) if term >= state.term => {
                follow(state, term, o);
                o.send(src, Msg::Ack(term));
            }
            Msg::Ack(term) if state.leads && term == state.term => contact(self.lease, state, o),
            Msg::Ask(term) if term > state.term && !state.loyal && !state.leads => {
                follow(state, term, o);
                o.send(src, Msg::Vote(term));
            }
            Msg::Vote(term) if state.asks && term == state.term => lead(self.lease, state, o),
            _ => {}
        }
    }
}

pub(crate) fn system(lease: u64) -> System<Node> {
    System::new(ms(1))
        .actors(vec![Node { lease }; 3])
        .start_together()
        .delay(ms(100))
        .losses(Unlimited)
        .deadlines(|timer| matches!(timer, Timer::Contact | Timer::Loyalty))
        .boundary("terms up to 2", |state| {
            state.actors().all(|node| node.term <= 2)
        })
        .invariant("one-serves", |state| {
            state
                .actors()
                .filter(|node| node.leads && node.has_contact)
                .count()
                <= 1
        })
        .sometimes("takeover", |state| {
            state.actors().any(|node| node.leads && node.term == 2)
        })
}
