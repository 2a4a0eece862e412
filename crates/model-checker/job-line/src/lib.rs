//! Jobs that a user states in one line, such as `on schedule: lock; skip if done; call mail; mark done; unlock`.
//!
//! - [`parse()`] reads the lines, `rules` rejects the steps that have no meaning, and [`omissions()`] finds what keeps a check from passing.
//! - A [`Design`] adds the workers and the faults. Its [`Program`](program::Program) is what the crate `fencepost-job` executes.
//! - A [`Revision`] has the [`Edit`]s that the search for a fix has made. A [`Restatement`] says more about the same code.
//! - A [`Proof`] lists the conditions that the real system must meet.
//!
//! `docs/reference/jobs.md` defines the steps and the faults.

#![allow(missing_docs, reason = "internal; some names need no comment")]

mod commit;
mod compile;
mod design;
mod edit;
mod harm;
mod job;
mod need;
mod omissions;
mod operation;
mod parse;
mod place;
mod problem;
pub mod program;
mod restatement;
mod rules;
mod stores;
mod trigger;
mod workers;

pub use design::{Design, Fault};
pub use edit::{Edit, Revision, Tied};
pub use harm::{Harm, Harms};
pub use job::{Job, Step};
pub use need::{Coverage, Proof};
pub use operation::{Operation, is_per_unit, with_key_name};
pub use parse::{LineError, ambiguities, omissions, parse};
pub use place::Place;
pub use restatement::Restatement;
pub use trigger::Trigger;
