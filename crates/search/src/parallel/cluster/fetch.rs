//! Fetches the states on the cheapest paths to violations and errors from their owners.
//!
//! All processes go through their levels backwards. A state is *marked* if it is a goal, or if a transition leads to a
//! state that is marked with the resulting cost. Every process learns the hashes of the marked states, and process 0 gets
//! the states, on which [`paths`](crate::parallel::paths) runs as usual. A collision of hashes only adds a state.

use std::collections::{BTreeMap, HashSet};

use foldhash::fast::FixedState;

use super::channel::{Channel, Lists};
use crate::parallel::Job;
use crate::parallel::columns::{BATCH, Columns};
use crate::parallel::expand::{Expander, after};
use crate::parallel::explore::Summary;
use crate::parallel::queue::Queue;
use crate::parallel::store::Store;
use crate::parallel::tree::{Root, Scratch};
use crate::parallel::word::hash;
use crate::sequential::Cost;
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
    let ((process, processes), deadline) = (
        channel.process(),
        job.budget.deadline().for_counterexamples(),
    );
    let (mut limit, mut scratch) = (None, Scratch::default());
    for (cost, level) in levels.into_iter().rev().filter(|it| Some(it.0) <= last) {
        let marked = deadline.run(|| marks.in_level(cost, &level));
        limit = limit.or(marked.as_ref().err().copied());
        let states = marked.unwrap_or_default();
        let hashes = states.chunks(job.packing.words());
        let hashes = hashes.map(|state| hash(state.iter().copied())).collect();
        let mut lists: Vec<Lists> = vec![vec![hashes]; processes];
        lists[0].extend((process > 0).then_some(states));
        let received = channel.exchange(&limit, lists)?;
        if let Some(limit) = received.iter().find_map(|it| it.0) {
            return Ok(Some(limit));
        }
        for (_, lists) in received {
            let mut lists = lists.into_iter();
            if let Some(hashes) = lists.next().filter(|it| !it.is_empty()) {
                marks.hashes.entry(cost).or_default().extend(hashes);
            }
            limit = limit.or_else(|| store.add(&lists.next()?, &mut scratch).err());
        }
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

    fn among(&self, cost: Cost, roots: &[Root]) -> Vec<u64> {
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
                .tree
                .unfold(roots, &mut batch, &mut Scratch::default());
            let (states, mut leads_on) = (&batch, [false; BATCH]);
            if may_lead_on {
                let has_marks = |_, kind| self.hashes.contains_key(&after(cost, kind));
                // The exploration has recorded the errors.
                expander.expand(states, &states.all(), has_marks, |transitions| {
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
