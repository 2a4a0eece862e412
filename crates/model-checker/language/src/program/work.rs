//! Which threads can be [at work](crate::analysis::work) under a lock.

use std::collections::{BTreeMap, BTreeSet};

use super::site::Site;
use super::{CodeId, LockId, Pc};

/// What a model says about the work of its threads.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Work {
    /// The threads that are declared `background`.
    pub background: BTreeSet<CodeId>,
    /// The other threads that may run beside a hold of their client without ever being at work.
    pub undeclared: BTreeSet<CodeId>,
    /// The code that may work under a lock without counting as at work.
    pub unclear: BTreeMap<Site, Unclear>,
    /// The threads and handlers whose work can differ from their client's hold.
    pub workers: BTreeSet<(CodeId, LockId)>,
    /// For each of them that has a `hold while`, the number of that belief among those of its client.
    pub beliefs: BTreeMap<(CodeId, LockId), usize>,
    /// What their `want`s, `under`s and `drop`s do.
    pub changes: BTreeMap<Site, Change>,
}

impl Work {
    /// The changes of a routine for a lock.
    pub fn changes_of(&self, code: CodeId, lock: LockId) -> impl Iterator<Item = Change> {
        let own = self
            .changes
            .range((code, 0, LockId(0))..=(code, Pc::MAX, LockId::MAX));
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
    /// `hold`, with whether its timer runs.
    Holds(bool),
    /// Whether that timer runs from now on.
    Timer(bool),
    /// `under`.
    Joins {
        /// Whether it can be outside every section from `want` to `drop`, so that its work outlasts those.
        is_outer: bool,
    },
    /// `under` directly after `want`. It begins work only if the client already holds.
    JoinsIfHeld,
    /// `want`, unless it nests in the thread's own `hold`.
    Asks,
    /// The `drop` of an inner section. The work that the thread has inherited, or begun by `under`, goes on.
    Resumes,
    /// Any other `drop`, unless it nests in the thread's own `hold`.
    Ends,
}

impl Change {
    /// Whether it is that of an `under`.
    pub fn is_under(self) -> bool {
        matches!(self, Change::Joins { .. } | Change::JoinsIfHeld)
    }
}

/// Why code may work under a lock without counting as at work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unclear {
    /// The `under` is in a `background` thread.
    Background,
    /// No client on the node of the `under` has a `hold`.
    NoHolder,
    /// Several do, and its own client does not.
    SeveralHolders,
    /// The thread that begins here names or inherits another lock of its client, but not this one.
    Unstated,
}
