//! A connected cluster: what its processes agree on, up to the final exit code.
//! All processes must run the same sequence of searches.
//!
//! The other processes are this process's *peers*. Process 0 reports the results and chooses the exit code.

use std::hash::BuildHasher;
use std::sync::{Arc, Mutex};
use std::thread::JoinHandle;
use std::time::Duration;

use fencepost_dataflow::Dataflow;
use foldhash::fast::FixedState;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::Cluster;
use super::channel::Channel;
use super::connect::meet;
use super::handshake::error_text;
use super::heartbeat::{self, Peers};
use crate::reductions::Reductions;
use crate::{Cause, Failure, Limits, threads};

/// A connected cluster. If it is dropped before [`finish`](Self::finish), the peers consider this
/// process lost.
#[derive(Debug)]
pub struct ClusterSession {
    pub(super) threads: usize,
    pub(super) peers: Arc<Peers>,
    pub(super) channel: Mutex<Channel>,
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
        let peers = Peers::new(self, interrupt);
        let dataflow = Dataflow::start(self.process, mesh.data)
            .map_err(|error| Failure::new(Cause::Start, error_text(&error)))?;
        Ok(ClusterSession {
            heartbeats: heartbeat::listen(mesh.heartbeats, &peers),
            threads,
            channel: Mutex::new(Channel::new(dataflow, &peers)),
            peers,
        })
    }
}

impl ClusterSession {
    /// Whether this is process 0, which reports the results.
    #[must_use]
    pub fn reports(&self) -> bool {
        self.peers.cluster.process == 0
    }

    /// "process 1 of 3".
    #[must_use]
    pub fn name(&self) -> String {
        format!(
            "process {} of {}",
            self.peers.cluster.process,
            self.peers.cluster.hosts.len()
        )
    }

    /// Ends the session. The reporting process passes a one-digit exit code; the others wait for
    /// it.
    ///
    /// # Errors
    ///
    /// If a peer is lost first.
    pub fn finish(mut self, exit_code: Option<u8>) -> Result<u8, Failure> {
        threads::lock(&self.channel).announce_end();
        if let Some(code) = exit_code {
            // The result is final, so a lost peer no longer matters.
            let _ = threads::lock(&self.channel).await_end();
            if self.reports() {
                self.peers.send_exit_code(code);
            }
        }
        let code = loop {
            if let Some(code) = self.peers.exit_code() {
                break exit_code.unwrap_or(code);
            }
            self.peers.check()?;
            std::thread::sleep(POLL_INTERVAL);
        };
        self.join_heartbeats();
        Ok(code)
    }

    fn join_heartbeats(&mut self) {
        for heartbeat in self.heartbeats.drain(..) {
            let _ = heartbeat.join(); // The session is over, so errors no longer matter.
        }
    }

    fn broadcast<T: Serialize + DeserializeOwned>(&self, value: &T) -> Result<Vec<T>, Failure> {
        threads::lock(&self.channel).broadcast(value)
    }
}

impl Drop for ClusterSession {
    fn drop(&mut self) {
        self.peers.leave();
        self.join_heartbeats();
    }
}

/// Has process 0 compute a value while the others wait, and returns it in all. Without a cluster,
/// this process computes it.
///
/// # Errors
/// If a peer is lost.
pub fn on_process_0<T: Serialize + DeserializeOwned>(
    session: Option<&ClusterSession>,
    compute: impl FnOnce() -> T,
) -> Result<T, Failure> {
    let Some(session) = session else {
        return Ok(compute());
    };
    let mut own = Vec::from_iter(session.reports().then(compute));
    let mut received = session.broadcast(&own)?.swap_remove(0);
    let value = own.pop().or(received.pop());
    value.ok_or_else(|| Failure::new(Cause::Internal, "process 0 has sent no result"))
}

/// Gives every process the lowest limits on states and time, because these decide what is searched.
///
/// # Errors
/// If a peer is lost.
pub fn agree_on_limits(session: &ClusterSession, limits: &mut Limits) -> Result<(), Failure> {
    let all = session.broadcast(&(limits.states, limits.time))?;
    limits.states = all.iter().filter_map(|(states, _)| *states).min();
    limits.time = all.iter().filter_map(|(_, time)| *time).min();
    Ok(())
}

/// Checks that all processes have the same `subject`, which describes the models and properties, and the same symmetry reductions.
///
/// # Errors
/// If a peer has a different subject or different reductions, or is lost.
pub fn require_same(
    session: &ClusterSession,
    subject: &str,
    reductions: Reductions,
) -> Result<(), Failure> {
    let digest = FixedState::with_seed(0).hash_one((subject, cfg!(target_endian = "little")));
    let reductions = [reductions.servers, reductions.clients];
    for (peer, (their_digest, theirs)) in (0..).zip(session.broadcast(&(digest, reductions))?) {
        let difference = if theirs != reductions {
            "uses different reductions than this one: was --no-reductions given to every process?"
        } else if their_digest != digest {
            "checks a different model or different properties: give all the same files and options"
        } else {
            continue;
        };
        let message = format!("{} {difference}", session.peers.cluster.name(peer));
        return Err(session.peers.fail(Failure::new(Cause::Mismatch, message)));
    }
    Ok(())
}
