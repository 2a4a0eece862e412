//! The search as a dataflow: one loop, around which states travel to the worker that keeps them.
//!
//! ```text
//!        ┌───────────── one step later ─────────────┐
//!        │                                          │
//!        └─▶ to the worker that keeps it ─▶ explore ┘
//! ```
//!
//! The time of the dataflow is the cost of a state (see [`super::timestamp`]). A worker opens a level,
//! all its states of one cost, when timely says that no more of them can be under way, and expands
//! it. All successors arrive before the very next level is opened. Those without a fault belong to it.
//! Those with a fault belong to a level that may be far ahead, and before it there may be a cheaper way
//! to the same state: they are stored as pending, stand once in the line of their level, and are settled
//! when it is opened, unless they were found at a lower cost meanwhile.
//!
//! Which worker finds a state first depends on luck, which states there are at which cost does not.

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

pub(super) use self::handover::{Baton, Begin};
use self::message::Letter;
use self::worker::Explorer;
pub(super) use self::worker_result::{Share, Summary, Trouble};
use super::Job;
use super::timestamp::{Moment, Steps};

/// How long a worker sleeps at most before it looks whether all peers are still there.
const NAP: Duration = Duration::from_millis(50);

/// Takes part in the search as one of its workers. `None` if a peer was lost.
pub(super) fn explore(worker: &mut Worker, job: &Arc<Job>, how: Begin) -> Option<Share> {
    let mut store = job.store();
    if worker.peers() == 1 && !job.rules.loops().is_empty() {
        store.draw_graph();
    }
    let explorer = Explorer::new(job, store, worker.index(), worker.peers());
    let explorer = Rc::new(RefCell::new(explorer));
    let shared = Rc::clone(&explorer);
    worker.dataflow::<Moment, _, _>(move |scope| {
        let (handle, cycle) = scope.feedback::<Vec<Letter>>(Steps(1));
        let to_keeper = Exchange::new(|letter: &Letter| letter.to);
        cycle
            .unary_frontier(to_keeper, "explore", move |begin, info| {
                let activator = scope.activator_for(info.address);
                shared.borrow_mut().begin(begin, &how);
                drop(how); // Nobody else needs it any more.
                move |(input, frontier), output| {
                    let mut explorer = shared.borrow_mut();
                    input.for_each_stamp(|capability, letters| {
                        let Some(capability) = capability.retain_least(output.output_index())
                        else {
                            return;
                        };
                        for letter in letters.flat_map(|letters| letters.drain(..)) {
                            explorer.receive(&capability, letter);
                        }
                    });
                    let is_complete = |moment: &Moment| !frontier.frontier().less_equal(moment);
                    if explorer.work(is_complete, output) {
                        activator.activate();
                    }
                }
            })
            .connect_loop(handle);
    });
    run(worker, job)?;
    Rc::into_inner(explorer).map(|explorer| explorer.into_inner().finish())
}

/// Runs all dataflows of the worker to their end. `None` if a peer was lost.
pub(super) fn run(worker: &mut Worker, job: &Job) -> Option<()> {
    while worker.step_or_park(Some(NAP)) {
        if job.is_alone() {
            give_up(worker);
            return None;
        }
    }
    Some(())
}

/// Ends all dataflows of the worker before they have come to their end.
pub(super) fn give_up(worker: &mut Worker) {
    for dataflow in worker.installed_dataflows() {
        worker.drop_dataflow(dataflow);
    }
}
