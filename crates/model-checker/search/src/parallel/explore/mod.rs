//! Level-synchronous uniform-cost search, by threads that share the visited set.
//!
//! A *level* is the set of states of one cost. While the workers expand one, they fill the next with its fault-free
//! successors. A successor by a fault may still be reached more cheaply, so it is stored as *pending*, and *settled* when
//! its level is filled, unless that happened earlier. So the levels do not depend on scheduling or the number of workers.
//!
//! The work is done in *rounds*. The calling thread is the `leader`: it starts each round, takes part in it, and ends it
//! by locking every `worker`. In a single process a round is a level. In a cluster rounds are
//! shorter. Between them, the leader sends and receives states without waiting, until the dataflow
//! ends the level.
//!
//! The *cost* of a state is the number of faults and then of steps on its cheapest path. The *store* is the visited set, and a *root*
//! is the compressed form of a state in it. At a *review*, the search stops to decide whether the store should change its encoding.
//! The *edge log* records transitions for the search for loops that violate liveness. The *dataflow* connects the processes of a cluster.

mod lane;
mod leader;
mod sink;
mod summary;
mod worker;

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, OnceLock};
use std::thread;

use self::lane::Lane;
use self::leader::{Leader, Pause, Position};
pub(super) use self::summary::{FailedState, Summary};
use self::worker::Worker;
use super::Job;
use super::cluster::Channel;
use super::conversion::Review;
use super::edge_log::EdgeLog;
use super::queue::Queue;
use super::store::Store;
use crate::plain_search::Cost;
use crate::{Failure, threads};

/// What one process knows after the exploration.
pub(super) struct Explored {
    pub(super) store: Store,
    pub(super) summary: Summary,
    /// `None` if the log was not kept, or did not fit into memory.
    pub(super) edges: Option<EdgeLog>,
    /// In a cluster: the process's part of the first levels, in the order of their costs.
    pub(super) levels: Vec<(Cost, Queue)>,
}

/// What the threads of a process share.
struct Shared<'a> {
    job: &'a Job,
    store: Store,
    review: Review,
    /// This process's position in the cluster, and the number of processes.
    process: (usize, usize),
    /// Each thread's worker, once it has started. The thread locks it while it takes part in a round.
    workers: Vec<OnceLock<Mutex<Worker>>>,
    /// Each thread's queued work in this round. A thread whose lane is empty takes work from the other lanes.
    lanes: Vec<Mutex<Lane>>,
    /// Whether some transition costs several faults. A pending state may then be found again more cheaply.
    has_multi_faults: AtomicBool,
    /// Set when a worker reaches a limit or panics. The others then take no more work.
    is_halted: AtomicBool,
}

impl Shared<'_> {
    fn worker(&self, index: usize) -> &Mutex<Worker> {
        self.workers[index].get_or_init(|| Mutex::new(Worker::new(self, index)))
    }

    fn is_review_due(&self) -> bool {
        self.review.is_due(&self.store)
    }

    /// Reviews the encoding of the store. If that changes, it replaces the roots in the queues and in the edge log.
    fn hold_review(&mut self) {
        let job = self.job;
        let Some(mut translator) = self.review.hold(job, &mut self.store) else {
            return;
        };
        for mut lane in self.lanes.iter().map(threads::lock) {
            lane.open.translate(&mut translator, &job.budget);
            lane.pending.translate(&mut translator, &job.budget);
        }
        for worker in self.workers.iter().filter_map(OnceLock::get) {
            threads::lock(worker).translate(job, &mut translator);
        }
    }

    fn halt(&self) {
        self.is_halted.store(true, Ordering::Relaxed);
    }

    fn is_halted(&self) -> bool {
        self.is_halted.load(Ordering::Relaxed)
    }
}

/// The states that a process has found, and how far it has expanded them.
pub(super) struct Exploration {
    store: Store,
    review: Review,
    workers: Vec<OnceLock<Mutex<Worker>>>,
    lanes: Vec<Mutex<Lane>>,
    has_multi_faults: AtomicBool,
    position: Position,
}

impl Exploration {
    pub(super) fn new(job: &Job) -> Exploration {
        Exploration {
            store: Store::new(job),
            review: Review::first(job),
            workers: Vec::from_fn(job.threads, |_| OnceLock::new()),
            lanes: Vec::from_fn(job.threads, |_| Mutex::default()),
            has_multi_faults: AtomicBool::new(false),
            position: Position::default(),
        }
    }

    /// Goes on until the job's goal is met. With `last`, it ends at that cost, and keeps every level.
    ///
    /// `has_loops` gets the transitions with each number of faults, and can end the search.
    pub(super) fn run(
        self,
        job: &Job,
        mut channel: Option<&mut Channel>,
        last: Option<Cost>,
        has_loops: &mut dyn FnMut(&mut Store, Option<EdgeLog>) -> bool,
    ) -> Result<Exploration, Failure> {
        let mut shared = Shared {
            job,
            store: self.store,
            // A cluster is for large searches, so it always keeps the tree.
            review: channel.as_ref().map_or(self.review, |_| Review::NEVER),
            process: channel.as_deref().map_or((0, 1), Channel::process),
            workers: self.workers,
            lanes: self.lanes,
            has_multi_faults: self.has_multi_faults,
            is_halted: AtomicBool::new(false),
        };
        let _deadline = job.budget.deadline().enter();
        let mut position = self.position;
        (position.summary.is_answered, position.summary.is_suspended) = (false, false);
        loop {
            let (team, channel, at) = (&shared, channel.as_deref_mut(), &mut position);
            match thread::scope(|scope| Leader::new(team, scope, channel, last, at).run())? {
                Pause::End => break,
                Pause::Review => {
                    shared.hold_review();
                    continue;
                }
                Pause::Loops => {}
            }
            let workers = shared.workers.iter().filter_map(OnceLock::get);
            let logs = workers
                .map(|worker| threads::lock(worker).take_log(job))
                .collect();
            if has_loops(&mut shared.store, EdgeLog::join(logs)) {
                position.summary.is_answered = true;
                break;
            }
        }
        Ok(Exploration {
            store: shared.store,
            review: shared.review,
            workers: shared.workers,
            lanes: shared.lanes,
            has_multi_faults: shared.has_multi_faults,
            position,
        })
    }

    pub(super) fn summary(&self) -> Summary {
        let mut summary = self.position.summary.clone();
        for worker in self.workers.iter().filter_map(OnceLock::get) {
            summary.merge(threads::lock(worker).summary.clone());
        }
        summary.states = self.store.len();
        summary
    }

    pub(super) fn finish(self) -> Explored {
        let summary = self.summary();
        let workers = self.workers.into_iter().filter_map(OnceLock::into_inner);
        let workers = workers.filter_map(|worker| worker.into_inner().ok());
        Explored {
            store: self.store,
            summary,
            edges: EdgeLog::join(workers.map(Worker::into_log).collect()),
            levels: self.position.levels,
        }
    }
}
