//! The data connection to one peer: messages of bytes, each after its length.
//!
//! One thread reads and one writes, so a peer that hangs cannot keep the search from noticing that it is lost.

use std::io::{self, Read, Write};
use std::net::{Shutdown, TcpStream};
use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use super::heartbeat::Peers;
use crate::{Cause, Failure};

/// The longest wait between checks for lost peers.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

pub(super) struct Link {
    peer_name: String,
    outbox: Sender<Vec<u8>>,
    inbox: Receiver<Vec<u8>>,
    writer: JoinHandle<io::Result<()>>,
}

impl Link {
    pub(super) fn open(stream: TcpStream, peer_name: String) -> io::Result<Link> {
        let ((outbox, unsent), (received, inbox)) = (mpsc::channel(), mpsc::channel());
        let input = Arc::new(stream);
        let output = Arc::clone(&input);
        thread::Builder::new().spawn(move || read_messages(&input, &received))?;
        let writer = thread::Builder::new().spawn(move || write_messages(&output, &unsent))?;
        Ok(Link {
            peer_name,
            outbox,
            inbox,
            writer,
        })
    }

    pub(super) fn send(&self, message: Vec<u8>) {
        let _ = self.outbox.send(message); // `receive` reports a broken connection.
    }

    /// Waits for the next message, unless any peer is lost.
    pub(super) fn receive(&self, peers: &Peers) -> Result<Vec<u8>, Failure> {
        loop {
            match self.inbox.recv_timeout(POLL_INTERVAL) {
                Ok(message) => return Ok(message),
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => {
                    peers.lose(format!("{} was lost during the search", self.peer_name));
                }
            }
            if let Some(message) = peers.loss() {
                return Err(Failure::new(Cause::Lost, message));
            }
        }
    }

    /// Waits until all messages are sent, unless any peer is lost.
    pub(super) fn close(self, peers: &Peers) {
        drop(self.outbox);
        while !self.writer.is_finished() && !peers.is_lost() {
            thread::sleep(Duration::from_millis(1));
        }
    }
}

fn read_messages(mut stream: &TcpStream, received: &Sender<Vec<u8>>) -> io::Result<()> {
    loop {
        let (mut length, mut message) = ([0; 8], Vec::new());
        stream.read_exact(&mut length)?;
        let mut body = stream.take(u64::from_le_bytes(length));
        body.read_to_end(&mut message)?;
        let is_cut_short = body.limit() > 0;
        if is_cut_short || received.send(message).is_err() {
            return Ok(());
        }
    }
}

fn write_messages(mut stream: &TcpStream, unsent: &Receiver<Vec<u8>>) -> io::Result<()> {
    for message in unsent {
        stream.write_all(&(message.len() as u64).to_le_bytes())?;
        stream.write_all(&message)?;
    }
    stream.shutdown(Shutdown::Write)
}
