//! One connection of a worker, held at the proxy: nothing passes until the run says so.

use std::collections::VecDeque;
use std::io::{ErrorKind, Read, Write};
use std::net::{Ipv4Addr, Shutdown, TcpStream};

use super::ledger::DATA_KEY;
use super::resp::{self, Command};
use crate::error::{Error, Result};

const LONGEST_EXCERPT: usize = 60;
const SHORTEST_EXCERPT: usize = 4;

/// What a worker has sent on one connection in one step: a command, a pipeline, or bytes of an unknown protocol.
pub(super) struct Request {
    /// Its position among all requests of the run.
    pub(super) order: usize,
    /// Its position among the worker's requests, from when it is first due. Requests that set up a connection have none.
    pub(super) number: Option<u32>,
    bytes: Vec<u8>,
    commands: Vec<Command>,
}

impl Request {
    pub(super) fn is_setup(&self) -> bool {
        !self.commands.is_empty() && self.commands.iter().all(Command::is_setup)
    }

    pub(super) fn selected_databases(&self) -> impl Iterator<Item = u8> {
        self.commands.iter().filter_map(Command::selected_database)
    }

    pub(super) fn reads_data(&self) -> bool {
        self.commands.iter().any(|it| it.reads(DATA_KEY))
    }

    /// The part that no token or time changes.
    pub(super) fn shape(&self) -> String {
        match self.commands.is_empty() {
            true => self.bytes.len().to_string(),
            false => self.commands.iter().map(Command::name).collect(),
        }
    }

    /// What it shares with its repetitions.
    pub(super) fn pattern(&self) -> String {
        match self.commands.is_empty() {
            true => self.text(),
            false => self.commands.iter().map(Command::subject).collect(),
        }
    }

    pub(super) fn text(&self) -> String {
        match self.commands.is_empty() {
            true => opaque_text(&self.bytes),
            false => resp::list(self.commands.iter().map(Command::text), "; "),
        }
    }
}

pub(super) fn reply_text(bytes: &[u8], is_resp: bool) -> Option<String> {
    (!bytes.is_empty()).then(|| {
        if is_resp {
            resp::replies_text(bytes)
        } else {
            opaque_text(bytes)
        }
    })
}

/// The size of a message, and its longest run of text, which is often a path or a statement.
fn opaque_text(bytes: &[u8]) -> String {
    let runs = bytes.split(|it| !it.is_ascii_graphic() && *it != b' ');
    let longest = runs.rev().max_by_key(|it| it.len()).unwrap_or_default();
    let excerpt = String::from_utf8_lossy(&longest[..longest.len().min(LONGEST_EXCERPT)]);
    match longest.len() {
        ..SHORTEST_EXCERPT => format!("{} bytes", bytes.len()),
        SHORTEST_EXCERPT..=LONGEST_EXCERPT => format!("{} bytes \"{excerpt}\"", bytes.len()),
        _ => format!("{} bytes \"{excerpt}…\"", bytes.len()),
    }
}

/// A socket that never blocks.
struct Peer {
    stream: TcpStream,
    has_closed: bool,
}

impl Peer {
    fn new(stream: TcpStream) -> Result<Peer> {
        stream.set_nodelay(true)?;
        stream.set_nonblocking(true)?;
        Ok(Peer {
            stream,
            has_closed: false,
        })
    }

    fn receive(&mut self) -> Vec<u8> {
        let mut bytes = Vec::new();
        if !self.has_closed {
            let result = self.stream.read_to_end(&mut bytes);
            self.has_closed = !result.is_err_and(|it| it.kind() == ErrorKind::WouldBlock);
        }
        bytes
    }

    /// A peer that has gone is noticed by the next read.
    fn send(&mut self, bytes: &[u8]) -> Result<()> {
        match self.stream.write_all(bytes) {
            Err(error) if error.kind() == ErrorKind::WouldBlock => Err(Error::new(format!(
                "a message of {} bytes is too large for the proxy",
                bytes.len()
            ))),
            _ => Ok(()),
        }
    }
}

