//! Step 1: expands model files and options into one [`CheckPlan`](crate::CheckPlan) for each configuration.
//!
//! A *configuration* is a model with one of its variants and the user's changes of settings. The
//! crate's documentation lists all five steps of a check.

pub mod arguments;
pub(crate) mod check_plan;
pub(crate) mod clients;
pub(crate) mod error;
pub mod faults;
pub(crate) mod jobs;
mod named_lock;
mod named_properties;
pub(crate) mod options;
pub(crate) mod request;
