//! Level-synchronous uniform-cost search as a timely dataflow loop.
//!
//! ```text
//! ┌──────────── one step later ────────────┐
//! └─▶ exchange to owning worker ─▶ expand ─┘
//! ```
//!
//! Timestamps are costs ([`super::timestamp`]). A worker opens a level, its states of one cost,
//! once timely reports that none is in flight. Fault-free successors belong to the next level. A
//! successor by a fault may still be reached more cheaply, so it is stored as *pending* and
//! *settled* when its level opens, unless that happened earlier.
//!
//! The set of states at each cost does not depend on scheduling or the number of workers.

mod handover;
mod level;
mod message;
mod sink;
mod worker;
mod worker_result;

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use timely::dataflow::channels::pact::Exchange;
use timely::dataflow::operators::generic::operator::Operator;
use timely::dataflow::operators::{ConnectLoop, Feedback};
use timely::worker::Worker;

pub(super) use self::handover::{Handover, Start};
use self::message::Message;
use self::worker::SearchWorker;
pub(super) use self::worker_result::{FailedState, Summary, WorkerResult};
use super::Job;
use super::timestamp::{CostTime, Steps};

/// Maximum sleep between checks for lost peers.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// How long a worker polls for the next level. Waking a thread takes about as long as a small level.
const BUSY_WAIT: Duration = Duration::from_millis(2);

/// Runs one worker of the search. `None` if a peer was lost.
pub(super) fn explore(worker: &mut Worker, job: &Arc<Job>, how: Start) -> Option<WorkerResult> {
    let searcher = SearchWorker::new(job, worker.index(), worker.peers());
    let searcher = Rc::new(RefCell::new(searcher));
    let shared = Rc::clone(&searcher);
    worker.dataflow::<CostTime, _, _>(move |scope| {
        let (handle, cycle) = scope.feedback::<Vec<Message>>(Steps(1));
        let to_owner = Exchange::new(|message: &Message| message.to);
        cycle
            .unary_frontier(to_owner, "explore", move |begin, info| {
                let activator = scope.activator_for(info.address);
                shared.borrow_mut().begin(begin, &how);
                drop(how); // Frees the handover.
                move |(input, frontier), output| {
                    let mut searcher = shared.borrow_mut();
                    input.for_each_stamp(|capability, messages| {
                        let Some(capability) = capability.retain_least(output.output_index())
                        else {
                            return;
                        };
                        for message in messages.flat_map(|messages| messages.drain(..)) {
                            searcher.receive(&capability, message);
                        }
                    });
                    let is_complete =
                        |timestamp: &CostTime| !frontier.frontier().less_equal(timestamp);
                    if searcher.work(is_complete, output) {
                        activator.activate();
                    }
                }
            })
            .connect_loop(handle);
    });
    run(worker, job, || {
        searcher.borrow().last_batch.elapsed() < BUSY_WAIT
    })?;
    Rc::into_inner(searcher).map(|searcher| searcher.into_inner().finish())
}

/// Runs the worker's dataflows to completion. It polls instead of sleeping while `expects_work`. `None` if a peer was
/// lost.
pub(super) fn run(worker: &mut Worker, job: &Job, expects_work: impl Fn() -> bool) -> Option<()> {
    let has_peers = worker.peers() > 1;
    let sleep = || match has_peers && expects_work() {
        true => {
            std::thread::yield_now();
            Duration::ZERO
        }
        false => POLL_INTERVAL,
    };
    while worker.step_or_park(Some(sleep())) {
        if job.is_aborted() {
            abort(worker);
            return None;
        }
    }
    Some(())
}

pub(super) fn abort(worker: &mut Worker) {
    for dataflow in worker.installed_dataflows() {
        worker.drop_dataflow(dataflow);
    }
}
