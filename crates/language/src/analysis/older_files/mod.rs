//! Guesses from the shape of the code which threads of a file before format 6 are jobs or late callbacks.
//!
//! In such a file, [work](super::work) without the lock is only a warning, because the thread may lack `background`.
//! These guesses keep the files that 0.5.0 did not pass from passing. They can prevent a proof, and never support one.

pub mod callbacks;
pub mod jobs;
mod shared_holds;

use std::collections::{BTreeMap, BTreeSet};

use super::missing_annotations::Site;
use crate::program::annotations::locks_at;
use crate::program::{CodeId, LockId, Pc, Program};
use callbacks::Callback;

/// Empty since format 6.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Guesses {
    /// Where a thread relies on a hold that another thread can end.
    pub shared_work: BTreeSet<Site>,
    /// The yield points of the threads whose [section](jobs) other code can hide, and whether each is inside it.
    pub sections: BTreeMap<Site, bool>,
    /// The releases of [`callbacks`].
    pub callbacks: BTreeMap<Site, Callback>,
}

impl Guesses {
    /// Those for a program.
    pub fn of(program: &Program) -> Guesses {
        Guesses {
            shared_work: program.shared_work(),
            sections: program.job_sections(),
            callbacks: program.callbacks(),
        }
    }

    /// The locks whose shared hold an instruction relies on.
    pub fn shared_work_at(&self, code: CodeId, pc: Pc) -> impl Iterator<Item = LockId> {
        locks_at(&self.shared_work, code, pc)
    }
}
