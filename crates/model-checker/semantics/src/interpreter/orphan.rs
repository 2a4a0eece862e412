//! What happens to messages in flight when their sender or their receiver crashes.
//!
//! A *link* is the connection from one sender to one server, and `state.messages` has a list of messages for each link. A request
//! is *blocked* if it has reached its server, and its operation waits there. A message is *awaited* if its sender waits for the
//! response.

use fencepost_language::program::{Sender, ServerId, ServiceId, ThreadId};

use super::run::Run;
use super::state::{DeliveryStage, Message};

impl Run<'_> {
    /// Closes a thread's connections, so that its requests after a restart can overtake its earlier requests.
    pub(super) fn close_connections(&mut self, thread: ThreadId) {
        self.abandon_calls(thread);
        for (link, messages) in (self.program().network.links.iter()).zip(&mut self.state.messages)
        {
            // Mark the newest message of the link as the last of its connection, if it is a request in flight. Duplicates are
            // skipped, because they are not ordered anyway.
            let mut own = messages.iter_mut().filter(|message| !message.is_copy);
            if link.from == Sender::of(thread)
                && let Some(message) = own.next_back()
            {
                message.is_last |= message.asks();
            }
        }
    }

    /// Discards the operations that are blocked at a crashed server. If the sender waits for the response, the message stays and
    /// counts as lost.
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
