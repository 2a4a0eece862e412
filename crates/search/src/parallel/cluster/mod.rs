//! The fast search on several machines: one process on each, all started with the same command.
//!
//! Every process has a line in the same list of hosts. They meet once (`meet`), and from then on each
//! hears of each that it is still there (`pulse`). For every search each pair makes a connection that
//! timely sends its data through (`link`). All connections begin with a line in which the two make sure
//! that they belong together (`door`, `line`). Process 0 works out the outcome; the others have done
//! their part then, and wait for the next search, or for the end (`team`).
//!
//! Timely itself waits for ever for a peer that does not come, and panics when one is lost. So the
//! connections are made here, and a lost peer ends the search with an error on every process.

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
use self::heartbeat::Others;
pub use self::hosts::Cluster;
pub use self::session::ClusterSession;
use fencepost_semantics::next_state::NextState;

use super::gather::{Gathered, gather};
use super::{Endings, Job, ParallelSearch};
use crate::result::SearchResult;
use crate::{Cause, Failure, Limits};

impl ParallelSearch {
    /// Searches together with the other processes of a team, with as many threads as these have met
    /// with. The outcome is known to process 0; every other process gets `None` when its part is done.
    /// Each process keeps its own limits, and the first that is reached ends the search of all. So does
    /// the interruption of the team.
    ///
    /// # Errors
    /// If the rules panic, or if not all processes take part from the beginning to the end.
    pub fn explore_together(
        &self,
        rules: &Arc<dyn NextState>,
        limits: &Limits,
        team: &ClusterSession,
    ) -> Result<Option<SearchResult>, Failure> {
        self.search_together(rules, limits, team, Endings::Settled)
    }

    /// As [`ParallelSearch::explore_together`], but of infinite executions it finds out only whether there may be
    /// any.
    ///
    /// # Errors
    /// As [`ParallelSearch::explore_together`].
    pub fn rule_out_together(
        &self,
        rules: &Arc<dyn NextState>,
        limits: &Limits,
        team: &ClusterSession,
    ) -> Result<Option<SearchResult>, Failure> {
        self.search_together(rules, limits, team, Endings::RuledOut)
    }

    fn search_together(
        &self,
        rules: &Arc<dyn NextState>,
        limits: &Limits,
        team: &ClusterSession,
        endings: Endings,
    ) -> Result<Option<SearchResult>, Failure> {
        let limits = Limits {
            interrupt: Some(Arc::clone(&team.others.interrupt)),
            ..limits.clone()
        };
        let is_alone = Arc::clone(&team.others.is_alone);
        let job = Job::new(rules, &limits, self.reductions, team.threads, is_alone)?;
        let subject = Subject {
            digest: digest(&job),
            reductions: handshake::word(self.reductions),
        };
        let streams = team.connect(&subject)?;
        let gathered = search(&job, team, streams)?;
        let told = gathered.first().map_or(&[][..], |worker| &worker.summaries);
        told.iter()
            .for_each(|summary| rules.execute(&summary.executed));
        rules.doubt(told.iter().fold(0, |all, summary| all | summary.doubts));
        if !team.reports() {
            return Ok(None);
        }
        conclude(&job, gathered, team.threads, endings).map(Some)
    }
}

/// Everything that has to be the same for all processes, in one number.
fn digest(job: &Job) -> u64 {
    let rules = &job.rules;
    let text = format!(
        "{} {:?} {:?} {:?} {:?} {:?} {:?}",
        rules.subject(),
        rules.slots(),
        rules.groups(),
        rules.parts(),
        rules.loops(),
        rules.asked(),
        job.reductions
    );
    let mut hasher = FixedState::with_seed(0).build_hasher();
    hasher.write(text.as_bytes());
    hasher.write_u64(super::store::hash(&job.initial)); // The layout too.
    hasher.finish()
}

fn search(
    job: &Arc<Job>,
    team: &ClusterSession,
    streams: Vec<Option<TcpStream>>,
) -> Result<Vec<Gathered>, Failure> {
    let ClusterSession {
        cluster, others, ..
    } = team;
    let streams = streams.into_iter().enumerate();
    let links = streams.map(|(peer, stream)| {
        let lost = format!("{} was lost during the search", cluster.name(peer));
        stream.map(|stream| link::Link::new(stream, Arc::clone(others), lost))
    });
    let hooks = Hooks::default();
    let local = ProcessBuilder::new_typed_vector(job.threads, hooks.refill.clone(), None);
    let links = links.collect();
    let (builders, guard) =
        initialize_networking_from_sockets(local, links, cluster.process, job.threads, hooks)
            .map_err(|error| Failure::new(Cause::Start, handshake::why(&error)))?;
    let builders = builders.into_iter().map(AllocatorBuilder::Tcp).collect();
    let then = {
        let job = Arc::clone(job);
        move |worker: &mut timely::worker::Worker, share| gather(worker, &job, share)
    };
    let gathered = job.run(builders, Vec::new(), then);
    wait_until_sent(guard, others);
    match others.loss().filter(|_| gathered.is_err()) {
        Some(message) => Err(Failure::new(Cause::Lost, message)),
        None => gathered,
    }
}

/// Waits until the peers have everything. A thread that waits for a peer which was lost meanwhile is
/// left behind.
fn wait_until_sent(guard: impl Send + 'static, others: &Others) {
    let (done, is_done) = mpsc::channel();
    std::thread::spawn(move || {
        drop(guard);
        let _ = done.send(());
    });
    while is_done.recv_timeout(Duration::from_millis(20)) == Err(mpsc::RecvTimeoutError::Timeout) {
        if others.is_lost() {
            return;
        }
    }
}

fn conclude(
    job: &Arc<Job>,
    gathered: Vec<Gathered>,
    threads: usize,
    endings: Endings,
) -> Result<SearchResult, Failure> {
    let mut summaries = Vec::new();
    let mut stores = BTreeMap::new();
    for worker in gathered {
        let number = worker.share.summary.worker;
        summaries = worker.summaries;
        if let (Some(limit), Some(first)) = (worker.limit, summaries.first_mut()) {
            first.cut_off.get_or_insert(limit);
        }
        stores.insert(number, worker.share.store);
        stores.extend(worker.foreign);
    }
    let all = 0..summaries.len();
    let stores = all.map(|worker| stores.remove(&worker).unwrap_or_else(|| job.store()));
    job.answer(stores.collect(), summaries, threads, endings)
}
