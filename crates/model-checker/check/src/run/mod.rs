//! Step 2: runs the searches of the plans, in their order and within shared limits.
//!
//! A *plan* describes the check of one configuration of a model. The crate's documentation lists
//! all five steps of a check.

pub(crate) mod any_clients;
pub(crate) mod budget;
pub(crate) mod notice;
pub(crate) mod order;
pub(crate) mod preview;
pub(crate) mod search;
pub mod second_checks;
pub(crate) mod session;