/// A process that another thread is starting holds a copy of every descriptor until its `exec`. Closing ours would then
/// tell the peer only later, when the run has found it idle and moved on.
impl Drop for Peer {
    fn drop(&mut self) {
        // This fails only if the connection has already ended.
        let _ = self.stream.shutdown(Shutdown::Both);
    }
}

pub(super) struct Connection {
    pub(super) id: usize,
    pub(super) worker: usize,
    /// 0 is the data store.
    pub(super) node: usize,
    client: Peer,
    /// Opened for the first request.
    server: Option<Peer>,
    incomplete: Vec<u8>,
    pub(super) requests: VecDeque<Request>,
    pub(super) reply: Vec<u8>,
    /// Whether the server has said nothing since the last request, as during a blocking command.
    pub(super) is_unanswered: bool,
    /// Whether a fault has broken it, which the worker has yet to see.
    pub(super) is_broken: bool,
}

impl Connection {
    pub(super) fn new(
        id: usize,
        worker: usize,
        node: usize,
        stream: TcpStream,
    ) -> Result<Connection> {
        Ok(Connection {
            id,
            worker,
            node,
            client: Peer::new(stream)?,
            server: None,
            incomplete: Vec::new(),
            requests: VecDeque::new(),
            reply: Vec::new(),
            is_unanswered: false,
            is_broken: false,
        })
    }

    /// Queues what the worker has sent as one request. Returns false if it should be RESP and is not.
    pub(super) fn receive_request(&mut self, is_resp: bool, order: usize) -> bool {
        self.incomplete.extend(self.client.receive());
        let parsed = match is_resp {
            true => resp::commands(&self.incomplete),
            false => Some((Vec::new(), self.incomplete.len())),
        };
        let Some((commands, length)) = parsed else {
            return false;
        };
        if length > 0 {
            let bytes = self.incomplete.drain(..length).collect();
            self.requests.push_back(Request {
                order,
                number: None,
                bytes,
                commands,
            });
        }
        true
    }

    /// Returns the bytes that are new.
    pub(super) fn receive_reply(&mut self) -> &[u8] {
        let start = self.reply.len();
        self.reply
            .extend(self.server.as_mut().map(Peer::receive).unwrap_or_default());
        self.is_unanswered &= self.reply.len() == start;
        &self.reply[start..]
    }

    /// Returns whether the connection to the server is new.
    pub(super) fn connect(&mut self, port: u16) -> Result<bool> {
        if self.server.is_some() {
            return Ok(false);
        }
        self.server = Some(Peer::new(TcpStream::connect((Ipv4Addr::LOCALHOST, port))?)?);
        Ok(true)
    }

    pub(super) fn forward_request(&mut self, request: &Request) -> Result<()> {
        self.is_unanswered = true;
        self.server
            .as_mut()
            .map_or(Ok(()), |it| it.send(&request.bytes))
    }

    pub(super) fn forward_reply(&mut self) -> Result<()> {
        self.client.send(&std::mem::take(&mut self.reply))
    }

    /// Whether one side has closed, and all that it sent has been delivered.
    pub(super) fn is_finished(&self) -> bool {
        self.is_broken
            || self.client.has_closed && self.requests.is_empty()
            || self.server.as_ref().is_some_and(|it| it.has_closed) && self.reply.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;
    use std::time::Duration;

    use super::*;

    #[test]
    fn a_dropped_connection_ends_while_a_copy_of_its_descriptor_is_open() {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let mut worker = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
        let (accepted, _) = listener.accept().unwrap();
        let _inherited = accepted.try_clone().unwrap();
        drop(Connection::new(0, 0, 0, accepted).unwrap());
        worker
            .set_read_timeout(Some(Duration::from_secs(10)))
            .unwrap();
        assert_eq!(worker.read(&mut [0]).unwrap(), 0);
    }
}
