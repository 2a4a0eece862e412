//! [`Job`]: a trigger and its steps. `Display` prints the line that `parse` reads.

use std::fmt;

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

/// The key of a plain `lock` is empty.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Operation {
    Lock {
        key: String,
    },
    Unlock {
        key: String,
    },
    Read {
        rows: Vec<String>,
        from_replica: bool,
        with_token: bool,
    },
    Write {
        rows: Vec<String>,
        if_unchanged: bool,
        with_token: bool,
    },
    SkipIfDone,
    MarkDone,
    Claim,
    Call {
        /// `call` or `publish`, which mean the same.
        verb: &'static str,
        receiver: String,
        with_key: bool,
    },
    FillCache,
    DeleteCache,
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

impl Operation {
    pub(crate) fn locked_key(&self) -> Option<&str> {
        match self {
            Operation::Lock { key } => Some(key),
            _ => None,
        }
    }

    pub(crate) fn read_rows(&self) -> &[String] {
        match self {
            Operation::Read { rows, .. } => rows,
            _ => &[],
        }
    }

    pub(crate) fn written_rows(&self) -> &[String] {
        match self {
            Operation::Write { rows, .. } => rows,
            _ => &[],
        }
    }

    pub(crate) fn rows(&self) -> impl Iterator<Item = &String> {
        self.read_rows().iter().chain(self.written_rows())
    }

    pub fn has_token(&self) -> bool {
        matches!(
            self,
            Operation::Read {
                with_token: true,
                ..
            } | Operation::Write {
                with_token: true,
                ..
            }
        )
    }

    pub(crate) fn is_from_replica(&self) -> bool {
        matches!(
            self,
            Operation::Read {
                from_replica: true,
                ..
            }
        )
    }

    pub(crate) fn tests_record(&self) -> bool {
        matches!(self, Operation::SkipIfDone | Operation::Claim)
    }

    pub(crate) fn sets_record(&self) -> bool {
        matches!(self, Operation::MarkDone | Operation::Claim)
    }

    pub(crate) fn uses_record(&self) -> bool {
        self.tests_record() || self.sets_record()
    }

    pub(crate) fn uses_lock(&self) -> bool {
        matches!(self, Operation::Lock { .. } | Operation::Unlock { .. })
    }

    pub(crate) fn uses_cache(&self) -> bool {
        matches!(self, Operation::FillCache | Operation::DeleteCache)
    }

    pub(crate) fn is_write(&self) -> bool {
        matches!(self, Operation::Write { .. })
    }

    pub(crate) fn is_call(&self) -> bool {
        matches!(self, Operation::Call { .. })
    }

    /// Whether a piece of work is incomplete without it.
    pub(crate) fn is_effect(&self) -> bool {
        self.is_write() || self.is_call()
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

    fn before(&self, position: Position) -> impl Iterator<Item = Position> {
        self.positions().take_while(move |other| *other < position)
    }

    /// The read on which an operation at this position builds. Without one, a write of the row is blind.
    pub(crate) fn last_read(&self, row: &String, position: Position) -> Option<Position> {
        let reads = |other: &Position| self.at(*other).read_rows().contains(row);
        self.before(position).filter(reads).last()
    }

    /// The row that `fill cache` would copy at this position.
    pub(crate) fn last_read_row(&self, position: Position) -> Option<&String> {
        let reads = self.before(position).map(|other| self.at(other));
        reads.flat_map(Operation::read_rows).last()
    }

    /// The rows whose read the operation at this position builds on.
    pub(crate) fn basis(&self, position: Position) -> Vec<&String> {
        let operation = self.at(position);
        let copied = (*operation == Operation::FillCache).then(|| self.last_read_row(position));
        let written = operation.written_rows().iter();
        let updated = written.filter(|row| self.last_read(row, position).is_some());
        updated.chain(copied.flatten()).collect()
    }

    /// Whether the operation is a write that builds on a read.
    pub(crate) fn is_update(&self, position: Position) -> bool {
        self.at(position).is_write() && !self.basis(position).is_empty()
    }

    /// Whether the operation does harm if it happens twice for one piece of work.
    pub(crate) fn must_not_repeat(&self, position: Position) -> bool {
        self.is_update(position)
            || matches!(
                self.at(position),
                Operation::Call {
                    with_key: false,
                    ..
                }
            )
    }

    /// The rows that the operation writes blind.
    pub(crate) fn blind_rows(&self, position: Position) -> impl Iterator<Item = &String> {
        let written = self.at(position).written_rows().iter();
        written.filter(move |row| self.last_read(row, position).is_none())
    }

    /// Whether an operation after this position builds on the newest read of the row up to it.
    pub(crate) fn is_read_needed(&self, row: &String, position: Position) -> bool {
        self.positions().any(|later| {
            later > position
                && self.basis(later).contains(&row)
                && self.last_read(row, later) <= Some(position)
        })
    }

    /// The keys that an attempt believes to hold before this step.
    pub(crate) fn held_keys(&self, step: usize) -> Vec<&str> {
        let mut held = Vec::new();
        for earlier in &self.steps[..step] {
            match &earlier.operations[0] {
                Operation::Lock { key } => held.push(key.as_str()),
                Operation::Unlock { key } => held.retain(|other| other != key),
                _ => {}
            }
        }
        held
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
        steps.any(|(index, step)| step.locked_key().is_some() && !self.held_keys(index).is_empty())
    }
}

/// "lock", or "lock a".
pub(crate) fn with_key_name(word: &str, key: &str) -> String {
    format!("{word} {key}").trim_end().to_owned()
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let clause = |is_there: bool, words| if is_there { words } else { "" };
        let token = clause(self.has_token(), " with token");
        f.write_str(&match self {
            Operation::Lock { key } => with_key_name("lock", key),
            Operation::Unlock { key } => with_key_name("unlock", key),
            Operation::Read { rows, .. } => {
                let source = clause(self.is_from_replica(), " from replica");
                format!("read {}{source}{token}", rows.join(", "))
            }
            Operation::Write {
                rows, if_unchanged, ..
            } => {
                let condition = clause(*if_unchanged, " if unchanged");
                format!("write {}{condition}{token}", rows.join(", "))
            }
            Operation::SkipIfDone => "skip if done".to_owned(),
            Operation::MarkDone => "mark done".to_owned(),
            Operation::Claim => "claim".to_owned(),
            Operation::Call {
                verb,
                receiver,
                with_key,
            } => format!("{verb} {receiver}{}", clause(*with_key, " with key")),
            Operation::FillCache => "fill cache".to_owned(),
            Operation::DeleteCache => "delete cache".to_owned(),
        })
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
        write!(f, "on {}: {}", self.trigger.word(), steps.join("; "))
    }
}
