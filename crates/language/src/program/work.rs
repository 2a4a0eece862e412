//! Which threads can be [at work](crate::analysis::work) under a lock.

use std::collections::{BTreeMap, BTreeSet};

use super::site::Site;
use super::{CodeId, LockId};

/// What a model says about the work of its threads.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Work {
    /// Whether work without the lock is a violation. Before format 6 it only prevents a proof.
    pub is_enforced: bool,
    /// The threads that are declared `background`.
    pub background: BTreeSet<CodeId>,
    /// The other threads that may run beside a hold of their client without ever being at work.
    pub undeclared: BTreeSet<CodeId>,
    /// The threads whose work can differ from their client's hold.
    pub workers: BTreeSet<(CodeId, LockId)>,
    /// For each of them that has a `hold while`, the number of that belief among those of its client.
    pub beliefs: BTreeMap<(CodeId, LockId), usize>,
    /// What their `want`s, `under`s and `drop`s do.
    pub changes: BTreeMap<Site, Change>,
}

/// A change in whether a thread is at work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    /// `hold`, with whether its timer runs.
    Holds(bool),
    /// Whether that timer runs from now on.
    Timer(bool),
    /// `under`.
    Joins,
    /// `under` directly after `want`. The thread is at work only if its client already holds.
    JoinsIfHeld,
    /// `drop` or `want`, other than those of an inner section.
    Ends,
}
