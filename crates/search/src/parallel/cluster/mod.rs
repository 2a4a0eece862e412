//! Distributed search: one process per machine, all started with the same command and host list.
//!
//! The processes `connect` once and monitor each other (`heartbeat`) for a whole `session`. Each
//! search opens a `link` per pair for timely's data. Process 0 computes the result.
//!
//! Timely's own networking waits for ever for a missing peer and panics on a lost one. Here both
//! end in an error on every process.

mod connect;
mod handshake;
mod heartbeat;
mod hosts;
mod link;
mod listener;
mod session;

use std::collections::BTreeMap;
use std::hash::{BuildHasher, Hasher};
use std::net::TcpStream;
use std::sync::{Arc, mpsc};
use std::time::Duration;

use foldhash::fast::FixedState;
use timely::communication::Hooks;
use timely::communication::allocator::zero_copy::initialize::initialize_networking_from_sockets;
use timely::communication::allocator::{AllocatorBuilder, ProcessBuilder};

use self::handshake::Subject;
use self::heartbeat::Peers;
pub use self::hosts::Cluster;
pub use self::session::ClusterSession;
use fencepost_semantics::next_state::NextState;

use super::gather::{Gathered, gather};
use super::{Goal, Job, LivenessMode, ParallelSearch};
use crate::result::SearchResult;
use crate::{Cause, Failure, Findings, Limits};

impl ParallelSearch {
    /// Searches on a cluster, with the session's thread count. Process 0 gets the result, the
    /// others `None`. A limit or interrupt on any process stops them all.
    ///
    /// # Errors
    ///
    /// As [`ParallelSearch::explore`], or if a peer is lost.
    pub fn explore_together(
        &self,
        system: &Arc<dyn NextState>,
        limits: &Limits,
        session: &ClusterSession,
    ) -> Result<Option<SearchResult>, Failure> {
        let goal = Goal::complete(LivenessMode::FindLassos);
        Ok(self
            .search_together(system, limits, session, goal)?
            .map(Into::into))
    }

    /// Like [`ParallelSearch::rule_out`], on a cluster.
    ///
    /// # Errors
    ///
    /// As [`ParallelSearch::explore_together`].
    pub fn rule_out_together(
        &self,
        system: &Arc<dyn NextState>,
        limits: &Limits,
        session: &ClusterSession,
    ) -> Result<Option<SearchResult>, Failure> {
        let goal = Goal::complete(LivenessMode::RuleOut);
        Ok(self
            .search_together(system, limits, session, goal)?
            .map(Into::into))
    }

    pub(crate) fn search_together(
        &self,
        system: &Arc<dyn NextState>,
        limits: &Limits,
        session: &ClusterSession,
        goal: Goal,
    ) -> Result<Option<Findings>, Failure> {
        let limits = Limits {
            interrupt: Some(Arc::clone(&session.peers.interrupt)),
            ..limits.clone()
        };
        let is_aborted = Arc::clone(&session.peers.is_aborted);
        let job = Job::new(
            system,
            &limits,
            self.reductions,
            session.threads,
            is_aborted,
        )?;
        let job = Arc::new(Job {
            until: goal.until,
            ..job
        });
        let subject = Subject {
            digest: digest(&job),
            reductions: handshake::word(self.reductions),
        };
        let streams = session.connect(&subject)?;
        let gathered = search(&job, session, streams)?;
        let summaries = gathered.first().map_or(&[][..], |worker| &worker.summaries);
        summaries
            .iter()
            .for_each(|summary| system.execute(&summary.executed));
        system.doubt(
            summaries
                .iter()
                .fold(0, |all, summary| all | summary.failed_assumptions),
        );
        if !session.reports() {
            return Ok(None);
        }
        conclude(&job, gathered, goal.mode).map(Some)
    }
}

/// Hashes everything that the processes must agree on.
fn digest(job: &Job) -> u64 {
    let system = &job.system;
    let text = format!(
        "{} {:?} {:?} {:?} {:?} {:?} {:?}",
        system.subject(),
        system.slots(),
        system.groups(),
        system.parts(),
        system.loops(),
        system.asked(),
        job.reductions
    );
    let mut hasher = FixedState::with_seed(0).build_hasher();
    hasher.write(text.as_bytes());
    hasher.write_u64(super::store::hash(job.initial.iter().copied())); // The layout too.
    hasher.finish()
}

fn search(
    job: &Arc<Job>,
    session: &ClusterSession,
    streams: Vec<Option<TcpStream>>,
) -> Result<Vec<Gathered>, Failure> {
    let ClusterSession { cluster, peers, .. } = session;
    let streams = streams.into_iter().enumerate();
    let links = streams.map(|(peer, stream)| {
        let lost = format!("{} was lost during the search", cluster.name(peer));
        stream.map(|stream| link::Link::new(stream, Arc::clone(peers), lost))
    });
    let hooks = Hooks::default();
    let local = ProcessBuilder::new_typed_vector(job.threads, hooks.refill.clone(), None);
    let links = links.collect();
    let (builders, guard) =
        initialize_networking_from_sockets(local, links, cluster.process, job.threads, hooks)
            .map_err(|error| Failure::new(Cause::Start, handshake::error_text(&error)))?;
    let builders = builders.into_iter().map(AllocatorBuilder::Tcp).collect();
    let then = {
        let job = Arc::clone(job);
        move |worker: &mut timely::worker::Worker, output| gather(worker, &job, output)
    };
    let gathered = job.run(builders, Vec::new(), then);
    wait_until_sent(guard, peers);
    match peers.loss().filter(|_| gathered.is_err()) {
        Some(message) => Err(Failure::new(Cause::Lost, message)),
        None => gathered,
    }
}

/// Waits for timely's network threads to flush, abandoning them if a peer is lost.
fn wait_until_sent(guard: impl Send + 'static, peers: &Peers) {
    let (done, is_done) = mpsc::channel();
    std::thread::spawn(move || {
        drop(guard);
        let _ = done.send(());
    });
    while is_done.recv_timeout(Duration::from_millis(20)) == Err(mpsc::RecvTimeoutError::Timeout) {
        if peers.is_lost() {
            return;
        }
    }
}

fn conclude(
    job: &Arc<Job>,
    gathered: Vec<Gathered>,
    mode: LivenessMode,
) -> Result<Findings, Failure> {
    let mut summaries = Vec::new();
    let mut stores = BTreeMap::new();
    for worker in gathered {
        let number = worker.output.summary.worker;
        summaries = worker.summaries;
        if let (Some(limit), Some(first)) = (worker.limit, summaries.first_mut()) {
            first.cut_off.get_or_insert(limit);
        }
        stores.insert(number, worker.output.store);
        stores.extend(worker.foreign);
    }
    let all = 0..summaries.len();
    let stores = all.map(|worker| stores.remove(&worker).unwrap_or_else(|| job.store()));
    job.conclude(stores.collect(), &summaries, mode)
}
