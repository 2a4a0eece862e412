//! Records, during the exploration, the transitions that can lie on the loop of a liveness violation. Cycle detection
//! then need not compute successors again.
//!
//! States have no numbers yet, so the log holds roots. It is given up if it would take too much of the memory.
//!
//! A *root* is the compressed form of a stored state, and a *batch* is up to 256 states that are expanded together. The *cost* of a
//! state is the number of faults and then of steps on its cheapest path. An *acceptance condition* describes the loops that violate a
//! liveness property, in terms of *facts* (bits that describe a state) and *marks* (bits that describe a transition). Such a loop never
//! contains a fault. A *self-loop* is a transition from a state to itself.

use fencepost_document::collections::OrderBy;
use fencepost_semantics::next_state::TransitionLabel;

use super::Job;
use super::budget::Claim;
use super::columns::{BATCH, Column, Columns};
use super::conversion::Translator;
use super::expand::Expander;
use super::goal::LivenessMode;
use super::queue::PackedRoots;
use super::stored_successors::Filter;
use super::transitions::Transitions;
use super::tree::Root;
use crate::plain_search::Cost;

/// The largest size of the log, which keeps the number of edges below 2^32. The crate's tests use a small value, so that they
/// exceed it.
const MAX_BYTES: usize = if cfg!(test) {
    1 << 12
} else {
    u32::MAX as usize
};

/// A smaller log is not compared with the free memory.
const UNPROBED_BYTES: usize = 1 << 20;

pub(super) struct EdgeLog {
    /// In the order of their costs.
    pub(super) blocks: Vec<Block>,
    pub(super) claims: Vec<Claim>,
}

/// The recorded transitions of a batch.
pub(super) struct Block {
    pub(super) cost: Cost,
    /// The states of the batch that have a recorded transition.
    pub(super) sources: PackedRoots,
    /// For each transition, an index into `sources`.
    pub(super) from: Box<[u8]>,
    pub(super) targets: PackedRoots,
}

impl EdgeLog {
    /// Joins the logs of all workers. Returns `None` if any worker has no log.
    pub(super) fn join(logs: Vec<Option<EdgeLog>>) -> Option<EdgeLog> {
        let (mut blocks, mut claims) = (Vec::new(), Vec::new());
        for log in logs {
            let log = log?;
            blocks.extend(log.blocks);
            claims.extend(log.claims);
        }
        blocks.order_by(|block| block.cost);
        Some(EdgeLog { blocks, claims })
    }
}

/// One worker's part of the log.
pub(super) struct Recorder {
    filter: Repeatable,
    blocks: Vec<Block>,
    claim: Claim,
    bytes: usize,
    /// The worker's share of the memory, once that was probed.
    max_bytes: Option<usize>,
    /// The liveness facts of the current batch, and its transitions so far.
    facts: Box<Column<u64>>,
    from: Vec<u8>,
    targets: Vec<Root>,
}

impl Recorder {
    /// `None` if the search will not look for cycles.
    pub(super) fn new(job: &Job) -> Option<Recorder> {
        let is_needed =
            job.goal.mode != LivenessMode::LeaveOpen && !job.system.checks().acceptance.is_empty();
        is_needed.then(|| Recorder {
            filter: Repeatable::new(job),
            blocks: Vec::new(),
            claim: Claim::new(&job.budget),
            bytes: 0,
            max_bytes: None,
            facts: Box::new([0; BATCH]),
            from: Vec::new(),
            targets: Vec::new(),
        })
    }

    pub(super) fn begin(&mut self, expander: &mut Expander, states: &Columns) {
        self.from.clear();
        self.targets.clear();
        if self.filter.needs_facts() {
            expander.successors.facts(states, &mut self.facts);
        }
    }

    /// Takes transitions of the batch, with the roots of their targets.
    pub(super) fn add(&mut self, transitions: &Transitions, roots: &[Root]) {
        let mut end = self.from.len();
        self.from.resize(end + roots.len(), 0);
        self.targets.resize(end + roots.len(), 0);
        let steps = transitions.sources.iter().zip(&transitions.kinds);
        // Whether a transition is kept is unpredictable, so this has no branch.
        for ((source, kind), root) in steps.zip(roots) {
            (self.from[end], self.targets[end]) = (*source, *root);
            end += usize::from(self.filter.allows(self.facts[usize::from(*source)], *kind));
        }
        self.from.truncate(end);
        self.targets.truncate(end);
    }

