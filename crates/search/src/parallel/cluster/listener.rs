//! Non-blocking TCP listener for cluster peers.
//!
//! Anyone can connect to the port. A connection without a valid, timely handshake is dropped and
//! never delays the others.

use std::io::{ErrorKind, Read};
use std::net::{TcpListener, TcpStream};

use web_time::Instant;

use super::Cluster;
use super::handshake::{
    HANDSHAKE_TIMEOUT, Handshake, MAX_LINE_BYTES, Purpose, error_text, is_retryable,
};
use crate::{Cause, Failure};

#[derive(Debug)]
pub(super) struct Listener {
    listener: TcpListener,
    /// Connections whose handshake is incomplete.
    pending: Vec<PendingConnection>,
    /// Connections with a handshake that have not been claimed yet.
    arrived: Vec<Incoming>,
}

#[derive(Debug)]
pub(super) struct Incoming {
    pub(super) line: Handshake,
    pub(super) stream: TcpStream,
}

#[derive(Debug)]
struct PendingConnection {
    stream: TcpStream,
    received: Vec<u8>,
    since: Instant,
}

impl Listener {
    pub(super) fn open(cluster: &Cluster) -> Result<Listener, Failure> {
        let own = &cluster.hosts[cluster.process];
        let listener = TcpListener::bind(own.as_str()).and_then(|listener| {
            listener.set_nonblocking(true)?;
            Ok(listener)
        });
        let listener = listener.map_err(|error| {
            let name = cluster.name(cluster.process);
            let error_text = error_text(&error);
            Failure::new(
                Cause::Hosts,
                format!("{name} cannot listen there: {error_text}"),
            )
        })?;
        Ok(Listener {
            listener,
            pending: Vec::new(),
            arrived: Vec::new(),
        })
    }

    /// Returns a matching connection, if any. Other search connections are kept for later; unwanted
    /// heartbeat connections are dropped.
    pub(super) fn incoming(&mut self, is_wanted: impl Fn(&Handshake) -> bool) -> Option<Incoming> {
        while let Ok((stream, _)) = self.listener.accept() {
            let is_set = stream.set_nonblocking(true);
            self.pending
                .extend(is_set.ok().map(|()| PendingConnection::new(stream)));
        }
        for connection in std::mem::take(&mut self.pending) {
            match connection.listen() {
                ReadResult::Incomplete(connection) => self.pending.push(connection),
                ReadResult::Handshake(incoming) => self.arrived.push(incoming),
                ReadResult::Invalid => {}
            }
        }
        let wanted = self.arrived.iter().position(|one| is_wanted(&one.line));
        if wanted.is_none() {
            self.arrived
                .retain(|one| one.line.purpose != Purpose::Heartbeat);
        }
        wanted.map(|place| self.arrived.remove(place))
    }
}

enum ReadResult {
    Incomplete(PendingConnection),
    Handshake(Incoming),
    Invalid,
}

impl PendingConnection {
    fn new(stream: TcpStream) -> PendingConnection {
        PendingConnection {
            stream,
            received: Vec::new(),
            since: Instant::now(),
        }
    }

    /// Reads byte by byte, so as not to consume what follows the handshake.
    fn listen(mut self) -> ReadResult {
        let mut byte = [0];
        while self.received.last() != Some(&b'\n') && self.received.len() < MAX_LINE_BYTES {
            match self.stream.read(&mut byte) {
                Ok(read) if read > 0 => self.received.extend(byte),
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(error)
                    if is_retryable(error.kind()) && self.since.elapsed() < HANDSHAKE_TIMEOUT =>
                {
                    return ReadResult::Incomplete(self);
                }
                _ => return ReadResult::Invalid,
            }
        }
        let line = Handshake::parse(&String::from_utf8_lossy(&self.received));
        match (line, self.stream.set_nonblocking(false)) {
            (Some(line), Ok(())) => ReadResult::Handshake(Incoming {
                line,
                stream: self.stream,
            }),
            _ => ReadResult::Invalid,
        }
    }
}
