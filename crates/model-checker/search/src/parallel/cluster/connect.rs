//! Starts a *cluster*, the processes of a search that is distributed over several machines. Each
//! pair of processes is connected twice, for heartbeats and for data.
//!
//! Each process connects to the processes before it in the host list, and accepts connections from
//! the processes after it. The processes can start in any order, so a failed connection is retried
//! until the timeout. On each new connection, both sides exchange a *handshake* to verify that they
//! belong to the same search.

use std::net::TcpStream;
use std::time::Duration;

use web_time::Instant;

use super::Cluster;
use super::handshake::{
    HANDSHAKE_TIMEOUT, Handshake, Purpose, dial, error_text, is_retryable, receive, send,
};
use super::listener::{Incoming, Listener};
use crate::{Cause, Failure, Limit, Limits};

/// The connections of this process to all other processes of the cluster (its *peers*).
pub(super) struct Mesh {
    /// One connection for each process, or `None` for this process itself.
    pub(super) heartbeats: Vec<Option<TcpStream>>,
    pub(super) data: Vec<Option<TcpStream>>,
}

impl Mesh {
    fn stream(&mut self, process: usize, purpose: Purpose) -> &mut Option<TcpStream> {
        match purpose {
            Purpose::Heartbeat => &mut self.heartbeats[process],
            Purpose::Data => &mut self.data[process],
        }
    }
}

const RETRY_INTERVAL: Duration = Duration::from_millis(20);

/// How long the start may take before the user is told which peer is missing.
const NOTICE_DELAY: Duration = Duration::from_secs(1);

/// Connects to all peers. If that is slow, it calls `notice` once with a message that names a missing peer.
pub(super) fn meet(
    cluster: &Cluster,
    threads: usize,
    limits: &Limits,
    notice: &dyn Fn(&str),
) -> Result<Mesh, Failure> {
    let begin = Instant::now();
    let mut listener = Listener::open(cluster)?;
    let mut builder = MeshBuilder {
        cluster,
        begin,
        limits,
        own: Handshake::own(cluster, threads, Purpose::Heartbeat),
        mesh: Mesh {
            data: cluster.hosts.iter().map(|_| None).collect(),
            heartbeats: cluster.hosts.iter().map(|_| None).collect(),
        },
        last_errors: vec![String::new(); cluster.hosts.len()],
    };
    let mut is_quiet = true;
    while let Some(missing) = builder.missing() {
        if let Some(failure) = builder.is_over(missing) {
            return Err(failure);
        }
        builder.check_nobody_has_left()?;
        if is_quiet && begin.elapsed() >= NOTICE_DELAY {
            is_quiet = false;
            notice(&format!("waiting for {}", builder.who(missing)));
        }
        builder.call_all()?;
        for incoming in listener.incoming() {
            builder.accept(incoming)?;
        }
        std::thread::sleep(RETRY_INTERVAL);
    }
    Ok(builder.mesh)
}

/// Whether the peer has closed this connection. A peek that succeeds with zero bytes means the end of the stream.
fn has_left(heartbeat: &TcpStream) -> bool {
    let peeked = heartbeat
        .set_nonblocking(true)
        .and_then(|()| heartbeat.peek(&mut [0]));
    let is_left = match peeked {
        Ok(waiting) => waiting == 0,
        Err(error) => !is_retryable(error.kind()),
    };
    is_left || heartbeat.set_nonblocking(false).is_err()
}

struct MeshBuilder<'a> {
    cluster: &'a Cluster,
    begin: Instant,
    limits: &'a Limits,
    own: Handshake,
    mesh: Mesh,
    /// The last connection error of each process.
    last_errors: Vec<String>,
}

