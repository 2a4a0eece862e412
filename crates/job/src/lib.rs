//! Jobs that a user states in one line, such as `on schedule: lock; skip if done; call mail; mark done; unlock`.
//!
//! - [`parse`] reads the lines, and `rules` rejects the steps that have no meaning.
//! - A [`Design`] adds the workers and the faults. Its [`Translation`] is the text of an ordinary model.
//! - A [`Story`] tells a path of that model in the user's steps.
//! - An [`Edit`] changes the lines, in the search for a fix.
//!
//! Nothing here decides a verdict. `docs/reference/jobs.md` defines the steps, the faults and the harms.

#![allow(missing_docs, reason = "internal; some names need no comment")]

mod design;
mod edit;
mod job;
mod model;
mod parse;
mod rules;
mod story;

pub use design::{Design, Fault, Harm, worker_name};
pub use edit::Edit;
pub use job::{Job, Operation, Step, Trigger};
pub use model::Translation;
pub use parse::{LineError, parse};
pub use story::{Finding, Line, LineKind, Story, Thing, Transition};
