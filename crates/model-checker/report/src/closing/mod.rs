//! The closing block of one configuration and of several checks, and its sentences.

pub mod answer;
pub(crate) mod conclusion;
pub(crate) mod configuration;
pub(crate) mod fields;
pub(crate) mod harm;
pub(crate) mod headline;
pub(crate) mod model;
pub mod omissions;
pub mod outcome;
pub(crate) mod pass;
pub(crate) mod summary;
pub(crate) mod tally;
pub mod verdict;
pub mod warning;
