//! Builds the *closing block*, which ends a report with the result and with fields such as `Cause`,
//! `Fix` and `Next`. There is a block for one configuration, and a block that sums up several
//! checks.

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
