//! FIFO order of server-to-server messages.
//!
//! All links from one server to another share a connection, whichever client they serve, so a
//! replica applies changes in its primary's order.

use fencepost_language::program::{Link, Program, ServerId, ServiceId};

use super::run::Executor;
use super::state::{Message, State};

impl Executor {
    pub(super) fn server(self) -> Option<(ServiceId, ServerId)> {
        match self {
            Executor::Server {
                service, server, ..
            } => Some((service, server)),
            Executor::Thread(_) => None,
        }
    }
}

impl State {
    /// The messages on all links between the two servers of a link.
    fn on_connection<'a>(
        &'a mut self,
        program: &'a Program,
        link: Link,
    ) -> impl Iterator<Item = &'a mut Message> {
        let links = program.network.links.iter().zip(&mut self.messages);
        let same = links.filter(move |(other, _)| other.is_beside(&link));
        same.flat_map(|(_, messages)| messages)
    }

    /// The FIFO position for a new request; 0 if it is unordered.
    pub(super) fn next_turn(&mut self, program: &Program, link: Link) -> u8 {
        if link.from.server.is_none() || program.network.reorders(link.service) {
            return 0;
        }
        let turns = self
            .on_connection(program, link)
            .map(|message| message.turn);
        turns.max().unwrap_or(0) + 1
    }

    /// Removes a delivered request from the FIFO order.
    pub(super) fn takes_turn(&mut self, program: &Program, at: usize, number: usize) {
        if std::mem::take(&mut self.messages[at][number].turn) > 0 {
            for message in self.on_connection(program, program.network.links[at]) {
                message.turn = message.turn.saturating_sub(1);
            }
        }
    }
}
