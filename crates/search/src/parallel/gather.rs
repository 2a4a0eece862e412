//! Collects a distributed search's results on process 0.
//!
//! Workers broadcast their summaries. If paths or cycles must be computed, remote workers then send
//! their states to worker 0.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use timely::ExchangeData;
use timely::dataflow::channels::pact::Exchange;
use timely::dataflow::operators::ToStream;
use timely::dataflow::operators::generic::operator::Operator;
use timely::worker::Worker;

use super::Job;
use super::dataflow::{Summary, WorkerResult, run};
use super::store::Store;
use super::tree::Root;
use crate::Limit;

#[derive(Debug)]
pub(super) struct Gathered {
    pub(super) output: WorkerResult,
    pub(super) summaries: Vec<Summary>,
    /// On worker 0: the stores of remote workers.
    pub(super) foreign: BTreeMap<usize, Store>,
    /// On worker 0: the limit reached while receiving them.
    pub(super) limit: Option<Limit>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct StateBatch {
    to: u64,
    from: usize,
    states: Vec<u64>,
}

/// States per message.
const BATCH_STATES: usize = 4096;

/// `None` if a peer was lost.
pub(super) fn gather(
    worker: &mut Worker,
    job: &Arc<Job>,
    mut output: WorkerResult,
) -> Option<Gathered> {
    output.summary.failed_assumptions = job.system.doubts();
    output.summary.executed = job.system.executed();
    let summaries = broadcast(worker, job, &output.summary)?;
    let is_foreign = worker.index() >= job.threads;
    let output = Rc::new(output);
    let sent = Rc::clone(&output);
    let roots: Vec<Root> = match is_foreign && is_needed(job, &summaries) {
        true => {
            let settled = output.store.entries().filter(|(_, is_pending)| !is_pending);
            settled.map(|(root, _)| root).collect()
        }
        false => Vec::new(),
    };
    let words = job.packing.words();
    let batches = (0..roots.len()).step_by(BATCH_STATES).map(move |first| {
        let roots = &roots[first..roots.len().min(first + BATCH_STATES)];
        let mut states = Vec::with_capacity(roots.len() * words);
        for root in roots {
            sent.store.tree().append(*root, &mut states);
        }
        StateBatch {
            to: 0,
            from: sent.summary.worker,
            states,
        }
    });
    let mut foreign = BTreeMap::new();
    let mut limit = None;
    let received = exchange(worker, job, batches, |batch: &StateBatch| batch.to)?;
    for batch in received {
        let store = foreign.entry(batch.from).or_insert_with(|| job.store());
        if limit.is_none() {
            limit = store.add(&batch.states, |_| false).err();
        }
    }
    let output = Rc::into_inner(output)?;
    Some(Gathered {
        output,
        summaries,
        foreign,
        limit,
    })
}

/// Whether process 0 needs the states.
fn is_needed(job: &Job, summaries: &[Summary]) -> bool {
    let is_cut_off = summaries.iter().any(|summary| summary.cut_off.is_some());
    let mut paths = summaries.iter();
    let to_paths = paths.any(|summary| {
        !summary.failed_states.is_empty() || summary.first.iter().any(Option::is_some)
    });
    to_paths || !is_cut_off && !job.system.loops().is_empty()
}

fn broadcast(worker: &mut Worker, job: &Arc<Job>, own: &Summary) -> Option<Vec<Summary>> {
    let messages: Vec<_> = (0..worker.peers() as u64)
        .map(|to| (to, own.clone()))
        .collect();
    let received = exchange(worker, job, messages, |message: &(u64, Summary)| message.0)?;
    let mut summaries: Vec<_> = received.into_iter().map(|(_, summary)| summary).collect();
    summaries.sort_by_key(|summary| summary.worker);
    Some(summaries)
}

/// All-to-all exchange that preserves each sender's order. `None` if a peer was lost.
fn exchange<D: ExchangeData>(
    worker: &mut Worker,
    job: &Job,
    items: impl IntoIterator<Item = D> + 'static,
    to: impl Fn(&D) -> u64 + 'static,
) -> Option<Vec<D>> {
    let received = Rc::new(RefCell::new(Vec::new()));
    let inbox = Rc::clone(&received);
    worker.dataflow::<u64, _, _>(move |scope| {
        items.to_stream(scope).container::<Vec<D>>().sink(
            Exchange::new(to),
            "receive",
            move |(input, _)| {
                input.for_each_stamp(|_, items| {
                    let items = items.flat_map(|items| items.drain(..));
                    inbox.borrow_mut().extend(items);
                });
            },
        );
    });
    run(worker, job, || false)?;
    Rc::into_inner(received).map(RefCell::into_inner)
}
