//! A connected cluster: opens the data connections of each search and shares the final exit code.
//! All processes must run the same sequence of searches.

use std::cmp::Ordering::{Equal, Greater, Less};
use std::net::TcpStream;
use std::sync::{Arc, Mutex};
use std::thread::JoinHandle;
use std::time::Duration;

use super::Cluster;
use super::connect::meet;
use super::handshake::{Handshake, Purpose, Subject, dial, receive, send};
use super::heartbeat::{self, Peers};
use super::listener::{Incoming, Listener};
use crate::{Cause, Failure, Limits};

/// A connected cluster. If it is dropped before [`finish`](Self::finish), the peers consider this
/// process lost.
#[derive(Debug)]
pub struct ClusterSession {
    pub(super) cluster: Cluster,
    pub(super) threads: usize,
    pub(super) peers: Arc<Peers>,
    listener: Mutex<Listener>,
    heartbeats: Vec<JoinHandle<()>>,
}

const POLL_INTERVAL: Duration = Duration::from_millis(5);

impl Cluster {
    /// Connects to all peers, which must use the same thread count. After a second of waiting,
    /// calls `notice` once. The interrupt flag of `limits` becomes cluster-wide for the session.
    ///
    /// # Errors
    ///
    /// If a peer does not connect in time or its handshake differs.
    pub fn meet(
        &self,
        threads: usize,
        limits: &Limits,
        notice: &dyn Fn(&str),
    ) -> Result<ClusterSession, Failure> {
        let mesh = meet(self, threads, limits, notice)?;
        let interrupt = limits.interrupt.clone().unwrap_or_default();
        let peers = Peers::new(self.hosts.len(), interrupt);
        Ok(ClusterSession {
            heartbeats: heartbeat::listen(self, mesh.heartbeats, &peers),
            cluster: self.clone(),
            threads,
            peers,
            listener: Mutex::new(mesh.listener),
        })
    }
}

impl ClusterSession {
    /// Whether this is process 0, which reports the results.
    #[must_use]
    pub fn reports(&self) -> bool {
        self.cluster.process == 0
    }

    /// "process 1 of 3".
    #[must_use]
    pub fn name(&self) -> String {
        format!(
            "process {} of {}",
            self.cluster.process,
            self.cluster.hosts.len()
        )
    }

    /// Ends the session. The reporting process passes a one-digit exit code; the others wait for
    /// it.
    ///
    /// # Errors
    ///
    /// If a peer is lost first.
    pub fn finish(mut self, exit_code: Option<u8>) -> Result<u8, Failure> {
        self.peers.finish();
        let code = loop {
            if let Some(code) = exit_code.or_else(|| self.peers.exit_code(0)) {
                break code;
            }
            self.check_nobody_is_lost()?;
            std::thread::sleep(POLL_INTERVAL);
        };
        self.peers.send_exit_code(code);
        for heartbeat in self.heartbeats.drain(..) {
            let _ = heartbeat.join(); // The result is final, so errors no longer matter.
        }
        Ok(code)
    }

    /// Opens the data connections of one search. A busy peer is awaited as long as it is alive.
    pub(super) fn connect(&self, subject: &Subject) -> Result<Vec<Option<TcpStream>>, Failure> {
        let own = Handshake::own(
            &self.cluster,
            self.threads,
            Purpose::Search(subject.clone()),
        );
        let me = self.cluster.process;
        let processes = 0..self.cluster.hosts.len();
        let stream = |process: usize| match process.cmp(&me) {
            Less => self.call(process, &own).map(Some),
            Equal => Ok(None),
            Greater => self.accept(process, &own).map(Some),
        };
        processes.map(stream).collect()
    }

    fn call(&self, process: usize, own: &Handshake) -> Result<TcpStream, Failure> {
        loop {
            let host = self.cluster.hosts[process].as_str();
            let exchanged = dial(host).and_then(|stream| {
                send(&stream, own)?;
                let text = receive(&stream, || self.check_is_coming(process).is_ok())?;
                Ok((stream, text))
            });
            let understood = exchanged
                .ok()
                .and_then(|(stream, text)| Some((stream, Handshake::parse(&text)?)));
            if let Some((stream, line)) = understood {
                own.agrees_with(&line, &self.cluster)?;
                return Ok(stream);
            }
            self.check_is_coming(process)?;
            std::thread::sleep(POLL_INTERVAL);
        }
    }

    fn accept(&self, process: usize, own: &Handshake) -> Result<TcpStream, Failure> {
        let is_it =
            |line: &Handshake| line.process == process && line.purpose != Purpose::Heartbeat;
        loop {
            let listener = self.listener.lock();
            if let Some(Incoming { line, stream }) = listener
                .ok()
                .and_then(|mut listener| listener.incoming(is_it))
            {
                let _ = send(&stream, own); // The heartbeat detects a lost peer.
                own.agrees_with(&line, &self.cluster)?;
                return Ok(stream);
            }
            self.check_is_coming(process)?;
            std::thread::sleep(POLL_INTERVAL);
        }
    }

    /// Fails if `process` will never join this search.
    fn check_is_coming(&self, process: usize) -> Result<(), Failure> {
        self.check_nobody_is_lost()?;
        if !self.peers.is_done(process) {
            return Ok(());
        }
        let name = self.cluster.name(process);
        let message = format!(
            "{name} has finished, but this process has not: were both started with the same \
             command?"
        );
        Err(Failure::new(Cause::Mismatch, message))
    }

    fn check_nobody_is_lost(&self) -> Result<(), Failure> {
        match self.peers.loss() {
            Some(message) => Err(Failure::new(Cause::Lost, message)),
            None => Ok(()),
        }
    }
}

impl Drop for ClusterSession {
    fn drop(&mut self) {
        if !self.heartbeats.is_empty() {
            self.peers.leave();
        }
    }
}
