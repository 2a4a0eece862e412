//! The exchange of messages among all processes, during one search.

use std::io;
use std::net::TcpStream;
use std::sync::Arc;

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::handshake::error_text;
use super::heartbeat::Peers;
use super::link::Link;
use super::session::ClusterSession;
use crate::{Cause, Failure};

/// The bulk of a message, such as packed states.
pub(in crate::parallel) type Lists = Vec<Vec<u64>>;

pub(in crate::parallel) struct Channel {
    /// One for each other process, in order.
    links: Vec<Link>,
    position: usize,
    peers: Arc<Peers>,
}

impl Channel {
    pub(super) fn open(
        session: &ClusterSession,
        streams: Vec<Option<TcpStream>>,
    ) -> Result<Channel, Failure> {
        let open =
            |(peer, stream): (_, Option<_>)| Some(Link::open(stream?, session.cluster.name(peer)));
        let links: io::Result<_> = streams.into_iter().enumerate().filter_map(open).collect();
        Ok(Channel {
            links: links.map_err(|error| Failure::new(Cause::Start, error_text(&error)))?,
            position: session.cluster.process,
            peers: Arc::clone(&session.peers),
        })
    }

    pub(super) fn close(self) {
        for link in self.links {
            link.close(&self.peers);
        }
    }

    /// This process's position, and the number of processes.
    pub(in crate::parallel) fn process(&self) -> (usize, usize) {
        (self.position, self.links.len() + 1)
    }

    /// Sends the header and its own lists to each process, this one included, and waits for the message of each.
    pub(in crate::parallel) fn exchange<H: Serialize + DeserializeOwned>(
        &mut self,
        header: &H,
        lists: Vec<Lists>,
    ) -> Result<Vec<(H, Lists)>, Failure> {
        let header = serde_json::to_string(header).map_err(|_| invalid())?;
        let received = self.exchange_text(&header, lists)?.into_iter();
        let parse =
            |(header, lists): (String, _)| Some((serde_json::from_str(&header).ok()?, lists));
        received.map(|it| parse(it).ok_or_else(invalid)).collect()
    }

    /// As [`Channel::exchange`], without lists.
    pub(super) fn broadcast<H: Serialize + DeserializeOwned>(
        &mut self,
        header: &H,
    ) -> Result<Vec<H>, Failure> {
        let received = self.exchange(header, vec![Lists::new(); self.links.len() + 1])?;
        Ok(received.into_iter().map(|it| it.0).collect())
    }

    fn exchange_text(
        &self,
        header: &str,
        mut lists: Vec<Lists>,
    ) -> Result<Vec<(String, Lists)>, Failure> {
        let own = lists.remove(self.position);
        for (link, lists) in self.links.iter().zip(lists) {
            link.send(encode(header, &lists).ok_or_else(invalid)?);
        }
        let mut received = Vec::new();
        for link in &self.links {
            received.push(decode(&link.receive(&self.peers)?).ok_or_else(invalid)?);
        }
        received.insert(self.position, (header.to_owned(), own));
        Ok(received)
    }
}

fn invalid() -> Failure {
    Failure::new(Cause::Lost, "a message between the processes was invalid")
}

/// One line of JSON with the lengths of the lists and the header, then the words of the lists.
fn encode(header: &str, lists: &Lists) -> Option<Vec<u8>> {
    let lengths: Vec<_> = lists.iter().map(Vec::len).collect();
    let mut bytes = serde_json::to_vec(&(&lengths, header)).ok()?;
    bytes.reserve(1 + size_of::<u64>() * lengths.iter().sum::<usize>());
    bytes.push(b'\n');
    for word in lists.iter().flatten() {
        bytes.extend_from_slice(&word.to_le_bytes());
    }
    Some(bytes)
}

fn decode(message: &[u8]) -> Option<(String, Lists)> {
    let (line, rest) = message.split_at(message.iter().position(|it| *it == b'\n')? + 1);
    let (lengths, header): (Vec<usize>, _) = serde_json::from_slice(line).ok()?;
    let mut words = rest.as_chunks().0;
    let list = |len: usize| {
        let list = words.split_off(..len)?;
        Some(list.iter().copied().map(u64::from_le_bytes).collect())
    };
    let lists = lengths.into_iter().map(list).collect::<Option<_>>()?;
    Some((header, lists))
}
