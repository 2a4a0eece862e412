//! Non-blocking TCP listener for cluster peers.
//!
//! Anyone can connect to the port. A connection without a valid, timely handshake is refused and
//! never delays the others. The port is closed once all peers have connected.

use std::io::{ErrorKind, Read, Write};
use std::net::{TcpListener, TcpStream};

use web_time::Instant;

use super::Cluster;
use super::handshake::{HANDSHAKE_TIMEOUT, Handshake, MAX_LINE_BYTES, error_text, is_retryable};
use crate::{Cause, Failure};

#[derive(Debug)]
pub(super) struct Listener {
    listener: TcpListener,
    /// Connections whose handshake is incomplete.
    pending: Vec<PendingConnection>,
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
        })
    }

    /// The connections whose handshake has arrived since the last call.
    pub(super) fn incoming(&mut self) -> Vec<Incoming> {
        let mut arrived = Vec::new();
        while let Ok((stream, _)) = self.listener.accept() {
            let is_set = stream.set_nonblocking(true);
            self.pending
                .extend(is_set.ok().map(|()| PendingConnection::new(stream)));
        }
        for connection in std::mem::take(&mut self.pending) {
            match connection.listen() {
                ReadResult::Incomplete(connection) => self.pending.push(connection),
                ReadResult::Handshake(incoming) => arrived.push(incoming),
                ReadResult::Invalid(stream) => refuse(stream),
            }
        }
        arrived
    }
}

/// Sends a refusal. It reads first, because closing with unread data would reset the connection and lose the refusal.
fn refuse(mut stream: TcpStream) {
    let _ = stream
        .set_nonblocking(true)
        .and_then(|()| stream.read(&mut [0; 4096]));
    let _ = stream.write_all(b"refused: this port is for the processes of a fencepost cluster\n");
}

enum ReadResult {
    Incomplete(PendingConnection),
    Handshake(Incoming),
    Invalid(TcpStream),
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
                _ => return ReadResult::Invalid(self.stream),
            }
        }
        let line = Handshake::parse(&String::from_utf8_lossy(&self.received));
        match (line, self.stream.set_nonblocking(false)) {
            (Some(line), Ok(())) => ReadResult::Handshake(Incoming {
                line,
                stream: self.stream,
            }),
            _ => ReadResult::Invalid(self.stream),
        }
    }
}
