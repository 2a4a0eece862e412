//! The released types of a check, as adapters around [`CheckPlan`](super::CheckPlan) and
//! [`CheckResult`](super::CheckResult).
//!
//! A [`Job`] is one search of a plan and a [`Run`] is its result. Both name a user property by its carrier.

pub(super) mod findings;
mod job;
mod pace;
mod query;
mod remedy;
mod run;
pub mod search;

pub use job::{Job, JobExt, PassCriterion, one_world, plan};
pub use remedy::{Remedy, VariantVerdicts};
pub use run::{Configuration, Row, Run, RunExt, check_of, checks_of};
