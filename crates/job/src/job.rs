//! [`Job`]: a trigger and its steps. `Display` prints the line that `parse` reads.

use std::fmt;

use indexmap::IndexSet;

use crate::operation::Operation;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Job {
    pub trigger: Trigger,
    pub steps: Vec<Step>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Trigger {
    Request,
    Message,
    Schedule,
}

/// One operation, or several of the database in one transaction.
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

impl Trigger {
    pub(crate) const ALL: [Trigger; 3] = [Trigger::Request, Trigger::Message, Trigger::Schedule];

    /// The word after `on`.
    pub(crate) fn word(self) -> &'static str {
        match self {
            Trigger::Request => "request",
            Trigger::Message => "message",
            Trigger::Schedule => "schedule",
        }
    }

    /// What one piece of work is called.
    pub(crate) fn piece(self) -> &'static str {
        match self {
            Trigger::Schedule => "scheduled run",
            other => other.word(),
        }
    }

    /// Whether a failed attempt starts again.
    pub fn retries(self) -> bool {
        self != Trigger::Request
    }
}

impl Step {
    pub(crate) fn of(operation: Operation) -> Step {
        Step {
            operations: vec![operation],
        }
    }

    pub(crate) fn has(&self, test: impl Fn(&Operation) -> bool) -> bool {
        self.operations.iter().any(test)
    }

    pub(crate) fn locked_key(&self) -> Option<&str> {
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

    /// The read on which an operation at this position builds. Without one, a write of the row is blind.
    pub(crate) fn last_read(&self, row: &String, position: Position) -> Option<Position> {
        let reads = |other: &Position| self.at(*other).read_rows().contains(row);
        self.before(position).filter(reads).last()
    }

    /// The rows that an attempt has read before this position.
    pub(crate) fn known_rows(&self, position: Position) -> IndexSet<&String> {
        let earlier = self.before(position).map(|other| self.at(other));
        earlier.flat_map(Operation::read_rows).collect()
    }

    /// The rows whose read a write or `fill cache` at this position builds on.
    pub(crate) fn basis(&self, position: Position) -> IndexSet<&String> {
        let (operation, mut rows) = (self.at(position), self.known_rows(position));
        rows.retain(|row| {
            *operation == Operation::FillCache || operation.written_rows().contains(row)
        });
        rows
    }

    /// The rows whose read a `delete` or `ensure` at this position relies on.
    pub(crate) fn deleted_after_read(&self, position: Position) -> IndexSet<&String> {
        let (operation, mut rows) = (self.at(position), self.known_rows(position));
        rows.retain(|row| operation.is_idempotent() && operation.changed_rows().contains(row));
        rows
    }

    /// The rows on whose last read a call or a change at this position may depend. It leaves out those that `lost-update`
    /// judges.
    pub(crate) fn acted_on(&self, position: Position) -> IndexSet<&String> {
        let mut rows = &self.known_rows(position) - &self.deleted_after_read(position);
        let is_written =
            |row| self.steps[position.step].has(|other| other.written_rows().contains(row));
        rows.retain(|row| self.at(position).is_effect() && !is_written(*row));
        rows
    }

    /// The change of this row that other work can miss: the first after a read of the row, or else the first.
    pub(crate) fn deciding_change(&self, row: &String) -> Option<Position> {
        let changes = || {
            self.positions()
                .filter(|position| self.at(*position).changed_rows().contains(row))
        };
        let after_read = changes().find(|position| self.last_read(row, *position).is_some());
        after_read.or_else(|| changes().next())
    }

    /// Whether the operation is a write that builds on a read.
    pub(crate) fn is_update(&self, position: Position) -> bool {
        self.at(position).is_write() && !self.basis(position).is_empty()
    }

    /// Whether the operation does harm if it happens twice for one piece of work.
    pub(crate) fn must_not_repeat(&self, position: Position) -> bool {
        let operation = self.at(position);
        self.is_update(position)
            || operation.is_additive()
            || operation.is_call() && !operation.has_key()
    }

    /// The rows that the operation writes without having read them.
    pub(crate) fn blind_rows(&self, position: Position) -> impl Iterator<Item = &String> {
        let written = self.at(position).written_rows().iter();
        written.filter(move |row| self.last_read(row, position).is_none())
    }

    /// The rows in which the operation can replace newer data. In a transaction with an update there is none, because
    /// `lost-update` judges its order.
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

    pub(crate) fn held_keys(&self, step: usize) -> Vec<&str> {
        self.held_locks(step)
            .into_iter()
            .filter_map(Operation::locked_key)
            .collect()
    }

    /// The key that a bare `unlock` would release at this step: that of a plain `lock`, or else the last one.
    pub(crate) fn implied_key(&self, step: usize) -> &str {
        let held = self.held_keys(step);
        held.last()
            .filter(|_| !held.contains(&""))
            .copied()
            .unwrap_or_default()
    }

    /// The keys in the database without which this step is refused.
    pub(crate) fn guarding_keys(&self, step: usize) -> impl Iterator<Item = &str> {
        let is_guarded = self.steps[step].has(Operation::uses_database);
        let held = self.held_locks(step).into_iter();
        held.filter(move |lock| is_guarded && lock.is_advisory_lock())
            .filter_map(Operation::locked_key)
    }

    /// Whether it ends without an `unlock` of this key.
    pub(crate) fn leaves_taken(&self, key: &str) -> bool {
        self.held_keys(self.steps.len()).contains(&key)
    }

    /// The keys that it takes before this step, whether or not it has released them.
    pub(crate) fn granted_keys(&self, step: usize) -> impl Iterator<Item = &str> {
        self.steps[..step].iter().filter_map(Step::locked_key)
    }

    pub fn takes_lock(&self) -> bool {
        self.granted_keys(self.steps.len()).next().is_some()
    }

    /// Whether it waits for a key while it holds another.
    pub fn nests_locks(&self) -> bool {
        let mut steps = self.steps.iter().enumerate();
        steps.any(|(index, step)| step.awaited_key().is_some() && !self.held_keys(index).is_empty())
    }

    /// The keys at which it acknowledges its message if they are taken.
    pub(crate) fn skipping_keys(&self) -> impl Iterator<Item = &str> {
        let tries = self
            .operations()
            .filter(|operation| operation.is_try() && self.trigger == Trigger::Message);
        tries.filter_map(Operation::locked_key)
    }
}

/// The indexes of the jobs in which another piece of work than that of `own` changes the row. All workers of a scheduled job
/// have the same piece.
pub(crate) fn rivals<'a>(
    jobs: &'a [Job],
    own: &'a Job,
    row: &'a String,
) -> impl Iterator<Item = usize> {
    (0..jobs.len()).filter(move |index| {
        let other = &jobs[*index];
        other.changes(row) && (own.trigger != Trigger::Schedule || !std::ptr::eq(own, other))
    })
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
        write!(f, "on {}: {}", self.trigger.word(), steps.join("; "))
    }
}
