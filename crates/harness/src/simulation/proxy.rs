//! One connection of a worker, held at the proxy: nothing passes until the run says so.

use std::collections::VecDeque;
use std::io::{ErrorKind, Read, Write};
use std::net::{Ipv4Addr, Shutdown, TcpListener, TcpStream};

use super::codec::generic::HTTP;
use super::codec::http::{Api, Http};
use super::codec::opaque::Opaque;
use super::codec::text::list;
use super::codec::{Codec, Effect, Message, Reply};
use super::record::Moment;
use crate::error::{Error, Result};
use crate::ignored_requests::IgnoredRequests;
use crate::server_file::{Protocol, ServerFile};

/// What a worker has sent on one connection in one step: a message, or a pipeline of them.
pub(super) struct Request {
    /// Its position among all requests of the run.
    pub(super) order: usize,
    pub(super) sent: Moment,
    /// The worker's latest hold when it was sent, as an index into the record.
    pub(super) hold: Option<usize>,
    /// Its position among the worker's requests, from when it is first due. Requests that set up a connection have none.
    pub(super) number: Option<u32>,
    pub(super) bytes: Vec<u8>,
    /// Whether it gets a transient error instead of being executed.
    pub(super) is_rejected: bool,
    messages: Vec<Message>,
}

impl Request {
    pub(super) fn is_setup(&self) -> bool {
        self.messages.iter().all(|it| it.is_setup)
    }

    pub(super) fn concerns_others(&self) -> bool {
        self.messages.iter().any(|it| it.concerns_others)
    }

    pub(super) fn can_be_rejected(&self) -> bool {
        self.messages.iter().any(|it| it.can_be_rejected)
    }

    pub(super) fn reads_data(&self) -> bool {
        self.messages.iter().any(|it| it.reads_data)
    }

    /// The part that no token or time changes.
    pub(super) fn shape(&self) -> String {
        self.messages.iter().map(|it| it.name.as_str()).collect()
    }

    /// What it shares with its repetitions.
    pub(super) fn pattern(&self) -> String {
        self.messages.iter().map(|it| it.pattern.as_str()).collect()
    }

    pub(super) fn effect(&self) -> Effect {
        self.messages
            .iter()
            .map(|it| it.effect)
            .max()
            .unwrap_or_default()
    }

    /// Unlike [`Request::text`], it has every statement of a long pipeline.
    pub(super) fn whole_text(&self) -> String {
        let is_executed = self.effect() != Effect::Preparation;
        let shown = self
            .messages
            .iter()
            .filter(|it| !(is_executed && it.text.starts_with("prepare ")));
        Vec::from_iter(shown.map(|it| it.whole_text.as_deref().unwrap_or(&it.text))).join("; ")
    }

    pub(super) fn text(&self) -> String {
        list(self.messages.iter().map(|it| it.text.clone()), "; ")
    }
}

/// Opens a port of the proxy, which never blocks.
pub(super) fn listen() -> Result<TcpListener> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    listener.set_nonblocking(true)?;
    Ok(listener)
}

/// A socket that never blocks.
pub(super) struct Peer {
    pub(super) stream: TcpStream,
    pub(super) has_closed: bool,
}

impl Peer {
    pub(super) fn new(stream: TcpStream) -> Result<Peer> {
        stream.set_nodelay(true)?;
        stream.set_nonblocking(true)?;
        Ok(Peer {
            stream,
            has_closed: false,
        })
    }

    pub(super) fn receive(&mut self) -> Vec<u8> {
        let mut bytes = Vec::new();
        if !self.has_closed {
            let result = self.stream.read_to_end(&mut bytes);
            self.has_closed = !result.is_err_and(|it| it.kind() == ErrorKind::WouldBlock);
        }
        bytes
    }