    /// Takes the self-loops that were set aside, with the roots of the batch.
    pub(super) fn add_self_loops(&mut self, transitions: &Transitions, batch: &[Root]) {
        for &(source, kind) in &transitions.set_aside {
            if self.filter.allows(self.facts[usize::from(source)], kind) {
                self.from.push(source);
                self.targets.push(batch[usize::from(source)]);
            }
        }
    }

    /// Replaces the recorded roots, after the store has changed its encoding.
    pub(super) fn translate(&mut self, translator: &mut Translator) {
        for block in &mut self.blocks {
            for roots in [&mut block.sources, &mut block.targets] {
                self.bytes -= roots.bytes();
                roots.translate(translator);
                self.bytes += roots.bytes();
            }
        }
    }

    /// Ends the batch. `None` if the log is too large.
    pub(super) fn end(mut self, job: &Job, cost: Cost, batch: &[Root]) -> Option<Recorder> {
        if self.from.is_empty() {
            return Some(self);
        }
        // Keep only the states that have a recorded transition. `indices` maps an index in the batch to an index among those states.
        let (mut is_source, mut indices) = ([false; BATCH], [0_u8; BATCH]);
        self.from
            .iter()
            .for_each(|it| is_source[usize::from(*it)] = true);
        let (mut sources, mut count) = ([0; BATCH], 0);
        for ((root, is_source), index) in batch.iter().zip(is_source).zip(&mut indices) {
            (sources[count % BATCH], *index) = (*root, u8::try_from(count).unwrap_or(0));
            count += usize::from(is_source);
        }
        let block = Block {
            cost,
            sources: PackedRoots::of(&sources[..count]),
            from: self
                .from
                .iter()
                .map(|it| indices[usize::from(*it)])
                .collect(),
            targets: PackedRoots::of(&self.targets),
        };
        self.bytes +=
            size_of::<Block>() + block.sources.bytes() + block.from.len() + block.targets.bytes();
        if self.bytes > UNPROBED_BYTES {
            // The states need memory too, and so does the graph that is built from the log.
            self.max_bytes
                .get_or_insert_with(|| job.budget.spare() / 3 / job.threads);
        }
        let max = self
            .max_bytes
            .unwrap_or(usize::MAX)
            .min(MAX_BYTES / job.threads);
        self.blocks.push(block);
        (self.bytes <= max && self.claim.raise_to(self.bytes).is_ok()).then_some(self)
    }

    pub(super) fn into_log(self) -> EdgeLog {
        EdgeLog {
            blocks: self.blocks,
            claims: vec![self.claim],
        }
    }
}

/// Selects the transitions that some acceptance condition allows.
pub(super) struct Repeatable(Vec<Restriction>);

/// The part of a condition that concerns each single transition.
#[derive(Clone, Copy)]
struct Restriction {
    /// The facts that every state of the loop must have.
    with: u64,
    /// The facts that no state of the loop may have.
    without: u64,
    /// The marks that no transition of the loop may have.
    never: u32,
}

impl Restriction {
    fn implies(self, other: Restriction) -> bool {
        other.with & !self.with == 0
            && other.without & !self.without == 0
            && other.never & !self.never == 0
    }
}

impl Repeatable {
    pub(super) fn new(job: &Job) -> Repeatable {
        // A transition is kept if any restriction allows it, so a restriction that implies another restriction is redundant.
        let mut weakest: Vec<Restriction> = Vec::new();
        for condition in &job.system.checks().acceptance {
            let new = Restriction {
                with: condition.with,
                without: condition.without,
                never: condition.never,
            };
            if !weakest.iter().any(|it| new.implies(*it)) {
                weakest.retain(|it| !it.implies(new));
                weakest.push(new);
            }
        }
        Repeatable(weakest)
    }
}

impl Filter for Repeatable {
    fn needs_facts(&self) -> bool {
        self.0.iter().any(|it| it.with | it.without != 0)
    }

    #[inline]
    fn allows(&self, facts: u64, kind: TransitionLabel) -> bool {
        let allows = |it: &Restriction| {
            it.with & !facts | it.without & facts | u64::from(it.never & kind.marks) == 0
        };
        (kind.faults == 0) & self.0.iter().fold(false, |any, it| any | allows(it))
    }
}
