//! Collects the successors that other processes of a cluster own.
//!
//! A *cluster* is a search that is distributed over several processes, and each state is *owned* by
//! one of them. A *worker* thread that computes a successor with another owner keeps it here until
//! it is sent.

use fencepost_dataflow::Payload;

use super::Job;
use super::transitions::Transitions;

/// The list at index n has the packed states, one after another, that were reached by a transition
/// with n faults.
type Lists = Vec<Vec<u64>>;

/// One worker's successors that other processes own.
#[derive(Debug)]
pub(super) struct Outbox {
    process: usize,
    /// The states to send, for each process.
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

    /// Keeps the target states that other processes own, and returns the remaining transitions.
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

    /// Turns the collected states into messages, each with the number of the process that receives
    /// it.
    pub(super) fn drain_into(&mut self, outgoing: &mut Vec<(usize, Payload)>) {
        for (process, lists) in self.states.iter_mut().enumerate() {
            for (faults, list) in (0..=u8::MAX).zip(lists) {
                if !list.is_empty() {
                    let words = list.clone();
                    outgoing.push((process, Payload::States { faults, words }));
                    list.clear();
                }
            }
        }
    }
}

#[inline]
fn append(lists: &mut Lists, list: usize, words: &[u64]) {
    if lists.len() <= list {
        lists.resize(list + 1, Vec::new());
    }
    // For a few words, this is faster than a call of `memcpy`.
    let list = &mut lists[list];
    words.iter().for_each(|word| list.push(*word));
}
