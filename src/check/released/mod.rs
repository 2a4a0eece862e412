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

pub use job::{Job, PassCriterion, one_world, plan};
pub use remedy::{Remedy, VariantVerdicts};
pub use run::{Configuration, Row, Run};
pub(crate) use run::{check_of, checks_of};

pub use super::runtime_error::RuntimeError as Mistake;
pub use super::status::Status as Standing;
pub use job::PassCriterion as Judge;
pub use remedy::VariantVerdicts as Known;
