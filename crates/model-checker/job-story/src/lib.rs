//! Describes an [`Execution`](fencepost_job::Execution) of jobs in the user's steps. It only reads the execution's states and
//! events, and decides nothing about what a step does.
//!
//! - [`names`] has the words for workers, keys and actions. Saved schedules consist of these words.
//! - A [`Playback`] has one line for each event, and the state after it.
//! - A [`Story`] adds which step has violated a property, and which steps matter for that.
//! - A [`Rerun`] follows the same schedule with corrected jobs, and says which steps turn out differently.

#![allow(missing_docs, reason = "internal; some names need no comment")]

mod finding;
mod follower;
mod history;
mod line;
pub mod names;
mod playback;
mod rerun;
mod story;

pub use finding::{Finding, Severity};
pub use line::{Line, LineKind, Thing};
pub use playback::{Fact, Playback, Snapshot};
pub use rerun::{Rerun, RerunRow};
pub use story::Story;
