//! Loopback sockets that never block, for the proxy and for replication.
//!
//! A large message does not fit into the kernel's buffers, so it passes in parts, and the other process must run between the parts. The
//! connection is then *streaming*. A process is *at rest* when it can do nothing more until it gets input or the virtual clock moves.

use std::collections::VecDeque;
use std::fs::File;
use std::io::{ErrorKind, Read, Write};
use std::net::{Ipv4Addr, Shutdown, TcpListener, TcpStream};
use std::os::fd::{AsRawFd, OwnedFd};
use std::os::unix::net::UnixStream;
use std::path::Path;
use std::time::Duration;

use super::socket_table::Entry;
use crate::error::{Error, Result};

/// Fewer bytes than this cannot fill a connection, and Redis reads them before it has answered the harness.
const LARGE: usize = 16 << 10;
/// A Unix socket is also full after a few hundred short writes.
const LARGE_FOR_UNIX: usize = 1 << 10;
/// The limit on the bytes that have been received and not yet taken.
const LARGEST: usize = 1 << 30;
/// The real time to sleep while TCP still has bytes in transit.
const NAP: Duration = Duration::from_micros(500);

/// Opens a port of the proxy, which never blocks.
pub(crate) fn listen() -> Result<TcpListener> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    listener.set_nonblocking(true)?;
    Ok(listener)
}

/// A socket that never blocks.
pub(crate) struct Peer {
    pub(crate) stream: TcpStream,
    pub(crate) has_closed: bool,
    /// The local port and the port of the other end, or `None` for a Unix socket.
    ports: Option<(u16, u16)>,
    received: Vec<u8>,
    unsent: VecDeque<u8>,
    /// Whether so much has passed at once that the other end may be in the middle of a message.
    is_streaming: bool,
    /// The kernel's state of this end and of the other end at the last [`Peer::transfer`], if that call has moved nothing.
    last_state: Option<[Entry; 2]>,
}

impl Peer {
    pub(crate) fn new(stream: TcpStream) -> Result<Peer> {
        stream.set_nodelay(true)?;
        // This fails only if the connection has already ended.
        let other_port = stream.peer_addr().map_or(0, |it| it.port());
        let ports = (stream.local_addr()?.port(), other_port);
        Peer::with_ports(stream, Some(ports))
    }

    /// Connects to the Unix socket `name` in a directory, whose path may be too long for an address.
    pub(crate) fn local(directory: &Path, name: &str) -> Result<Peer> {
        let directory = File::open(directory)?;
        let stream =
            UnixStream::connect(format!("/proc/self/fd/{}/{name}", directory.as_raw_fd()))?;
        // Reading, writing and closing are the same for both kinds of socket.
        Peer::with_ports(OwnedFd::from(stream).into(), None)
    }

    fn with_ports(stream: TcpStream, ports: Option<(u16, u16)>) -> Result<Peer> {
        stream.set_nonblocking(true)?;
        Ok(Peer {
            stream,
            has_closed: false,
            ports,
            received: Vec::new(),
            unsent: VecDeque::new(),
            is_streaming: false,
            last_state: None,
        })
    }

    /// The user whose process has the other end open.
    pub(crate) fn user(&self) -> Option<u32> {
        let (own, other) = self.ports?;
        Entry::of(other, own)?.user
    }

    pub(crate) fn receive(&mut self) -> Vec<u8> {
        self.write();
        self.read();
        std::mem::take(&mut self.received)
    }

    /// Sends bytes. The bytes that the socket does not accept now are sent later, by [`Peer::transfer`].
    pub(crate) fn send(&mut self, bytes: &[u8]) {
        self.unsent.extend(bytes);
        self.note_length(bytes.len());
        self.write();
    }

    pub(crate) fn has_sent_all(&self) -> bool {
        self.unsent.is_empty()
    }

    fn note_length(&mut self, length: usize) {
        let large = self.ports.map_or(LARGE_FOR_UNIX, |_| LARGE);
        self.is_streaming |= length >= large;
    }

    fn read(&mut self) -> usize {
        let start = self.received.len();
        if !self.has_closed {
            let result = self.stream.read_to_end(&mut self.received);
            self.has_closed = !result.is_err_and(|it| it.kind() == ErrorKind::WouldBlock);
        }
        let length = self.received.len() - start;
        self.note_length(length);
        length
    }

    fn write(&mut self) -> usize {
        let start = self.unsent.len();
        while !self.unsent.is_empty() {
            match self.stream.write(self.unsent.as_slices().0) {
                Ok(length) => drop(self.unsent.drain(..length)),
                Err(error) if error.kind() == ErrorKind::WouldBlock => break,
                // A peer that has gone is noticed by the next read.
                Err(_) => self.unsent.clear(),
            }
        }
        start - self.unsent.len()
    }

    /// Moves the next part of a large message, in each direction. Call it while the other end is at rest. Returns whether
    /// that end must come to rest again, before another call.
    pub(crate) fn transfer(&mut self) -> Result<bool> {
        let has_moved = self.write() + self.read() > 0;
        if self.received.len() > LARGEST {
            return Err(Error::new(format!(
                "more than {} GiB were sent on one connection without a pause; test with less data",
                LARGEST >> 30
            )));
        }
        let last_state = self.last_state.take();
        if has_moved || !self.is_streaming {
            return Ok(self.is_streaming);
        }
        // TCP can take real time to pass on what it holds, and a server without timers is never known to be at rest.
        let state = self.ports.filter(|_| !self.has_closed).map(|(own, other)| {
            [Entry::of(own, other), Entry::of(other, own)].map(Option::unwrap_or_default)
        });
        let [own, other] = state.unwrap_or_default();
        // More bytes will arrive here, or this end has sent bytes that have not yet reached the other end's empty queue.
        let is_on_its_way =
            own.unread + other.unacknowledged > 0 || own.unacknowledged > 0 && other.unread == 0;
        if is_on_its_way {
            std::thread::sleep(NAP);
        } else if state.is_none() || state == last_state {
            self.last_state = state.filter(|_| own.unacknowledged > 0);
            // The other end may not be reading now.
            self.is_streaming = own.unacknowledged > 0 || !self.has_sent_all();
            return Ok(false);
        }
        self.last_state = state;
        Ok(true)
    }
}

/// Shuts the socket down explicitly. A process that another thread is starting holds a copy of every descriptor until its `exec`. If
/// this descriptor were only closed, the peer would notice that too late, when the run has found the peer idle and moved on.
impl Drop for Peer {
    fn drop(&mut self) {
        // This fails only if the connection has already ended.
        let _ = self.stream.shutdown(Shutdown::Both);
    }
}
