//! Reproduces the study guide on leases and fencing tokens, with one module per section.
//!
//! The guide's runs are [schedules](fencepost_schedule), varied by [`experiment`]; exhaustive searches add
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
