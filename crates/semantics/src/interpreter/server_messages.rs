//! What servers send to one another where messages travel.
//!
//! Between two servers there is one connection, on behalf of whomever something is sent: a copy of the first
//! change arrives before that of the second, and a replica becomes what its primary was.

use fencepost_language::program::{Link, Program, ServerId, ServiceId};

use super::run::Who;
use super::state::{Message, State};

impl Who {
    /// The server that executes something, with its service.
    pub(super) fn server(self) -> Option<(ServiceId, ServerId)> {
        match self {
            Who::Server {
                service, server, ..
            } => Some((service, server)),
            Who::Thread(_) => None,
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
        let links = program.network.links.iter().zip(&mut self.letters);
        let same = links.filter(move |(other, _)| other.is_beside(&link));
        same.flat_map(|(_, letters)| letters)
    }

    /// The place of a request that is sent now among those that are under way between the same servers.
    pub(super) fn next_turn(&mut self, program: &Program, link: Link) -> u8 {
        if link.from.server.is_none() || program.network.reorders(link.service) {
            return 0;
        }
        let turns = self.on_connection(program, link).map(|letter| letter.turn);
        turns.max().unwrap_or(0) + 1
    }

    /// A request arrives, if this is one and has waited for its turn: those behind it move up.
    pub(super) fn takes_turn(&mut self, program: &Program, at: usize, number: usize) {
        if std::mem::take(&mut self.letters[at][number].turn) > 0 {
            for letter in self.on_connection(program, program.network.links[at]) {
                letter.turn = letter.turn.saturating_sub(1);
            }
        }
    }
}
