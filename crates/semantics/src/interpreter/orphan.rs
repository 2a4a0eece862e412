//! The effect of a crash on the in-flight messages of the sender or receiver.

use fencepost_language::program::{Sender, ServerId, ServiceId, ThreadId};

use super::run::Run;
use super::state::{DeliveryStage, Message};

impl Run<'_> {
    /// Closes a thread's connections, so that requests after a restart can overtake earlier ones.
    pub(super) fn hang_up(&mut self, thread: ThreadId) {
        self.give_up_all(thread);
        for (link, letters) in (self.program().network.links.iter()).zip(&mut self.state.letters) {
            let mut own = letters.iter_mut().filter(|letter| !letter.is_copy);
            if link.from == Sender::of(thread)
                && let Some(letter) = own.next_back()
            {
                letter.is_last |= letter.asks();
            }
        }
    }

    /// Discards the operations that are blocked at a crashed server.
    pub(super) fn leave_undone(&mut self, service: ServiceId, server: ServerId) {
        for (at, link) in self.program().network.links.iter().enumerate() {
            if (link.service, link.server) != (service, server) {
                continue;
            }
            let works = |letter: &Message| matches!(letter.way, DeliveryStage::Works(_));
            while let Some(number) = self.state.letters[at].iter().position(works) {
                match self.state.letters[at][number].is_awaited {
                    true => self.state.letters[at][number].way = DeliveryStage::Lost,
                    false => self.remove(at, number),
                }
            }
        }
    }
}
