//! A leader that renews its lease for ever, and steps down if a renewal takes too long.
//!
//! ```sh
//! cargo run -p fencepost-actors --example leader -- check
//! ```

use std::{borrow::Cow, process::ExitCode, time::Duration};

use fencepost_actors::{Event, Limit::Unlimited, Observation::Sent, System};
use stateright::actor::{Actor, Id, Out};

const SECOND: Duration = Duration::from_secs(1);
const LEASE: Duration = Duration::from_secs(6);
const TERM: Duration = Duration::from_secs(4);
const PERIOD: Duration = Duration::from_secs(3);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Msg {
    Campaign,
    Elected,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Timer {
    Campaign,
    Forget,
}

#[derive(Debug)]
enum Node {
    Registry,
    Candidate,
}

impl Actor for Node {
    type Msg = Msg;
    /// The leader, as far as this node knows.
    type State = Option<Id>;
    type Timer = Timer;
    type Random = ();
    type Storage = ();

    fn on_start(&self, _: Id, _: &Option<()>, o: &mut Out<Self>) -> Option<Id> {
        if let Node::Candidate = self {
            o.set_timer(Timer::Campaign, Duration::ZERO..PERIOD);
        }
        None
    }

    fn on_msg(&self, id: Id, leader: &mut Cow<Option<Id>>, src: Id, msg: Msg, o: &mut Out<Self>) {
        match msg {
            Msg::Campaign if leader.is_some_and(|it| it != src) => {}
            Msg::Campaign => {
                *leader.to_mut() = Some(src);
                o.set_timer(Timer::Forget, LEASE..LEASE);
                o.send(src, Msg::Elected);
            }
            Msg::Elected => {
                *leader.to_mut() = Some(id);
                o.set_timer(Timer::Forget, TERM..TERM);
            }
        }
    }

    fn on_timeout(&self, _: Id, leader: &mut Cow<Option<Id>>, timer: &Timer, o: &mut Out<Self>) {
        match timer {
            Timer::Forget => *leader.to_mut() = None,
            Timer::Campaign => {
                o.send(Id::from(0), Msg::Campaign);
                o.set_timer(Timer::Campaign, PERIOD..PERIOD);
            }
        }
    }

    fn name(&self) -> String {
        format!("{self:?}")
    }
}

#[rustfmt::skip]
fn system() -> System<Node> {
    System::new(SECOND)
        .actors([Node::Registry, Node::Candidate, Node::Candidate])
        .delay(SECOND)
        .losses(Unlimited)
        .late_starts([1, 2])
        .events(|seen| match seen {
            Sent { src, dst, msg: Msg::Elected, .. } => Some(Event::grant(src, dst, LEASE)),
            _ => None,
        })
        .invariant("one-leader", |state| {
            !matches!((state.actor(1), state.actor(2)), (Some(Some(_)), Some(Some(_))))
        })
}

fn main() -> ExitCode {
    system().main()
}

/// A term ends up to `delay + pause + TERM` after its renewal, and the next can start after `LEASE`.
#[test]
fn a_term_must_end_before_its_lease() {
    system().check().unwrap().assert_passed();
    for late in [system().delay(2 * SECOND), system().pauses([1], 1, SECOND)] {
        let report = late
            .skip(["grant-overlap", "double-grant"])
            .check()
            .unwrap();
        report.assert_violated("one-leader");
    }
}
