//! One connection from a worker to a server. The harness sits between the two as a proxy, and forwards nothing until the run allows it.
//!
//! A *worker* is a process under test, and a *node* is a server. A *codec* splits the bytes of a protocol into messages. The *pattern* of
//! a request is its text without the values that differ between repetitions. A *hold* is a time in which a worker believes that it has
//! the lock. A *server file* describes a server without built-in support, and can list requests to ignore, such as heartbeats. Ignored
//! requests are still forwarded, but they are treated like the set-up of a connection, so they get no number and no fault.

use std::collections::VecDeque;
use std::net::TcpStream;

use super::blocking::Blocking;
use super::record::{Access, Moment};
use crate::error::Result;
use crate::fault_kind::Rejection;
use crate::findings::Pattern;
use crate::ignored_requests::IgnoredRequests;
use crate::server::codec::generic::HTTP;
use crate::server::codec::http::{Api, Http};
use crate::server::codec::opaque::Opaque;
use crate::server::codec::{Codec, Effect, Message, Reply};
use crate::server::node::Node;
use crate::server::service::SessionWait;
use crate::server::socket::Peer;
use crate::server_file::{Protocol, ServerFile};

/// What a worker has sent on one connection in one step: a message, or a pipeline of them.
#[derive(Default)]
pub(crate) struct Request {
    /// The position of this request among all requests of the run.
    pub(crate) order: usize,
    pub(crate) sent: Moment,
    /// The worker's latest hold when the request was sent, as an index into the record.
    pub(crate) hold: Option<usize>,
    /// The position among the worker's requests, assigned when the request is first due. Requests that set up a connection have no
    /// number.
    pub(crate) number: Option<u32>,
    pub(crate) bytes: Vec<u8>,
    /// The error that a fault gives this request instead of executing it.
    pub(crate) rejection: Option<Rejection>,
    /// Whether this is a *loose match*: an entry of the server file's ignored requests matches, but perhaps only in the request's
    /// data, or only in a part of its pipeline.
    pub(crate) is_loose_match: bool,
    messages: Vec<Message>,
}

impl Request {
    pub(crate) fn is_setup(&self) -> bool {
        self.messages.iter().all(|it| it.is_setup)
    }

    pub(crate) fn concerns_others(&self) -> bool {
        self.messages.iter().any(|it| it.concerns_others)
    }

    pub(crate) fn can_be_rejected(&self) -> bool {
        self.messages.iter().any(|it| it.can_be_rejected)
    }

    pub(crate) fn subscribes(&self) -> bool {
        self.messages.iter().any(|it| !it.channels.is_empty())
    }

    /// The name and the pattern of each message that does more than prepare other messages. A client can regroup its subscriptions
    /// and reorder its queues, so each channel and each queue counts as an operation of its own.
    pub(crate) fn operations(&self) -> impl Iterator<Item = String> {
        let messages = self.messages.iter();
        let executed = messages.filter(|it| !it.is_setup && it.effect != Effect::Preparation);
        executed.flat_map(|message| {
            let (name, parts) = match (&message.channels[..], &message.queues[..]) {
                ([], []) => return vec![message.name.clone(), message.pattern.clone()],
                ([], queues) => (&message.name[..], queues),
                (channels, _) => ("subscription", channels),
            };
            let parts = parts.iter().map(|it| format!("{name} {it}"));
            parts.chain([name.to_owned()]).collect()
        })
    }

    /// The commands or statements of the request, without the commands that only enclose the others, such as MULTI.
    pub(crate) fn accesses(&self) -> Vec<Access> {
        let has_targets = self.messages.iter().any(|it| !it.targets.is_empty());
        // If any message names keys or tables, only the messages that name some are kept. Otherwise that condition keeps all.
        let messages = self.messages.iter().filter(|it| {
            !it.is_setup && it.effect != Effect::Preparation && has_targets != it.targets.is_empty()
        });
        let access = |it: &Message| Access {
            targets: it.targets.clone(),
            pattern: it.pattern.clone(),
            text: it.whole_text.as_ref().unwrap_or(&it.text).clone(),
            can_write: it.effect >= Effect::Write,
        };
        messages.map(access).collect()
    }

    pub(crate) fn has_random_reply(&self) -> bool {
        self.messages.iter().any(|it| it.has_random_reply)
    }

