//! The parts of each format that the reports on models and on jobs share.

pub(crate) mod json;
pub(crate) mod junit;
pub mod markdown;
