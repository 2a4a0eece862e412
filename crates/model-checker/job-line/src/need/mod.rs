//! What the real system must do for a [`Proof`] about jobs to hold.
//!
//! Each function of the other files returns one condition, or nothing if the proof does not rely on that condition.
//! The runner in the root's `tests/storage/` looks for phrases of these sentences, and ignores every condition that
//! a report leaves out.

mod isolation;
mod locks;
mod proof;
mod repeats;
mod rows;

pub use proof::{Coverage, Proof};

impl Proof {
    /// One sentence or two for each condition, in the order of a report.
    pub fn needs(&self) -> Vec<String> {
        let all = [
            locks::needs(self),
            isolation::needs(self),
            rows::needs(self),
            repeats::needs(self),
        ];
        all.concat()
    }
}
