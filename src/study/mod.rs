//! Reproduces the study guide on leases and fencing tokens, with one module per section.
//!
//! The guide's runs are [schedules](crate::schedule), varied by [`experiment`]; exhaustive searches add
//! the cases that they miss. Every result in the output is computed from a run or a search.

mod arithmetic;
mod corrupted;
mod error;
pub mod experiment;
mod fenced;
pub mod grid;
mod lease_lengths;
mod no_expiry;
mod questions;
mod recheck;
mod search;
mod section;
mod servers;
mod strict;
mod table;
mod vanishing;

pub use error::StudyError;
pub use search::SearchOptions;
pub use section::{Section, UnknownSection, heading, tell};

// The names of release 0.1.
pub use {SearchOptions as Effort, StudyError as Untold};

/// The path of [`experiment`] in release 0.1.
pub mod lab {
    pub use super::experiment::{A, B, Experiment};
}