    /// A peer that has gone is noticed by the next read.
    pub(super) fn send(&mut self, bytes: &[u8]) -> Result<()> {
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
    pub(super) codec: Box<dyn Codec>,
    client: Peer,
    /// Opened for the first request.
    server: Option<Peer>,
    pub(super) server_port: u16,
    incomplete: Vec<u8>,
    ignored: IgnoredRequests,
    /// Whether the worker has sent nothing else so far. Only a server file sets this.
    is_unused: bool,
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
        codec: Box<dyn Codec>,
        stream: TcpStream,
    ) -> Result<Connection> {
        Ok(Connection {
            id,
            worker,
            node,
            codec,
            client: Peer::new(stream)?,
            server: None,
            server_port: 0,
            incomplete: Vec::new(),
            ignored: IgnoredRequests::default(),
            is_unused: false,
            requests: VecDeque::new(),
            reply: Vec::new(),
            is_unanswered: false,
            is_broken: false,
        })
    }

    /// Applies a server file. A server with an unknown protocol may speak first, so an empty request connects to it.
    pub(super) fn with_file(
        mut self,
        file: Option<&'static ServerFile>,
        ignored: &IgnoredRequests,
        now: Moment,
    ) -> Connection {
        let Some(file) = file else { return self };
        (self.ignored, self.is_unused) = (ignored.clone(), true);
        if let Some(error) = &file.error_reply {
            self.codec = Box::new(Http::new(Api { error, ..HTTP }));
        }
        if file.protocol == Protocol::Opaque {
            self.requests.push_back(Request {
                order: self.id,
                sent: now,
                hold: None,
                number: None,
                bytes: Vec::new(),
                is_rejected: false,
                messages: Vec::new(),
            });
        }
        self
    }

    /// Queues what the worker has sent as one request.
    pub(super) fn receive_request(&mut self, order: usize, sent: Moment, hold: Option<usize>) {
        self.incomplete.extend(self.client.receive());
        let Some((mut messages, length)) = self.codec.requests(&self.incomplete) else {
            self.codec = Box::new(Opaque);
            return self.receive_request(order, sent, hold);
        };
        self.reply.extend(self.codec.interim_reply());
        if length > 0 {
            match self.ignored.matches(&self.incomplete[..length]) {
                true => messages.iter_mut().for_each(|it| it.is_setup = true),
                false => self.is_unused = false,
            }
            let bytes = self.incomplete.drain(..length).collect();
            self.requests.push_back(Request {
                order,
                sent,
                hold,
                number: None,
                is_rejected: false,
                bytes,
                messages,
            });
        }
    }

    /// Queues what the server has sent since the last call, and then what the proxy adds in its name.
    pub(super) fn receive_reply(&mut self, added: &[u8]) -> Option<Reply> {
        let mut bytes = self.codec.translate(self.server.as_mut()?.receive());
        bytes.extend(added);
        if bytes.is_empty() {
            return None;
        }
        self.reply.extend(&bytes);
        let is_heartbeat = self.is_unused || !self.is_unanswered && self.ignored.matches(&bytes);
        self.is_unanswered = false;
        Some(self.codec.replies(&bytes)).filter(|_| !is_heartbeat)
    }

    /// Returns whether the connection to the server is new.
    pub(super) fn connect(&mut self, port: u16) -> Result<bool> {
        if self.server.is_some() {
            return Ok(false);
        }
        self.server_port = port;
        self.server = Some(Peer::new(TcpStream::connect((Ipv4Addr::LOCALHOST, port))?)?);
        Ok(true)
    }

    pub(super) fn forward_request(&mut self, bytes: &[u8]) -> Result<()> {
        self.is_unanswered = true;
        self.server.as_mut().map_or(Ok(()), |it| it.send(bytes))
    }

    /// Breaks it, so that the worker gets nothing more from the server.
    pub(super) fn sever(&mut self) {
        (self.server, self.is_broken) = (None, true);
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
    use std::time::Duration;

    use super::*;
    use crate::simulation::codec::resp::Resp;

    #[test]
    fn a_dropped_connection_ends_while_a_copy_of_its_descriptor_is_open() {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let mut worker = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
        let (accepted, _) = listener.accept().unwrap();
        let _inherited = accepted.try_clone().unwrap();
        drop(Connection::new(0, 0, 0, Box::new(Resp), accepted).unwrap());
        worker
            .set_read_timeout(Some(Duration::from_secs(10)))
            .unwrap();
        assert_eq!(worker.read(&mut [0]).unwrap(), 0);
    }
}
