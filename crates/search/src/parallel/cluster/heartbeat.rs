//! Heartbeat failure detector for cluster peers.
//!
//! A process that exits closes its connections, but a hung process or dead machine does not, so a
//! peer that stays silent too long counts as lost. The same connections carry interrupts and the
//! exit code.

use std::io::{Read, Write};
use std::net::{Shutdown, TcpStream};
use std::sync::atomic::{AtomicBool, AtomicU8, Ordering};
use std::sync::{Arc, OnceLock};
use std::thread::JoinHandle;
use std::time::Duration;

use web_time::Instant;

use super::Cluster;
use super::handshake::{error_text, is_retryable};

const INTERVAL: Duration = Duration::from_millis(200);

const TIMEOUT: Duration = Duration::from_secs(15);

/// How long to wait for the peer to close after sending the exit code.
const LINGER: Duration = Duration::from_secs(2);

/// One-byte messages. The last message is a digit: the exit code.
const ALIVE: u8 = b'.';
const INTERRUPTED: u8 = b'^';
const DONE: u8 = b'd';

#[derive(Debug)]
pub(super) struct Peers {
    /// Set when a peer is lost and the search must abort.
    is_aborted: AtomicBool,
    /// Set by a local or remote interrupt.
    pub(super) interrupt: Arc<AtomicBool>,
    /// The message for the first lost peer.
    loss: OnceLock<String>,
    /// Per process: 0, [`DONE`] or its exit digit.
    received: Vec<AtomicU8>,
    is_done: AtomicBool,
    exit_digit: OnceLock<u8>,
}

impl Peers {
    pub(super) fn new(processes: usize, interrupt: Arc<AtomicBool>) -> Arc<Peers> {
        Arc::new(Peers {
            is_aborted: AtomicBool::new(false),
            interrupt,
            loss: OnceLock::new(),
            received: (0..processes).map(|_| AtomicU8::new(0)).collect(),
            is_done: AtomicBool::new(false),
            exit_digit: OnceLock::new(),
        })
    }

    pub(super) fn lose(&self, message: String) {
        let _ = self.loss.set(message); // Keep the first.
        self.leave();
    }

    /// Stops the heartbeats, so that peers notice an early exit.
    pub(super) fn leave(&self) {
        self.is_aborted.store(true, Ordering::SeqCst);
    }

    pub(super) fn is_lost(&self) -> bool {
        self.is_aborted.load(Ordering::SeqCst)
    }

    pub(super) fn loss(&self) -> Option<&String> {
        self.loss.get()
    }

    /// Whether a process has finished all its searches.
    pub(super) fn is_done(&self, process: usize) -> bool {
        self.received[process].load(Ordering::SeqCst) != 0
    }

    pub(super) fn exit_code(&self, process: usize) -> Option<u8> {
        let received = self.received[process].load(Ordering::SeqCst);
        received.is_ascii_digit().then(|| received - b'0')
    }

    pub(super) fn finish(&self) {
        self.is_done.store(true, Ordering::SeqCst);
    }

    /// `exit_code` must be a single digit.
    pub(super) fn send_exit_code(&self, exit_code: u8) {
        let _ = self.exit_digit.set(b'0' + exit_code); // Keep the first.
    }

    fn words(&self) -> Vec<u8> {
        let is_done = self.is_done.load(Ordering::SeqCst);
        let is_interrupted = self.interrupt.load(Ordering::Relaxed);
        let words = [
            (ALIVE, true),
            (INTERRUPTED, is_interrupted),
            (DONE, is_done),
        ];
        let received = words.iter().filter(|(_, is_so)| *is_so);
        received.map(|(word, _)| *word).collect()
    }

    fn receive(&self, process: usize, words: &[u8]) {
        for word in words {
            match *word {
                INTERRUPTED => self.interrupt.store(true, Ordering::Relaxed),
                DONE | b'0'..=b'9' => self.received[process].store(*word, Ordering::SeqCst),
                _ => {}
            }
        }
    }
}

/// Starts one heartbeat thread per peer. They run until an exit code is sent or a peer is lost.
pub(super) fn listen(
    cluster: &Cluster,
    streams: Vec<Option<TcpStream>>,
    peers: &Arc<Peers>,
) -> Vec<JoinHandle<()>> {
    let streams = streams.into_iter().enumerate();
    let streams = streams.filter_map(|(peer, stream)| stream.map(|stream| (peer, stream)));
    streams
        .map(|(peer, stream)| {
            let (peers, name) = (Arc::clone(peers), cluster.name(peer));
            std::thread::spawn(move || {
                if let Err(how) = listen_to(peer, &stream, &peers) {
                    peers.lose(format!("{name} was lost: {how}"));
                }
            })
        })
        .collect()
}

fn listen_to(peer: usize, mut stream: &TcpStream, peers: &Peers) -> Result<(), String> {
    let broken = |error: std::io::Error| error_text(&error);
    stream.set_read_timeout(Some(INTERVAL)).map_err(broken)?;
    stream.set_write_timeout(Some(TIMEOUT)).map_err(broken)?;
    let mut heard = Instant::now();
    let mut bytes = [0; 64];
    while !peers.is_lost() {
        if let Some(word) = peers.exit_digit.get() {
            send_exit_code(stream, *word);
            return Ok(());
        }
        // Leave errors to the read: the peer's exit code may still be buffered.
        let _ = stream.write_all(&peers.words());
        match stream.read(&mut bytes) {
            Ok(0) => return Err("it closed the connection".to_string()),
            Ok(read) => {
                peers.receive(peer, &bytes[..read]);
                if peers.exit_code(peer).is_some() {
                    return Ok(());
                }
                heard = Instant::now();
                std::thread::sleep(INTERVAL / 4);
            }
            Err(error) if is_retryable(error.kind()) => {
                if heard.elapsed() > TIMEOUT {
                    let seconds = TIMEOUT.as_secs();
                    return Err(format!("no heartbeat for {seconds} seconds"));
                }
            }
            Err(error) => return Err(broken(error)),
        }
    }
    // Stay silent after a loss, so that the other peers give up too.
    Ok(())
}

/// Sends the exit digit and waits for the peer to close. Closing with inbound data in flight could
/// reset the connection and lose the digit.
fn send_exit_code(mut stream: &TcpStream, word: u8) {
    let _ = stream
        .write_all(&[word])
        .and_then(|()| stream.shutdown(Shutdown::Write));
    let begin = Instant::now();
    let mut bytes = [0; 64];
    while begin.elapsed() < LINGER {
        match stream.read(&mut bytes) {
            Ok(0) => return,
            Err(error) if !is_retryable(error.kind()) => return,
            _ => {}
        }
    }
}
