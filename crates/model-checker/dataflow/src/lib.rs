//! The timely dataflow of a cluster, with one timely worker in each process.
//!
//! ```text
//! input ─▶ exchange, by the owning process ─▶ the search of that process
//! ```
//!
//! An *epoch* is a timestamp of the dataflow: one level of a search, or one broadcast. A process
//! closes its input when it has nothing more to send. The epoch ends when timely's progress
//! tracking shows that all have done so, and that no message is under way.
//!
//! The worker has a thread of its own, so messages flow while the search computes.
//!
//! Timely dataflow is the library that exchanges messages between the processes. A *level* of a breadth-first search is the set of
//! states at one depth.

mod socket;
#[cfg(test)]
mod tests;
mod worker;

use std::io;
use std::net::TcpStream;
use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, Sender};
use std::thread::{self, Thread};
use std::time::Duration;

use timely::communication::Hooks;
use timely::communication::allocator::ProcessBuilder;
use timely::communication::allocator::zero_copy::initialize::initialize_networking_from_sockets;

use socket::{Health, Socket};
use worker::Command;
pub use worker::{Event, Payload};

/// How long the last messages may take to be written.
const LINGER: Duration = Duration::from_secs(1);

/// This process's part of the dataflow.
#[derive(Debug)]
pub struct Dataflow {
    commands: Sender<Command>,
    events: Receiver<Event>,
    worker: Thread,
    health: Arc<Health>,
    streams: Vec<TcpStream>,
    /// Gets a message when timely has written all of its data to a peer.
    flushed: Receiver<()>,
}

impl Dataflow {
    /// Takes a connection to each process, and `None` for this one.
    ///
    /// # Errors
    /// If the system refuses a thread or a descriptor.
    pub fn start(process: usize, streams: Vec<Option<TcpStream>>) -> io::Result<Dataflow> {
        let (on_flush, flushed) = mpsc::channel();
        let health = Arc::new(Health::new(on_flush));
        let mut sockets = Vec::new();
        for (peer, stream) in streams.iter().enumerate() {
            let socket = stream
                .as_ref()
                .map(|stream| Socket::new(stream, peer, &health));
            sockets.push(socket.transpose()?);
        }
        let mut hooks = Hooks::default();
        // Otherwise the buffers of the largest level would stay allocated.
        hooks.refill.limit = Some(0);
        let local = ProcessBuilder::new_typed_vector(1, hooks.refill.clone(), None);
        let (mut builders, threads) =
            initialize_networking_from_sockets(local, sockets, process, 1, hooks)?;
        // The destructor of `threads` waits for every peer, and panics if a peer is lost.
        std::mem::forget(threads);
        let ((commands, inbox), (outbox, events)) = (mpsc::channel(), mpsc::channel());
        let (builder, own) = (builders.remove(0), Arc::clone(&health));
        let worker = thread::Builder::new().spawn(move || {
            worker::run(builder, &inbox, &outbox);
            own.note_worker_ended();
        })?;
        Ok(Dataflow {
            commands,
            events,
            worker: worker.thread().clone(),
            health,
            streams: streams.into_iter().flatten().collect(),
            flushed,
        })
    }

    /// Sends each payload to its process, in the current epoch.
    pub fn send(&self, messages: Vec<(usize, Payload)>) {
        if !messages.is_empty() {
            self.command(Command::Send(messages));
        }
    }

    /// This process sends nothing more in the current epoch.
    pub fn close_epoch(&self) {
        self.command(Command::CloseEpoch);
    }

    /// The next event, if one comes in time.
    pub fn receive(&self, timeout: Duration) -> Option<Event> {
        self.events.recv_timeout(timeout).ok()
    }

    /// The first peer whose connection has ended.
    pub fn disconnected(&self) -> Option<usize> {
        self.health.disconnected()
    }

    fn command(&self, command: Command) {
        let _ = self.commands.send(command); // The worker runs until it is told to stop.
        self.worker.unpark();
    }
}

impl Drop for Dataflow {
    fn drop(&mut self) {
        self.command(Command::Stop);
        for _ in &self.streams {
            if self.flushed.recv_timeout(LINGER).is_err() {
                break;
            }
        }
        for stream in &self.streams {
            let _ = stream.shutdown(std::net::Shutdown::Both); // It may be broken already.
        }
    }
}
