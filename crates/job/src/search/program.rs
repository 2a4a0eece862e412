//! [`Program`]: the jobs as far as they bear on one goal.

use super::access::{Keys, Rows};
use super::goal::Goal;
use super::instruction::{Instruction, Live, StepNumber};
use super::reductions::Reductions;
use crate::design::Fault;
use crate::job::Trigger;
use crate::rules::MAX_ROWS;

#[derive(Debug, PartialEq)]
pub(super) struct Program {
    pub goal: Goal,
    pub jobs: Vec<CompiledJob>,
    pub faults: Vec<Fault>,
    pub per_piece_keys: Keys,
    pub expiring_keys: Keys,
    /// The rows of which a replica can show an old value that makes a difference.
    pub replicated_rows: Rows,
    /// Whether tokens or stamps need their ranks.
    pub has_counters: bool,
    /// Whether no step of one piece of work can affect another.
    pub has_independent_pieces: bool,
    pub reductions: Reductions,
}

#[derive(Debug, PartialEq)]
pub(super) struct CompiledJob {
    pub trigger: Trigger,
    /// The last is the end of the job, and has no instruction.
    pub steps: Vec<CompiledStep>,
    /// The keys that it does not unlock.
    pub kept_keys: Keys,
    /// For each row, the step whose change other work can miss.
    pub deciding_steps: [Option<StepNumber>; MAX_ROWS],
    /// The step that each piece of work must reach, or 0 if the goal requires none.
    pub required_step: StepNumber,
    /// Whether the goal can be reached through one of its workers.
    pub can_harm: bool,
    /// Whether its workers make any difference to the goal.
    pub is_relevant: bool,
}

/// The conditions are tested in the order of the fields.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Transaction {
    /// It is refused unless the worker holds these.
    pub guarding_keys: Keys,
    /// It is skipped if one of these is finished.
    pub pending_rows: Rows,
    /// It is skipped if the work is recorded.
    pub tests_record: bool,
    /// If this key is taken, it waits, unless it `is_try`.
    pub wanted_key: Keys,
    pub is_try: bool,
    /// It is refused unless these are current.
    pub compared_rows: Rows,
    /// It is refused if one of these has seen a higher token.
    pub fenced_rows: Rows,
    pub instructions: Vec<Instruction>,
}

#[derive(Debug, Default, PartialEq)]
pub(super) struct CompiledStep {
    pub number: StepNumber,
    pub transaction: Transaction,
    /// The rows of which it can show an old value.
    pub replicated_rows: Rows,
    /// Whether a late request can execute it.
    pub can_be_late: bool,
    /// Whether a late request without any effect can fail the attempt here.
    pub can_time_out: bool,
    /// What an attempt remembers before it.
    pub live: Live,
    /// What a late request remembers, which takes no further step.
    pub used: Live,
}

impl Program {
    /// Whether several workers of this job can have the same piece of work.
    pub(super) fn shares_pieces(&self, job: usize) -> bool {
        match self.jobs[job].trigger {
            Trigger::Request => false,
            Trigger::Message => self.faults.contains(&Fault::Redelivery),
            Trigger::Schedule => true,
        }
    }
}
