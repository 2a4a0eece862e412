//! The documented API, re-exported at the crate root. Its types wrap the internal ones so that those can change.

pub(crate) mod checker;
pub(crate) mod clients;
pub(crate) mod counterexample;
pub(crate) mod error;
pub(crate) mod report;
pub(crate) mod verdict;
