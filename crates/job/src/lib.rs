//! Jobs that a user states in one line, such as `on schedule: lock; skip if done; call mail; mark done; unlock`.
//!
//! - [`parse()`] reads the lines, `rules` rejects the steps that have no meaning, and [`omissions()`] finds what keeps a check from passing.
//! - A [`Design`] adds the workers and the faults. Its [`Translation`] is the text of an ordinary model.
//! - A [`Search`] decides the harms of a design from the steps themselves.
//! - A [`Story`] tells a counterexample of that model in the user's steps, and a [`Playback`] shows any path step by step.
//! - An [`Edit`] changes the lines, in the search for a fix. A [`Restatement`] says more about the same code.
//! - A [`Need`] is what a proof requires of the real system.
//!
//! `docs/reference/jobs.md` defines the steps, the faults and the harms.

#![allow(missing_docs, reason = "internal; some names need no comment")]

mod design;
mod edit;
mod harm;
mod job;
mod model;
mod need;
mod omissions;
mod operation;
mod parse;
mod repeats;
mod restatement;
mod rules;
mod search;
mod story;
mod workers;

pub use design::{Design, Fault, worker_name};
pub use edit::Edit;
pub use harm::Harm;
pub use job::{Job, Step, Trigger};
pub use model::Translation;
pub use need::Need;
pub use operation::Operation;
pub use parse::{LineError, omissions, parse};
pub use restatement::Restatement;
pub use search::{Decision, Reductions, Search, Visited};
pub use story::{
    Counterpart, Executor, Fact, Finding, Frame, Line, LineKind, Playback, Snapshot, Story, Thing,
    Transition,
};
