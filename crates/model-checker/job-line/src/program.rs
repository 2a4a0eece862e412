//! [`Program`]: the compiled form of jobs, which the search executes.
//!
//! Names are replaced by numbers, and everything that follows from the order of the steps is computed in advance.
//!
//! An *attempt* is one try of a worker to run its job. A *clock* is a sequence of events whose order matters: the fencing tokens,
//! the grants of one lock, or the versions of one row. A *stamp* is a position in that sequence.
//!
//! A *unit of work* is one request, message or scheduled run. A *key* is the name of a lock. A write is *blind* if the job has not
//! read the row before. A *cell* stores what one step of one unit of work has added to a row or sent in a call.

use crate::job::Job;
use crate::trigger::Trigger;

pub const MAX_KEYS: usize = 8;
pub const MAX_ROWS: usize = 12;

/// One clock for the tokens, one for each key and one for each row.
pub const MAX_CLOCKS: usize = 1 + MAX_KEYS + MAX_ROWS;

/// A set of rows, with one bit for each row.
pub type Rows = u16;
/// A set of keys, with one bit for each key.
pub type Keys = u8;
/// A set of indexes into [`Program::clocks`].
pub type Clocks = u32;

#[derive(Debug)]
pub struct Program {
    pub jobs: Vec<Routine>,
    pub rows: Vec<Row>,
    pub keys: Vec<String>,
    /// The keys of which each unit of work has its own instance.
    pub per_unit_keys: Keys,
    /// The keys of a `try lock`. No other step can observe that a key has outlived its holder.
    pub tried_keys: Keys,
    pub clocks: Vec<Clock>,
}

#[derive(Debug)]
pub struct Row {
    pub name: String,
    pub is_per_unit: bool,
    /// The clock that counts its changes, if a blind write depends on a read of this row.
    pub version_clock: Option<usize>,
    /// The clocks by which a blind write of this row can be too old.
    pub watched: Clocks,
}

/// Events whose order a step or a property compares.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Clock {
    /// The fencing tokens.
    Tokens,
    /// The grants of this key.
    Grants(usize),
    /// The changes of this row.
    Versions(usize),
}

/// One job.
#[derive(Debug)]
pub struct Routine {
    /// The job with its steps in the order of execution, which is the order of `steps`.
    pub source: Job,
    pub trigger: Trigger,
    pub steps: Vec<Step>,
    /// One entry for each call, and for each row of an `insert`, `increment` or `decrement`.
    pub cells: Vec<Cell>,
    /// The number of steps up to the last change or call that must not be lost.
    pub required_steps: usize,
    /// The keys that the job never unlocks.
    pub kept_keys: Keys,
    /// The rows that a scheduled job reads with `read pending`.
    pub polled_rows: Rows,
    pub replicated_rows: Rows,
    pub has_write: bool,
    pub shared: Shared,
}

/// What a job has in common with other units of work.
#[derive(Debug)]
pub struct Shared {
    pub rows: Rows,
    pub changed_rows: Rows,
    pub keys: Keys,
    pub uses_cache: bool,
}

/// What one step of one unit of work adds to a row, or sends to a receiver.
#[derive(Clone, Copy, Debug)]
pub enum Cell {
    Item { row: usize, is_later_unit: bool },
    Call { may_be_lost: bool },
}

/// One transaction, call, or operation on a lock or on the cache.
#[derive(Debug, Default)]
pub struct Step {
    /// The step happens only if all conditions hold. They are tested before any instruction.
    pub conditions: Vec<Condition>,
    pub instructions: Vec<Instruction>,
    /// The rows that the step reads from a replica.
    pub replicated_rows: Rows,
    pub changed_rows: Rows,
    /// Whether the step has a change that follows a read of any row.
    pub changes_after_read: bool,
    /// Whether the step has a change or a call.
    pub is_effect: bool,
    /// Whether the step is a `lock` or an `unlock`.
    pub uses_lock: bool,
}

impl Step {
    /// The key of a `lock`, or the empty set.
    #[inline]
    pub fn locked_key(&self) -> Keys {
        match self.instructions[..] {
            [Instruction::Lock { key, .. }] => key,
            _ => 0,
        }
    }

    #[inline]
    pub fn is_unlock(&self) -> bool {
        matches!(self.instructions[..], [Instruction::Unlock(_)])
    }

    /// Whether a lock in the database protects the step.
    #[inline]
    pub fn is_guarded(&self) -> bool {
        matches!(self.conditions[..], [Condition::Connected(_), ..])
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Condition {
    /// The attempt still holds these locks in the database.
    Connected(Keys),
    KeyIsFree {
        key: Keys,
        is_try: bool,
    },
    NotRecorded,
    NotFinished(Rows),
    Unchanged(Rows),
    /// The row has not seen a higher token.
    TokenIsNewest(usize),
}

#[derive(Clone, Copy, Debug)]
pub enum Instruction {
    /// Takes the key, and gets a new stamp from each of these clocks.
    Lock {
        key: Keys,
        clocks: Clocks,
    },
    Unlock(Keys),
    Read(Rows),
    StoreToken(usize),
    Change(Change),
    Call {
        id: u16,
        cell: usize,
        ignores_repeats: bool,
    },
    Record,
    /// Stores an entry that is a copy of these rows. An entry with a lifetime has no rows, because it cannot stay stale.
    FillCache(Rows),
    DeleteCache,
}

/// The change of one row.
#[derive(Clone, Copy, Debug)]
pub struct Change {
    /// The id of this change. It differs from the id of every other change and call, and is never 0.
    pub id: u16,
    pub row: usize,
    pub kind: ChangeKind,
    /// Whether the attempt has read this row before.
    pub follows_read: bool,
}

#[derive(Clone, Copy, Debug)]
pub enum ChangeKind {
    /// A `write`. It stores in the row the attempt's stamps for the clocks in `stored`. For the clocks in `compared`, the
    /// attempt's stamps must not be older than the row's stamps.
    Write {
        stored: Clocks,
        compared: Clocks,
    },
    Set,
    Delete,
    Ensure,
    /// `insert`, `increment` or `decrement`.
    Add {
        cell: usize,
        is_later_unit: bool,
    },
}

/// The index of each member of a set.
#[inline]
pub fn members(set: impl Into<u32>) -> impl Iterator<Item = usize> {
    let mut rest = set.into();
    std::iter::from_fn(move || {
        let lowest = (rest != 0).then(|| rest.trailing_zeros() as usize)?;
        rest &= rest - 1;
        Some(lowest)
    })
}
