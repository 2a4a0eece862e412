//! What is [guessed](crate::analysis::older_files) about the threads of a file before format 6.

use std::collections::{BTreeMap, BTreeSet};

use super::site::{Site, locks_at};
use super::{CodeId, LockId, Pc};

/// Empty since format 6.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Guesses {
    /// Where a thread relies on a hold that another thread can end.
    pub shared_work: BTreeSet<Site>,
    /// The yield points of the threads whose [section](crate::analysis::older_files::jobs) other code can hide, and whether each is inside it.
    pub sections: BTreeMap<Site, bool>,
    /// The releases of [callbacks](crate::analysis::older_files::callbacks).
    pub callbacks: BTreeMap<Site, Callback>,
}

impl Guesses {
    /// The locks whose shared hold an instruction relies on.
    #[inline]
    pub fn shared_work_at(&self, code: CodeId, pc: Pc) -> impl Iterator<Item = LockId> {
        locks_at(&self.shared_work, code, pc)
    }
}

/// What a callback's release depends on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Callback {
    /// The notices that can cause it.
    pub notices: BTreeSet<u8>,
    /// Whether the callback is unrelated to its client's hold: it cannot end that hold, and no holder starts it.
    pub ignores_hold: bool,
    /// Whether it ends the hold without telling a contender that may be at work.
    pub interrupts_work: bool,
}
