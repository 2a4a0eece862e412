//! Works out which deliveries of an execution are duplicates or out of order, so that the timeline can say so.
//!
//! This is needed only if the network is a *set* of messages, like stateright's default network. Such a network can deliver each
//! message in any order and any number of times, and does not record which delivery is the first. A *move* is one thing that
//! happens to one actor, and a *link* has the messages from one actor to another.

use crate::semantics::settings::Settings;
use crate::semantics::step::{Input, Move};
use crate::semantics::value::Value;

/// The messages that have been sent and not yet received, oldest first.
#[derive(Default)]
pub(super) struct Unreceived(Vec<Sent>);

struct Sent {
    src: usize,
    dst: usize,
    msg: Value,
}

impl Unreceived {
    /// Rewrites a delivery into the form that it has on other networks, and records the messages that the move sends. The first
    /// delivery of a message gets its position on its link, and any further delivery becomes a `ReceiveCopy`. `sends` has the
    /// recipient and the content of each message.
    pub(super) fn follow(
        &mut self,
        settings: &Settings,
        made: &mut Move,
        sends: &[(usize, Value)],
    ) {
        let Unreceived(all) = self;
        if let Input::Receive(received) = &mut made.input {
            let is_on_link = |sent: &Sent| (sent.src, sent.dst) == (received.src, made.actor);
            let is_equal = |sent: &Sent| is_on_link(sent) && sent.msg == received.msg;
            if let Some(index) = all.iter().position(is_equal) {
                received.position = all[..index].iter().filter(|sent| is_on_link(sent)).count();
                all.remove(index);
            } else {
                received.position = 0;
                made.input = Input::ReceiveCopy(received.clone());
                made.fault = settings.unlimited_duplicates();
            }
        }
        let src = made.actor;
        all.extend(
            sends
                .iter()
                .cloned()
                .map(|(dst, msg)| Sent { src, dst, msg }),
        );
    }
}
