//! Fetches the states on the cheapest paths to violations and errors from their owners.
//!
//! All processes go through their levels backwards. A state is *marked* if it is a goal, or if a transition leads to a
//! state that is marked with the resulting cost. Every process learns the hashes of the marked states, and process 0 gets
//! the states, on which [`paths`](crate::parallel::paths) runs as usual. A collision of hashes only adds a state.
//!
//! In a cluster, each state is stored by one process, its *owner*, but only process 0 builds counterexamples. The *cost* of a state is
//! the number of faults and then of steps on its cheapest path, and a *level* is the set of states of one cost. A *goal* is a state
//! with a model error, or a cheapest state that violates a property. A *root* is the compressed form of a stored state.

use std::collections::{BTreeMap, HashSet};

use fencepost_dataflow::Payload;
use foldhash::fast::FixedState;

use super::channel::Channel;
use crate::parallel::Job;
use crate::parallel::columns::{BATCH, Columns};
use crate::parallel::encoding::Scratch;
use crate::parallel::expand::{Expander, after};
use crate::parallel::explore::Summary;
use crate::parallel::queue::Queue;
use crate::parallel::store::Store;
use crate::parallel::transitions::SelfLoops;
use crate::parallel::tree::Root;
use crate::parallel::word::hash;
use crate::plain_search::Cost;
use crate::{Failure, Limit, cancel, threads};

struct Marks<'a> {
    job: &'a Job,
    store: &'a Store,
    /// The summary of all processes.
    summary: &'a Summary,
    /// The hashes of the marked states, by their costs. No set is empty.
    hashes: BTreeMap<Cost, HashSet<u64, FixedState>>,
}

/// Adds the marked states to the store of process 0. Returns the limit that a process reached before all were known.
pub(super) fn fetch_paths(
    job: &Job,
    channel: &mut Channel,
    store: &Store,
    levels: Vec<(Cost, Queue)>,
    summary: &Summary,
) -> Result<Option<Limit>, Failure> {
    let errors = summary.failed_states.iter().map(|it| it.cost);
    let last = summary.first.values().copied().chain(errors).max();
    let mut marks = Marks {
        job,
        store,
        summary,
        hashes: BTreeMap::new(),
    };
    let (process, _) = channel.process();
    let deadline = job.budget.deadline().for_counterexamples();
    let (mut limit, mut scratch) = (None, Scratch::default());
    for (cost, level) in levels.into_iter().rev().filter(|it| Some(it.0) <= last) {
        let marked = deadline.run(|| marks.in_level(cost, &level));
        limit = limit.or(marked.as_ref().err().copied());
        let states = marked.unwrap_or_default();
        let hashes = states.chunks(job.packing.words());
        let hashes = Vec::from_iter(hashes.map(|state| hash(state.iter().copied())));
        let received = channel.broadcast(&(limit, hashes))?;
        if let Some(limit) = received.iter().find_map(|(limit, _)| *limit) {
            return Ok(Some(limit));
        }
        let hashes = HashSet::from_iter(received.into_iter().flat_map(|(_, hashes)| hashes));
        if hashes.is_empty() {
            continue;
        }
        marks.hashes.insert(cost, hashes);
        let payload = Payload::States {
            faults: 0,
            words: states,
        };
        let mut outgoing = Vec::from_iter((process > 0).then_some((0, payload)));
        let mut add = |_, states: Vec<u64>| {
            limit = limit.or_else(|| store.add(&states, &|_| false, &mut scratch).err());
        };
        while !channel.exchange(std::mem::take(&mut outgoing), true, &mut add)? {}
    }
    Ok(limit)
}

impl Marks<'_> {
    /// The marked states of this process's part of a level, concatenated.
    fn in_level(&self, cost: Cost, level: &Queue) -> Vec<u64> {
        let roots: Vec<_> = level.iter().collect();
        let share = roots.len().div_ceil(self.job.threads).max(BATCH);
        threads::each(roots.chunks(share), |roots| self.among(cost, roots)).concat()
    }

    /// Returns the marked states among these states of one cost, concatenated.
    fn among(&self, cost: Cost, roots: &[Root]) -> Vec<u64> {
        // `summary.first` maps the bit of each violated property to the cost of its cheapest violation.
        let first = self.summary.first.iter().filter(|it| *it.1 == cost);
        let goals: u16 = first.map(|(bit, _)| 1 << bit).sum();
        let failed = self
            .summary
            .failed_states
            .iter()
            .filter(|it| it.cost == cost);
        let failed: HashSet<u64, FixedState> =
            failed.map(|it| hash(it.state.iter().copied())).collect();
        let may_lead_on = self.hashes.keys().any(|it| it.steps == cost.steps + 1);

        let (mut expander, mut batch) = (
            Expander::new(self.job),
            Columns::new(self.job.packing.words()),
        );
        let mut marked = Vec::new();
        for roots in roots.chunks(BATCH) {
            roots.iter().for_each(|_| cancel::checkpoint());
            self.store
                .encoding
                .unfold(roots, &mut batch, &mut Scratch::default());
            let (states, mut leads_on) = (&batch, [false; BATCH]);
            if may_lead_on {
                let has_marks = |_, kind| self.hashes.contains_key(&after(cost, kind));
                // The exploration has recorded the errors.
                let all = states.all();
                expander.expand(states, &all, SelfLoops::Listed, has_marks, |transitions| {
                    for ((kind, target), source) in transitions.steps().zip(&transitions.sources) {
                        let hashes = &self.hashes[&after(cost, kind)];
                        leads_on[usize::from(*source)] |=
                            hashes.contains(&hash(target.iter().copied()));
                    }
                });
            }
            for index in states.all().iter().copied() {
                let violated = self
                    .job
                    .violations
                    .field
                    .map_or(0, |field| states.field(field)(index));
                if leads_on[usize::from(index)]
                    || violated & goals != 0
                    || !failed.is_empty() && failed.contains(&hash(states.state(index)))
                {
                    marked.extend(states.state(index));
                }
            }
        }
        marked
    }
}
