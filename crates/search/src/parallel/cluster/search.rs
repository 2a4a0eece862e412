//! Runs one search on all processes of a cluster.

use std::hash::{BuildHasher, Hasher};
use std::net::TcpStream;
use std::sync::{Arc, mpsc};
use std::time::Duration;

use fencepost_semantics::next_state::NextState;
use foldhash::fast::FixedState;
use timely_communication::allocator::ProcessBuilder;
use timely_communication::allocator::zero_copy::initialize::initialize_networking_from_sockets;
use timely_communication::{Allocator, Hooks};

use super::channel::Channel;
use super::handshake::Subject;
use super::heartbeat::Peers;
use super::session::ClusterSession;
use super::{fetch, handshake, link};
use crate::parallel::explore::{Explored, Summary, explore};
use crate::parallel::{Goal, Job, LivenessMode, ParallelSearch, word};
use crate::result::SearchResult;
use crate::{Cause, Failure, Findings, Limits, threads};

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
            ..limits.begun()
        };
        let local = ParallelSearch {
            threads: session.threads,
            ..*self
        };
        let job = Job::new(system, &limits, local, goal)?;
        threads::check(job.threads)?;
        let subject = Subject {
            digest: digest(&job),
            reductions: handshake::word(self.reductions),
        };
        let streams = session.connect(&subject)?;
        let explored = with_channel(session, streams, |channel| explore_all(&job, channel))?;
        if !session.reports() {
            return Ok(None);
        }
        match explored {
            Some(explored) => job
                .conclude(explored.store, &explored.summary, None)
                .map(Some),
            None => {
                drop(job);
                local.search(system, &limits, goal).map(Some)
            }
        }
    }
}

/// Explores with the other processes, and sums up their results. `None` if cycle detection must follow. That needs
/// all states in one process, and exploring them there costs less than sending them.
fn explore_all(job: &Job, channel: &mut Channel) -> Result<Option<Explored>, Failure> {
    let mut explored = explore(job, Some(channel), &mut |_| false)?;
    let (system, mut all) = (&job.system, Summary::default());
    let own = (explored.summary, system.doubts(), system.executed());
    for (summary, doubts, executed) in channel.broadcast(&own)? {
        all.merge(summary);
        system.doubt(doubts);
        system.execute(&executed);
    }
    let is_complete = all.cut_off.is_none() && !all.is_answered && all.failed_states.is_empty();
    if is_complete
        && job.goal.mode != LivenessMode::LeaveOpen
        && !system.checks().acceptance.is_empty()
    {
        return Ok(None);
    }
    if !job.is_void() {
        let levels = std::mem::take(&mut explored.levels);
        let limit = fetch::fetch_paths(job, channel, &explored.store, levels, &all)?;
        all.cut_off = all.cut_off.or(limit);
    }
    explored.summary = all;
    Ok(Some(explored))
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
        &system.checks().acceptance,
        system.checks().asked,
        job.reductions
    );
    let mut hasher = FixedState::with_seed(0).build_hasher();
    hasher.write(text.as_bytes());
    hasher.write_u64(word::hash(job.initial.canonical.iter().copied())); // The layout too.
    hasher.finish()
}

/// Runs `work` with a channel on the streams of one search.
fn with_channel<T>(
    session: &ClusterSession,
    streams: Vec<Option<TcpStream>>,
    work: impl FnOnce(&mut Channel) -> Result<T, Failure>,
) -> Result<T, Failure> {
    let ClusterSession { cluster, peers, .. } = session;
    let streams = streams.into_iter().enumerate();
    let links = streams.map(|(peer, stream)| {
        let lost = format!("{} was lost during the search", cluster.name(peer));
        stream.map(|stream| link::Link::new(stream, Arc::clone(peers), lost))
    });
    let hooks = Hooks::default();
    let local = ProcessBuilder::new_typed_vector(1, hooks.refill.clone(), None);
    let (mut builders, guard) =
        initialize_networking_from_sockets(local, links.collect(), cluster.process, 1, hooks)
            .map_err(|error| Failure::new(Cause::Start, handshake::error_text(&error)))?;
    let mut channel = Channel::new(Allocator::Tcp(builders.remove(0).build()), peers);
    let result = work(&mut channel);
    if let Err(failure) = &result {
        // The others would wait for this process, and it for them.
        peers.lose(failure.message.clone());
    }
    drop(channel);
    wait_until_sent(guard, peers);
    result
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
