//! What process 0 has to learn from the others when the search is over.
//!
//! Every worker tells every other what it has found. Then each knows whether paths or loops have to be
//! looked for, and if so the workers of the other processes send process 0 their states.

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
use super::dataflow::{Share, Summary, run};
use super::store::{Root, Store};
use crate::Limit;

/// What worker 0 knows in the end, and each other worker of its process.
#[derive(Debug)]
pub(super) struct Gathered {
    /// The worker's own states.
    pub(super) share: Share,
    /// What all workers have to tell.
    pub(super) summaries: Vec<Summary>,
    /// Worker 0: the states of workers in other processes, by worker.
    pub(super) foreign: BTreeMap<usize, Store>,
    /// Worker 0: what kept it from taking all of them.
    pub(super) limit: Option<Limit>,
}

/// States that one worker keeps.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Parcel {
    to: u64,
    from: usize,
    states: Vec<u64>,
}

/// How many states travel in one parcel.
const PARCEL: usize = 4096;

/// Tells the others, and takes what is needed. `None` if a peer was lost.
pub(super) fn gather(worker: &mut Worker, job: &Arc<Job>, mut share: Share) -> Option<Gathered> {
    share.summary.doubts = job.rules.doubts();
    share.summary.executed = job.rules.executed();
    let summaries = tell_all(worker, job, &share.summary)?;
    let is_foreign = worker.index() >= job.threads;
    let share = Rc::new(share);
    let sent = Rc::clone(&share);
    let roots: Vec<Root> = match is_foreign && is_needed(job, &summaries) {
        true => share.store.all().collect(),
        false => Vec::new(),
    };
    let words = job.packing.words();
    let parcels = (0..roots.len()).step_by(PARCEL).map(move |first| {
        let roots = &roots[first..roots.len().min(first + PARCEL)];
        let mut states = vec![0; roots.len() * words];
        for (root, state) in roots.iter().zip(states.chunks_exact_mut(words)) {
            sent.store.state(*root, state);
        }
        Parcel {
            to: 0,
            from: sent.summary.worker,
            states,
        }
    });
    let mut foreign = BTreeMap::new();
    let mut limit = None;
    let received = exchange(worker, job, parcels, |parcel: &Parcel| parcel.to)?;
    for parcel in received {
        let store = foreign.entry(parcel.from).or_insert_with(|| job.store());
        if limit.is_none() {
            limit = take(store, words, &parcel).err();
        }
    }
    let share = Rc::into_inner(share)?;
    Some(Gathered {
        share,
        summaries,
        foreign,
        limit,
    })
}

fn take(store: &mut Store, words: usize, parcel: &Parcel) -> Result<(), Limit> {
    for state in parcel.states.chunks_exact(words) {
        store.add(state, false)?;
    }
    Ok(())
}

/// Whether process 0 has to know the states.
fn is_needed(job: &Job, summaries: &[Summary]) -> bool {
    let is_cut_off = summaries.iter().any(|summary| summary.cut_off.is_some());
    let mut paths = summaries.iter();
    let to_paths = paths
        .any(|summary| !summary.troubles.is_empty() || summary.first.iter().any(Option::is_some));
    to_paths || !is_cut_off && !job.rules.loops().is_empty()
}

fn tell_all(worker: &mut Worker, job: &Arc<Job>, own: &Summary) -> Option<Vec<Summary>> {
    let letters: Vec<_> = (0..worker.peers() as u64)
        .map(|to| (to, own.clone()))
        .collect();
    let told = exchange(worker, job, letters, |letter: &(u64, Summary)| letter.0)?;
    let mut summaries: Vec<_> = told.into_iter().map(|(_, summary)| summary).collect();
    summaries.sort_by_key(|summary| summary.worker);
    Some(summaries)
}

/// Sends everything to the worker that it is for. The answer is what was for this one, what came
/// from one worker in its order. `None` if a peer was lost.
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
    run(worker, job)?;
    Rc::into_inner(received).map(RefCell::into_inner)
}
