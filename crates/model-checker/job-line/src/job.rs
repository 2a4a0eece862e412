//! [`Job`]: a trigger and its steps. `Display` prints the line that `parse` reads.
//!
//! A job's *line* is its text, such as `on request: lock; read row; write row; unlock`. A *step* is the part between two semicolons,
//! and has one operation or several operations in one transaction. The *trigger* says what starts the job. A *unit of work* is one
//! request, message or scheduled run. An *attempt* is one try of a worker to run its job. A *key* is the name of a lock. The key of a
//! plain `lock` is the empty string, and a *bare* `unlock` does not name its key.

use std::fmt;

use indexmap::IndexSet;

use crate::operation::Operation;
use crate::trigger::Trigger;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Job {
    pub trigger: Trigger,
    pub steps: Vec<Step>,
}

/// One operation, or several database operations in one transaction.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Step {
    pub operations: Vec<Operation>,
}

/// The place of an operation in its job. The order is that of execution.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Position {
    pub step: usize,
    pub operation: usize,
}

impl Position {
    pub(crate) fn start_of(step: usize) -> Position {
        Position { step, operation: 0 }
    }
}

impl Step {
    pub(crate) fn of(operation: Operation) -> Step {
        Step {
            operations: vec![operation],
        }
    }

    pub fn has(&self, test: impl Fn(&Operation) -> bool) -> bool {
        self.operations.iter().any(test)
    }

    pub fn locked_key(&self) -> Option<&str> {
        self.operations[0].locked_key()
    }

    pub(crate) fn awaited_key(&self) -> Option<&str> {
        self.operations[0].awaited_key()
    }
}

impl Job {
    pub fn operations(&self) -> impl Iterator<Item = &Operation> {
        self.steps.iter().flat_map(|step| &step.operations)
    }

    pub(crate) fn positions(&self) -> impl Iterator<Item = Position> {
        self.steps.iter().enumerate().flat_map(|(step, own)| {
            (0..own.operations.len()).map(move |operation| Position { step, operation })
        })
    }

    pub(crate) fn at(&self, position: Position) -> &Operation {
        &self.steps[position.step].operations[position.operation]
    }

    pub(crate) fn before(&self, position: Position) -> impl Iterator<Item = Position> {
        self.positions().take_while(move |other| *other < position)
    }

    /// The last read of the row before this position. If there is no such read, a write of the row is *blind*.
    pub(crate) fn last_read(&self, row: &String, position: Position) -> Option<Position> {
        let reads = |other: &Position| self.at(*other).read_rows().contains(row);
        self.before(position).filter(reads).last()
    }

    /// The rows that an attempt has read before this position.
    pub(crate) fn known_rows(&self, position: Position) -> IndexSet<&String> {
        let earlier = self.before(position).map(|other| self.at(other));
        earlier.flat_map(Operation::read_rows).collect()
    }

    /// The rows that the operation replaces after the attempt has read them.
    pub(crate) fn replaced_after_read(&self, position: Position) -> impl Iterator<Item = &String> {
        let operation = self.at(position);
        let replaces = operation.is_write() || operation.has_verb(&["set", "delete"]);
        (operation.changed_rows().iter())
            .filter(move |row| replaces && self.last_read(row, position).is_some())
    }

    /// Whether the operation is a read-modify-write.
    pub(crate) fn is_update(&self, position: Position) -> bool {
        self.at(position).is_write() && self.replaced_after_read(position).next().is_some()
    }

    /// Whether it is a violation if the operation happens twice for one unit of work.
    pub(crate) fn must_not_repeat(&self, position: Position) -> bool {
        match self.at(position) {
            Operation::Call {
                with_key,
                at_least_once,
                ..
            } => !with_key && !at_least_once,
            other => other.is_additive() || self.is_update(position),
        }
    }

    /// The rows for which a scheduled job polls.
    pub(crate) fn polled_rows(&self) -> impl Iterator<Item = &String> {
        let pending = self.operations().flat_map(Operation::pending_rows);
        pending.filter(|_| self.trigger.is_schedule())
    }

    /// The rows that the operation writes without having read them.
    pub(crate) fn blind_rows(&self, position: Position) -> impl Iterator<Item = &String> {
        let written = self.at(position).written_rows().iter();
        written.filter(move |row| self.last_read(row, position).is_none())
    }

    /// The rows in which the operation can replace newer data. The list is empty in a transaction with a read-modify-write, because
    /// `lost-update` judges the order of that transaction.
    pub(crate) fn overwritten_rows(&self, position: Position) -> &[String] {
        let mut transaction = self.positions().filter(|other| other.step == position.step);
        if transaction.any(|other| self.is_update(other)) {
            &[]
        } else {
            self.at(position).written_rows()
        }
    }

    pub(crate) fn changes(&self, row: &String) -> bool {
        self.operations()
            .any(|operation| operation.changed_rows().contains(row))
    }

    /// The operations `lock` whose keys an attempt believes to hold before this step.
    pub(crate) fn held_locks(&self, step: usize) -> Vec<&Operation> {
        let mut held = Vec::<&Operation>::new();
        for earlier in self.steps[..step].iter().flat_map(|own| &own.operations) {
            held.retain(|lock| lock.locked_key() != earlier.unlocked_key());
            held.extend(earlier.locked_key().map(|_| earlier));
        }
        held
    }

    pub fn held_keys(&self, step: usize) -> Vec<&str> {
        self.held_locks(step)
            .into_iter()
            .filter_map(Operation::locked_key)
            .collect()
    }

    /// The key that a bare `unlock` would release at this step: the key of a plain `lock`, or else the key that was taken last.
    pub(crate) fn implied_key(&self, step: usize) -> &str {
        let held = self.held_keys(step);
        held.last()
            .filter(|_| !held.contains(&""))
            .copied()
            .unwrap_or_default()
    }

    /// The keys of the advisory locks in the database without which this step is rejected.
    pub(crate) fn guarding_keys(&self, step: usize) -> impl Iterator<Item = &str> {
        let is_guarded = self.steps[step].has(Operation::uses_database);
        let held = self.held_locks(step).into_iter();
        held.filter(move |lock| is_guarded && lock.is_advisory_lock())
            .filter_map(Operation::locked_key)
    }

    /// The keys that the job takes before this step, whether or not it has released them.
    pub(crate) fn granted_keys(&self, step: usize) -> impl Iterator<Item = &str> {
        self.steps[..step].iter().filter_map(Step::locked_key)
    }

    pub fn takes_lock(&self) -> bool {
        self.granted_keys(self.steps.len()).next().is_some()
    }

    /// Whether the job waits for a key while it holds another key.
    pub fn nests_locks(&self) -> bool {
        let mut steps = self.steps.iter().enumerate();
        steps.any(|(index, step)| step.awaited_key().is_some() && !self.held_keys(index).is_empty())
    }
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let operations = Vec::from_iter(self.operations.iter().map(Operation::to_string));
        f.write_str(&operations.join(" and "))
    }
}

impl fmt::Display for Job {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let steps = Vec::from_iter(self.steps.iter().map(Step::to_string));
        write!(f, "on {}: {}", self.trigger.words(), steps.join("; "))
    }
}
