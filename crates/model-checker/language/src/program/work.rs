//! Stores which threads can be in the critical section of a lock, and where they enter and leave it.
//!
//! A thread in the critical section is *at work*. [The analysis](crate::analysis::work) that computes this data has the exact
//! rules. They refer to the annotations in a client's code: `want` asks for a lock, `hold` and `drop` begin and end the client's
//! belief that it holds the lock (its *hold*), and `under` relies on a lock that the client already has. A thread also *inherits*
//! work if it is started by code that holds the lock.
//!
//! A *section* is the code from a `want` to its `drop`, and an *inner* section is nested in another hold of the same lock.
//! A *routine* (`CodeId`) is the code of one thread or handler. A `Site` is a tuple of a routine, a position in it, and a lock.

use std::collections::{BTreeMap, BTreeSet};

use super::site::Site;
use super::{CodeId, LockId, Pc};

/// What a model says about the work of its threads.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Work {
    /// The threads that are declared `background`, and so are never at work.
    pub background: BTreeSet<CodeId>,
    /// The threads that are not declared `background`, but may run during a hold of their client without ever being at work.
    pub undeclared: BTreeSet<CodeId>,
    /// The code that may work under a lock without counting as at work.
    pub unclear: BTreeMap<Site, Unclear>,
    /// The threads and handlers whose work can differ from their client's hold.
    pub workers: BTreeSet<(CodeId, LockId)>,
    /// For each of the `workers` that has a `hold while TIMER`, the index of that hold among the timer-limited holds of its
    /// client.
    pub beliefs: BTreeMap<(CodeId, LockId), usize>,
    /// The effect of each `want`, `under` and `drop` in the `workers`.
    pub changes: BTreeMap<Site, Change>,
}

impl Work {
    /// Returns the changes that a routine's annotations make to its work under this lock.
    pub fn changes_of(&self, code: CodeId, lock: LockId) -> impl Iterator<Item = Change> {
        let own = self
            .changes
            .range((code, 0, LockId(0))..=(code, Pc::MAX, LockId::MAX));
        // Each entry is a site and its change, and `it.0.2` is the lock of the site.
        own.filter(move |it| it.0.2 == lock).map(|it| *it.1)
    }

    /// Whether a routine has an inner section. Its `want`s then do not interrupt its outer work.
    pub fn has_inner_section(&self, code: CodeId, lock: LockId) -> bool {
        self.changes_of(code, lock).any(|it| it == Change::Resumes)
    }
}

/// A change in whether a thread is at work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    /// The thread executes `hold`. The flag is false if the `hold` has a `while` timer that is not running.
    Holds(bool),
    /// The timer of the thread's `hold while` has started (true) or stopped (false).
    Timer(bool),
    /// The thread executes `under`.
    Joins {
        /// Whether the `under` can be outside every section from `want` to `drop`, so that its work outlasts those sections.
        is_outer: bool,
    },
    /// The thread executes `under` directly after `want`. This begins work only if the client already holds the lock.
    JoinsIfHeld,
    /// The thread executes a `want` that is not nested in its own `hold`.
    Asks,
    /// The `drop` of an inner section. The work that the thread has inherited, or begun by `under`, goes on.
    Resumes,
    /// The thread executes any other `drop` that is not nested in its own `hold`.
    Ends,
}

impl Change {
    /// Whether an `under` causes this change.
    pub fn is_under(self) -> bool {
        matches!(self, Change::Joins { .. } | Change::JoinsIfHeld)
    }
}

/// Why code may work under a lock without counting as at work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unclear {
    /// The `under` is in a `background` thread.
    Background,
    /// The `under` is in a client without a `hold`, and no other client on the same node (machine) has a `hold` either.
    NoHolder,
    /// The `under` is in a client without a `hold`, and several other clients on the same node have a `hold`.
    SeveralHolders,
    /// The thread that begins here names or inherits another lock of its client, but not this lock.
    Unstated,
}
