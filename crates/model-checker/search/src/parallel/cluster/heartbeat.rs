//! Heartbeat failure detector for cluster peers.
//!
//! A process that exits closes its connections, but a hung process or dead machine does not, so a
//! peer that stays silent too long counts as lost. The same connections carry interrupts and the
//! exit code.

use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::net::{Shutdown, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::thread::JoinHandle;
use std::time::Duration;

use web_time::Instant;

use super::Cluster;
use super::handshake::{error_text, is_retryable};
use crate::{Cause, Failure, threads};

const INTERVAL: Duration = Duration::from_millis(200);

const TIMEOUT: Duration = Duration::from_secs(10);

/// How long to wait for the peer to close after sending the exit code.
const LINGER: Duration = Duration::from_secs(2);

/// One-byte messages. The last message is a digit: the exit code.
const ALIVE: u8 = b'.';
const INTERRUPTED: u8 = b'^';

#[derive(Debug)]
pub(super) struct Peers {
    pub(super) cluster: Cluster,
    /// Ends the heartbeats.
    has_left: AtomicBool,
    /// Set by a local or remote interrupt, and by a failure, which must end a local search too.
    pub(super) interrupt: Arc<AtomicBool>,
    /// The first reason why the processes cannot go on together.
    failure: OnceLock<Failure>,
    /// When each peer was last heard.
    heard: Mutex<BTreeMap<usize, Instant>>,
    /// The exit code of process 0, once this process knows it.
    exit_code: OnceLock<u8>,
}

impl Peers {
    pub(super) fn new(cluster: &Cluster, interrupt: Arc<AtomicBool>) -> Arc<Peers> {
        Arc::new(Peers {
            cluster: cluster.clone(),
            has_left: AtomicBool::new(false),
            interrupt,
            failure: OnceLock::new(),
            heard: Mutex::default(),
            exit_code: OnceLock::new(),
        })
    }

    /// Records that a peer is lost. If some peer has been silent for more than half the timeout, the silent peer is blamed instead,
    /// because the peer that left has only given up on it sooner.
    pub(super) fn lose(&self, peer: usize, how: &str) {
        let heard = threads::lock(&self.heard).clone().into_iter();
        let longest = heard.map(|(peer, time)| (time.elapsed(), peer)).max();
        let (peer, how) = match longest.filter(|(silence, _)| *silence > TIMEOUT / 2) {
            Some((silence, peer)) => (
                peer,
                format!("no heartbeat for {:.0} seconds", silence.as_secs_f64()),
            ),
            None => (peer, how.to_owned()),
        };
        let message = format!("{} was lost: {how}", self.cluster.name(peer));
        self.fail(Failure::new(Cause::Lost, message));
    }

    /// Ends the session with this failure, unless the session is already over. Returns the failure.
    pub(super) fn fail(&self, failure: Failure) -> Failure {
        if self.exit_code().is_none() && !self.has_left.load(Ordering::SeqCst) {
            self.failure.get_or_init(|| failure.clone());
            self.leave();
            self.interrupt.store(true, Ordering::Relaxed);
        }
        failure
    }

    pub(super) fn check(&self) -> Result<(), Failure> {
        self.failure.get().cloned().map_or(Ok(()), Err)
    }

    /// Stops the heartbeats, so that peers notice an early exit.
    pub(super) fn leave(&self) {
        self.has_left.store(true, Ordering::SeqCst);
    }

    pub(super) fn exit_code(&self) -> Option<u8> {
        self.exit_code.get().copied()
    }

    /// Sets the exit code that the heartbeat threads send to the peers. It must be a single digit.
    pub(super) fn send_exit_code(&self, exit_code: u8) {
        self.exit_code.get_or_init(|| exit_code);
    }

    fn receive(&self, peer: usize, words: &[u8]) {
        threads::lock(&self.heard).insert(peer, Instant::now());
        for word in words {
            match *word {
                INTERRUPTED => self.interrupt.store(true, Ordering::Relaxed),
                b'0'..=b'9' => self.send_exit_code(word - b'0'),
                _ => {}
            }
        }
    }
}

/// Starts one heartbeat thread per peer. They run until an exit code is sent or a peer is lost.
pub(super) fn listen(streams: Vec<Option<TcpStream>>, peers: &Arc<Peers>) -> Vec<JoinHandle<()>> {
    let streams = streams.into_iter().enumerate();
    let streams = streams.filter_map(|(peer, stream)| stream.map(|stream| (peer, stream)));
    streams
        .map(|(peer, stream)| {
            let peers = Arc::clone(peers);
            std::thread::spawn(move || {
                if let Err(how) = listen_to(peer, &stream, &peers) {
                    peers.lose(peer, &how);
                }
                // The others must notice the lost peer before they notice that this one leaves.
                if peers.check().is_err() {
                    std::thread::sleep(2 * INTERVAL);
                }
            })
        })
        .collect()
}

fn listen_to(peer: usize, mut stream: &TcpStream, peers: &Peers) -> Result<(), String> {
    let broken = |error: std::io::Error| error_text(&error);
    stream.set_read_timeout(Some(INTERVAL)).map_err(broken)?;
    stream.set_write_timeout(Some(TIMEOUT)).map_err(broken)?;
    peers.receive(peer, &[]);
    let mut bytes = [0; 64];
    while !peers.has_left.load(Ordering::SeqCst) {
        if let Some(code) = peers.exit_code() {
            send_exit_code(stream, b'0' + code);
            return Ok(());
        }
        let is_interrupted = peers.interrupt.load(Ordering::Relaxed) && peers.check().is_ok();
        // Leave errors to the read: the peer's exit code may still be buffered.
        let _ = stream.write_all(&[if is_interrupted { INTERRUPTED } else { ALIVE }]);
        match stream.read(&mut bytes) {
            Ok(0) => return Err("it closed the connection".to_string()),
            Ok(read) => {
                peers.receive(peer, &bytes[..read]);
                std::thread::sleep(INTERVAL / 4);
            }
            Err(error) if is_retryable(error.kind()) => {
                if threads::lock(&peers.heard)[&peer].elapsed() > TIMEOUT {
                    return Err("no heartbeat".to_owned());
                }
            }
            Err(error) => return Err(broken(error)),
        }
    }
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