    pub(crate) fn reads_data(&self) -> bool {
        self.messages.iter().any(|it| it.reads_data)
    }

    /// The names of the messages, which are the part of the request that no token or time changes.
    pub(crate) fn shape(&self) -> String {
        self.messages.iter().map(|it| it.name.as_str()).collect()
    }

    /// The text that the request shares with its repetitions.
    pub(crate) fn pattern(&self) -> String {
        self.messages.iter().map(|it| it.pattern.as_str()).collect()
    }

    /// The pattern of the request, together with its server and its reply.
    pub(crate) fn pattern_with(&self, node: usize, reply: &Reply) -> Pattern {
        let answer = reply.pattern.clone();
        let is_random = self.has_random_reply() && !reply.is_error;
        let answer = answer.unwrap_or_else(|| match &reply.text[..] {
            "nil" | "[]" | "{}" => reply.text.clone(),
            _ if is_random => "…".to_owned(),
            text => without_counters(text),
        });
        Pattern {
            node: Some(node),
            request: self.pattern(),
            answer: (!reply.text.is_empty()).then_some(answer),
        }
    }

    pub(crate) fn effect(&self) -> Effect {
        self.messages
            .iter()
            .map(|it| it.effect)
            .max()
            .unwrap_or_default()
    }

    /// The text of every command or whole statement. If the request executes something, its `prepare` messages are left out.
    pub(crate) fn text(&self) -> String {
        let is_executed = self.effect() != Effect::Preparation;
        let shown = self
            .messages
            .iter()
            .filter(|it| !(is_executed && it.text.starts_with("prepare ")));
        Vec::from_iter(shown.map(|it| it.whole_text.as_deref().unwrap_or(&it.text))).join("; ")
    }

    pub(crate) fn commands(&self) -> Vec<String> {
        Vec::from_iter(self.messages.iter().map(|message| message.text.clone()))
    }
}

/// Removes the digits from a reply that has several. A single digit distinguishes success from failure. Several digits are likely
/// to be a time or a count, which differs in each repetition.
fn without_counters(answer: &str) -> String {
    match answer.matches(char::is_numeric).count() {
        0 | 1 => answer.to_owned(),
        _ => answer.replace(char::is_numeric, ""),
    }
}

pub(crate) struct Connection {
    pub(crate) id: usize,
    pub(crate) worker: usize,
    /// The index of the server. Index 0 is the data store.
    pub(crate) node: usize,
    pub(crate) codec: Box<dyn Codec>,
    client: Peer,
    /// The proxy's connection to the server, which is opened for the first request.
    server: Option<Peer>,
    pub(crate) server_port: u16,
    incomplete: Vec<u8>,
    ignored: IgnoredRequests,
    /// Whether the worker has sent only ignored requests so far. This is set only for a server with a server file.
    is_unused: bool,
    pub(crate) requests: VecDeque<Request>,
    pub(crate) reply: Vec<u8>,
    /// Whether the server has said nothing since the last request, as during a blocking command.
    pub(crate) is_unanswered: bool,
    pub(crate) blocking: Blocking,
    /// Whether a fault has broken the connection. The worker has yet to notice that.
    pub(crate) is_broken: bool,
}

