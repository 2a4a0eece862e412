//! Collects the successors that other processes of a cluster own.

use super::Job;
use super::cluster::Lists;
use super::transitions::Transitions;

/// One worker's successors that other processes own.
#[derive(Debug)]
pub(super) struct Outbox {
    process: usize,
    /// For each process, its states by the faults of their transition.
    states: Vec<Lists>,
    /// The transitions of a batch that stay in this process, and their indices.
    own: (Transitions, Vec<usize>),
}

impl Outbox {
    pub(super) fn new(job: &Job, process: usize, processes: usize) -> Outbox {
        Outbox {
            process,
            states: vec![Lists::new(); processes],
            own: (Transitions::new(job.packing.words()), Vec::new()),
        }
    }

    /// Takes the targets that other processes own, and returns the remaining transitions.
    pub(super) fn route(&mut self, job: &Job, all: &Transitions) -> &Transitions {
        let (own, indices) = &mut self.own;
        indices.clear();
        for (index, (kind, target)) in all.steps().enumerate() {
            match job.locality.owner_of(target, self.states.len()) {
                owner if owner == self.process => indices.push(index),
                owner => append(&mut self.states[owner], kind.faults.into(), target),
            }
        }
        own.select(all, indices);
        own
    }

    /// Moves its states to the lists of their processes. Returns whether it had any.
    pub(super) fn drain_into(&mut self, outgoing: &mut [Lists]) -> bool {
        let mut has_any = false;
        for (from, to) in self.states.iter_mut().zip(outgoing) {
            for (faults, states) in from.iter_mut().enumerate() {
                has_any |= !states.is_empty();
                append(to, faults, states);
                states.clear();
            }
        }
        has_any
    }
}

#[inline]
fn append(lists: &mut Lists, list: usize, words: &[u64]) {
    if lists.len() <= list {
        lists.resize(list + 1, Vec::new());
    }
    lists[list].extend_from_slice(words);
}