impl MeshBuilder<'_> {
    /// The first peer that does not have both connections yet.
    fn missing(&self) -> Option<usize> {
        let mut peers = (0..self.cluster.hosts.len()).filter(|one| *one != self.cluster.process);
        peers.find(|peer| self.mesh.heartbeats[*peer].is_none() || self.mesh.data[*peer].is_none())
    }

    /// Fails if a peer has disconnected during start-up. Such a peer has printed an error of its own.
    fn check_nobody_has_left(&self) -> Result<(), Failure> {
        let heartbeats = self.mesh.heartbeats.iter().enumerate();
        let mut mesh =
            heartbeats.filter_map(|(process, heartbeat)| Some((process, heartbeat.as_ref()?)));
        let Some((gone, _)) = mesh.find(|(_, heartbeat)| has_left(heartbeat)) else {
            return Ok(());
        };
        let name = self.cluster.name(gone);
        let message = format!("{name} disconnected during start-up: see its output");
        Err(Failure::new(Cause::Lost, message))
    }

    /// A process's name and last connection error.
    fn who(&self, process: usize) -> String {
        let name = self.cluster.name(process);
        match self.last_errors[process].as_str() {
            "" => name,
            error => format!("{name}: {error}"),
        }
    }

    /// The failure to report if the wait has timed out or was interrupted.
    fn is_over(&self, missing: usize) -> Option<Failure> {
        let absent = self.who(missing);
        if let Some(limit) = self.limits.is_over(self.begin) {
            let what = match limit {
                Limit::Interrupted => "interrupted".to_string(),
                limit => format!("{limit} was reached"),
            };
            let message = format!("{what} while waiting for {absent}");
            return Some(Failure::new(Cause::Stopped, message));
        }
        let timeout = self.cluster.patience;
        (self.begin.elapsed() > timeout).then(|| {
            let seconds = timeout.as_secs();
            let message = format!("timeout after {seconds} seconds waiting for {absent}");
            Failure::new(Cause::Absent, message)
        })
    }

    /// Tries to make each missing connection to the processes before this process. The data
    /// connection to a peer is only tried once its heartbeat connection exists.
    fn call_all(&mut self) -> Result<(), Failure> {
        for process in 0..self.cluster.process {
            for purpose in [Purpose::Heartbeat, Purpose::Data] {
                let has_time = self.limits.is_over(self.begin).is_none();
                if has_time && self.mesh.stream(process, purpose).is_none() {
                    self.call(process, purpose)?;
                }
                if self.mesh.stream(process, purpose).is_none() {
                    break;
                }
            }
        }
        Ok(())
    }

    /// Tries to make one connection. A network error is only recorded, so that the caller tries
    /// again. A wrong handshake is a failure.
    fn call(&mut self, process: usize, purpose: Purpose) -> Result<(), Failure> {
        self.own.purpose = purpose;
        let host = self.cluster.hosts[process].as_str();
        let begin = Instant::now();
        let keep_waiting =
            || begin.elapsed() < HANDSHAKE_TIMEOUT && self.limits.is_over(self.begin).is_none();
        let exchanged = dial(host).and_then(|stream| {
            send(&stream, &self.own)?;
            let text = receive(&stream, keep_waiting)?;
            Ok((stream, text))
        });
        let (stream, text) = match exchanged {
            Ok(exchanged) => exchanged,
            Err(error) => {
                self.last_errors[process] = error_text(&error); // It may not have started yet.
                return Ok(());
            }
        };
        let name = self.cluster.name(process);
        let Some(line) = Handshake::parse(&text) else {
            let message = format!("{name} did not reply with a fencepost handshake");
            return Err(Failure::new(Cause::Mismatch, message));
        };
        self.own.agrees_with(&line, self.cluster)?;
        if line.process != process {
            let says = line.process;
            let message = format!("{name} claims to be process {says}: use the same host list");
            return Err(Failure::new(Cause::Hosts, message));
        }
        *self.mesh.stream(process, purpose) = Some(stream);
        Ok(())
    }

    fn accept(&mut self, Incoming { line, stream }: Incoming) -> Result<(), Failure> {
        self.own.purpose = line.purpose;
        // Reply before comparing the handshakes, so that the peer can detect a mismatch too.
        let _ = send(&stream, &self.own);
        self.own.agrees_with(&line, self.cluster)?;
        let (process, me) = (line.process, self.cluster.process);
        let is_behind = process > me && process < self.cluster.hosts.len();
        if !is_behind || self.mesh.stream(process, line.purpose).is_some() {
            let message = format!(
                "a peer claiming to be process {process} connected to process {me}: \
                 check the process numbers and use the same host list"
            );
            return Err(Failure::new(Cause::Hosts, message));
        }
        *self.mesh.stream(process, line.purpose) = Some(stream);
        Ok(())
    }
}
