//! Keeps the messages from one server to another in first-in, first-out (FIFO) order.
//!
//! The state stores messages by *link*, and two servers have a separate link for each thread on whose behalf they send. All links
//! from one server to another share a connection, whichever client they serve, so a replica applies changes in its primary's
//! order. A request's *turn* is its position on that connection, counted from 1. The turn 0 means that the message is not part of
//! this order.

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

    /// The turn of a new request on this link. It is 0 if the sender is not a server, or if the network may reorder the service's
    /// messages.
    pub(super) fn next_turn(&mut self, program: &Program, link: Link) -> u8 {
        if link.from.server.is_none() || program.network.reorders(link.service) {
            return 0;
        }
        let turns = self
            .on_connection(program, link)
            .map(|message| message.turn);
        turns.max().unwrap_or(0) + 1
    }

    /// Removes a delivered request from the order, and moves the other requests of its connection forward by one turn. `at` is
    /// the index of the link, and `number` is the index of the message on that link.
    pub(super) fn takes_turn(&mut self, program: &Program, at: usize, number: usize) {
        if std::mem::take(&mut self.messages[at][number].turn) > 0 {
            for message in self.on_connection(program, program.network.links[at]) {
                message.turn = message.turn.saturating_sub(1);
            }
        }
    }
}