impl Connection {
    pub(crate) fn new(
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
            blocking: Blocking::default(),
            is_broken: false,
        })
    }

    /// Applies a server file. A server with an unknown protocol may speak first, so an empty request connects to it.
    pub(crate) fn apply_file(
        &mut self,
        file: &'static ServerFile,
        ignored: IgnoredRequests,
        now: Moment,
    ) {
        (self.ignored, self.is_unused) = (ignored, true);
        if let Some(error) = &file.error_reply {
            self.codec = Box::new(Http::new(Api { error, ..HTTP }));
        }
        if file.protocol == Protocol::Opaque {
            self.requests.push_back(Request {
                order: self.id,
                sent: now,
                ..Request::default()
            });
        }
    }

    /// Queues what the worker has sent as one request.
    pub(crate) fn receive_request(&mut self, order: usize, sent: Moment, hold: Option<usize>) {
        self.incomplete.extend(self.client.receive());
        let Some((mut messages, length)) = self.codec.requests(&self.incomplete) else {
            self.codec = Box::new(Opaque);
            return self.receive_request(order, sent, hold);
        };
        self.reply.extend(self.codec.interim_reply());
        if length > 0 {
            let bytes: Vec<_> = self.incomplete.drain(..length).collect();
            let is_match = self.ignored.matches(&bytes);
            let is_loose_match = is_match
                && messages.iter().any(|it| !it.is_setup)
                && (messages.len() > 1 || !self.ignored.matches_from_start(&bytes));
            if is_match && !(is_loose_match && self.ignored.excludes_loose_matches) {
                messages.iter_mut().for_each(|it| it.is_setup = true);
            } else {
                self.is_unused = false;
            }
            self.requests.push_back(Request {
                order,
                sent,
                hold,
                number: None,
                rejection: None,
                is_loose_match,
                bytes,
                messages,
            });
        }
    }

    /// Queues what the server has sent since the last call, followed by the bytes that the proxy has `added` in the server's name.
    /// Returns `None` if there is nothing, or if the bytes are only a heartbeat or a reply on a connection that is still unused.
    pub(crate) fn receive_reply(&mut self, added: &[u8]) -> Option<Reply> {
        let mut bytes = self.codec.translate(self.server.as_mut()?.receive());
        bytes.extend(added);
        if bytes.is_empty() {
            return None;
        }
        self.reply.extend(&bytes);
        let is_heartbeat = self.is_unused || !self.is_unanswered && self.ignored.matches(&bytes);
        self.is_unanswered = false;
        let reply = self.codec.replies(&bytes);
        self.blocking.answer(reply.answers);
        (!is_heartbeat).then_some(reply)
    }

    /// Connects to the server if necessary, and returns whether the connection is new.
    pub(crate) fn connect(&mut self, node: &Node) -> Result<bool> {
        if self.server.is_some() {
            return Ok(false);
        }
        self.server_port = node.port;
        self.server = Some(node.connect_as(|| self.client.user())?);
        Ok(true)
    }

    pub(crate) fn forward_request(&mut self, request: &Request, bytes: &[u8]) {
        // In RESP 3, only pushed messages confirm a subscription.
        let commands = request
            .messages
            .iter()
            .filter(|it| !it.name.ends_with("SUBSCRIBE"));
        self.blocking.send(commands.map(|it| it.timeout));
        self.is_unanswered = true;
        if let Some(server) = &mut self.server {
            server.send(bytes);
        }
    }

    /// Sends [`Codec::allow_commit_delay`], if the server owes the client nothing, and discards the reply.
    pub(crate) fn allow_commit_delay(&mut self, node: &mut Node) -> Result<()> {
        if let (Some(server), Some(request), &[session]) = (
            &mut self.server,
            self.codec.allow_commit_delay(),
            self.codec.sessions(),
        ) && !self.is_unanswered
            && node.sessions(SessionWait::Request)?.contains(&session)
        {
            server.send(&request);
            node.settle()?;
            server.receive();
        }
        Ok(())
    }

    /// See [`Peer::transfer`].
    pub(crate) fn transfer_with_worker(&mut self) -> Result<bool> {
        self.client.transfer()
    }

    pub(crate) fn transfer_with_server(&mut self) -> Result<bool> {
        self.server.as_mut().map_or(Ok(false), Peer::transfer)
    }

    /// Breaks the connection, so that the worker gets nothing more from the server.
    pub(crate) fn sever(&mut self) {
        (self.server, self.is_broken) = (None, true);
    }

    pub(crate) fn forward_reply(&mut self) {
        self.client.send(&std::mem::take(&mut self.reply));
    }

    /// Whether one side has closed, and all that it sent has been delivered.
    pub(crate) fn is_finished(&self) -> bool {
        let server = self.server.as_ref();
        self.is_broken
            || self.client.has_closed
                && self.requests.is_empty()
                && server.is_none_or(Peer::has_sent_all)
            || server.is_some_and(|it| it.has_closed)
                && self.reply.is_empty()
                && self.client.has_sent_all()
    }
}

#[cfg(test)]
mod tests {
    use std::io::Read;
    use std::net::{Ipv4Addr, TcpListener};
    use std::time::Duration;

    use super::*;
    use crate::server::codec::resp::Resp;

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
