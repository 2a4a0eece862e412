//! Guesses from the shape of the code which threads of a file before format 6 are jobs or late callbacks.
//!
//! In such a file, [work](super::work) without the lock is only a warning, because the thread may lack `background`.
//! These guesses keep the files that 0.5.0 did not pass from passing. They can prevent a proof, and never support one.

pub mod callbacks;
pub mod jobs;
mod shared_holds;

use crate::program::Program;
use crate::program::guesses::Guesses;

impl Guesses {
    /// Those for a program.
    pub fn of(program: &Program) -> Guesses {
        Guesses {
            shared_work: program.shared_work(),
            sections: program.job_sections(),
            callbacks: program.callbacks(),
        }
    }
}
