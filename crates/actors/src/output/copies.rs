//! Tells which deliveries are copies or out of order, if the network is a set and so keeps no record of that.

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
    /// Gives a delivery the form that it has on other networks, and notes what the move sends.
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
