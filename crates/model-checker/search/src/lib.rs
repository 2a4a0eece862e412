//! State-space search: from a program and properties to [`Findings`] and a [`Verdict`] on each.
//!
//! Start at [`driver::check`]. It runs one of these engines, as often as needed:
//!
//! - [`Fast`], the default, searches the compiled model on several threads ([`parallel`]).
//! - [`Plain`] searches the interpreter's states. The others are tested against it.
//! - [`StaterightBfs`] is an independent cross-check.
//! - The zone engine searches timed programs.

mod cancel;
mod confirmation;
mod counterexample;
pub mod driver;
mod engine;
mod exercise;
mod failure;
mod family;
pub mod fast;
mod findings;
mod hints;
pub mod lasso;
mod limits;
pub mod memory;
pub mod meter;
pub mod parallel;
pub mod plain;
pub mod plain_search;
mod reductions;
pub mod size;
mod slice;
pub mod stateright_bfs;
#[cfg(test)]
mod tests;
mod threads;
mod turn;
mod verdict;
pub mod views;
mod zones;

pub use confirmation::confirm_in_time;
pub use counterexample::Counterexample;
pub use driver::{Checked, Sizes, Steps, check};
pub use engine::{Abort, Engine, Pass, Restart, Task, Until};
pub use failure::{Cause, Failure};
pub use fast::Fast;
pub use fencepost_semantics::coverage::Coverage;
pub use findings::{Bound, Findings, Statistics, Stop, Undecided};
pub use hints::{
    AFTER_FAILURE, Demand, Hints, LongestPause, Observer, PauseRange, STATES_PER_ZONE, Sketch,
};
pub use limits::{Limit, Limits, PROGRESS_OBSERVER, Progress, ProgressHandle, SharedUsage};
pub use plain::Plain;
pub use stateright_bfs::StaterightBfs;
pub use turn::{Continuation, Size, Turn};
pub use verdict::Verdict;
pub use zones::{Constraint, pause_length};
