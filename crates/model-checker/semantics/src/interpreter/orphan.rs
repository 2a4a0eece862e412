//! The effect of a crash on the in-flight messages of the sender or receiver.

use fencepost_language::program::{Sender, ServerId, ServiceId, ThreadId};

use super::run::Run;
use super::state::{DeliveryStage, Message};

impl Run<'_> {
    /// Closes a thread's connections, so that requests after a restart can overtake earlier ones.
    pub(super) fn close_connections(&mut self, thread: ThreadId) {
        self.abandon_calls(thread);
        for (link, messages) in (self.program().network.links.iter()).zip(&mut self.state.messages)
        {
            let mut own = messages.iter_mut().filter(|message| !message.is_copy);
            if link.from == Sender::of(thread)
                && let Some(message) = own.next_back()
            {
                message.is_last |= message.asks();
            }
        }
    }

    /// Discards the operations that are blocked at a crashed server.
    pub(super) fn abort_blocked(&mut self, service: ServiceId, server: ServerId) {
        for (at, link) in self.program().network.links.iter().enumerate() {
            if (link.service, link.server) != (service, server) {
                continue;
            }
            let works = |message: &Message| matches!(message.way, DeliveryStage::Works(_));
            while let Some(number) = self.state.messages[at].iter().position(works) {
                if self.state.messages[at][number].is_awaited {
                    self.state.messages[at][number].way = DeliveryStage::Lost;
                } else {
                    self.remove(at, number);
                }
            }
        }
    }
}
