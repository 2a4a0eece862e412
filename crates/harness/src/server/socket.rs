//! Loopback sockets that never block, for the proxy and for replication.

use std::io::{ErrorKind, Read, Write};
use std::net::{Ipv4Addr, Shutdown, TcpListener, TcpStream};

use crate::error::{Error, Result};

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
}

impl Peer {
    pub(crate) fn new(stream: TcpStream) -> Result<Peer> {
        stream.set_nodelay(true)?;
        stream.set_nonblocking(true)?;
        Ok(Peer {
            stream,
            has_closed: false,
        })
    }

    pub(crate) fn receive(&mut self) -> Vec<u8> {
        let mut bytes = Vec::new();
        if !self.has_closed {
            let result = self.stream.read_to_end(&mut bytes);
            self.has_closed = !result.is_err_and(|it| it.kind() == ErrorKind::WouldBlock);
        }
        bytes
    }

    /// A peer that has gone is noticed by the next read.
    pub(crate) fn send(&mut self, bytes: &[u8]) -> Result<()> {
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
