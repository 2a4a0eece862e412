//! What jobs do, and whether they are safe. `docs/reference/job-rule.md` is the definition that this crate implements:
//!
//! > A job is safe if every execution ends as if each unit of work had run exactly once, one after another.
//!
//! Read the modules in this order:
//!
//! | Module | Content |
//! |---|---|
//! | `model` | [`JobModel`], the [`stateright::Model`]. Its first action chooses a team |
//! | `team` | [`Team`]: which job and which unit of work each worker has |
//! | `state` | [`State`], and in `value` the symbolic values |
//! | `action` | What workers and faults can do in a state |
//! | `request` | What one step does |
//! | `rule` | The serial orders, and the comparison of an outcome with them |
//! | `search` | A search for the counterexamples with the fewest faults, and in `reductions` what it leaves out |
//! | `execution` | The replay of one path with full symbolic values, which confirms a counterexample |
//!
//! The crate `fencepost-job-line` parses and compiles the lines. It is separate because only this crate needs optimising.

#![allow(missing_docs, reason = "internal; some names need no comment")]

mod action;
mod execution;
mod model;
mod reductions;
mod request;
mod rule;
mod search;
mod state;
mod team;
mod value;

pub use action::Action;
pub use execution::{Event, Execution, Path};
pub use model::{Choice, JobModel, ModelState};
pub use request::{Answer, Effects};
pub use rule::Judgement;
pub use search::{Findings, Search};
pub use state::{Attempt, Member, State, Unit, Worker};
pub use team::{MAX_WORKERS, Team};
