//! A TCP connection to another process of a cluster, for the timely dataflow library. Timely panics if a connection fails, so this
//! wrapper hides the failure from timely and records it in `Health` instead.
//!
//! Timely reads and writes the sockets on threads of its own. The *worker* is the thread of this process that runs the dataflow,
//! and a *peer* is another process, identified by its index.

use std::io::{self, ErrorKind, Read, Write};
use std::net::{Shutdown, TcpStream};
use std::sync::mpsc::Sender;
use std::sync::{Arc, OnceLock};

use timely::communication::allocator::zero_copy::stream::Stream;

/// What the sockets of a process share.
#[derive(Debug)]
pub(crate) struct Health {
    /// The first peer whose connection has failed or was closed.
    disconnected: OnceLock<usize>,
    /// This is set when the worker thread has ended.
    worker_ended: OnceLock<()>,
    /// This channel gets a message whenever timely has finished writing to a socket.
    on_flush: Sender<()>,
}

impl Health {
    pub(crate) fn new(on_flush: Sender<()>) -> Health {
        Health {
            disconnected: OnceLock::new(),
            worker_ended: OnceLock::new(),
            on_flush,
        }
    }

    pub(crate) fn disconnected(&self) -> Option<usize> {
        self.disconnected.get().copied()
    }

    pub(crate) fn note_worker_ended(&self) {
        self.worker_ended.get_or_init(|| ());
    }
}

pub(crate) struct Socket {
    stream: TcpStream,
    peer: usize,
    health: Arc<Health>,
}

impl Socket {
    pub(crate) fn new(stream: &TcpStream, peer: usize, health: &Arc<Health>) -> io::Result<Socket> {
        Ok(Socket {
            stream: stream.try_clone()?,
            peer,
            health: Arc::clone(health),
        })
    }

    fn note_disconnected(&self) {
        self.health.disconnected.get_or_init(|| self.peer);
    }
}

impl Read for Socket {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        // Retry an interrupted read. The end of the stream and any other error mean that the peer is gone.
        loop {
            match self.stream.read(buffer) {
                Ok(count @ 1..) => return Ok(count),
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                _ => break,
            }
        }
        self.note_disconnected();
        // Unwinding ends timely's thread without a message, but poisons the worker's queue. So wait until the worker has ended.
        self.health.worker_ended.wait();
        std::panic::resume_unwind(Box::new(()))
    }
}

impl Write for Socket {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.stream.write_all(bytes).is_err() {
            self.note_disconnected();
            // Only a part of the message may have been sent, so no further bytes may follow it. Timely is told that the write has
            // succeeded.
            let _ = self.stream.shutdown(Shutdown::Write);
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Stream for Socket {
    fn try_clone(&self) -> io::Result<Socket> {
        Socket::new(&self.stream, self.peer, &self.health)
    }

    fn set_nonblocking(&self, nonblocking: bool) -> io::Result<()> {
        self.stream.set_nonblocking(nonblocking)
    }

    /// Timely calls this after its last write. The call is only reported to `on_flush`, and the connection stays open until the
    /// `Dataflow` is dropped.
    fn shutdown(&self, _: Shutdown) -> io::Result<()> {
        let _ = self.health.on_flush.send(()); // The wait for this may have timed out.
        Ok(())
    }
}
