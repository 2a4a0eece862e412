//! The tables of faults, for a storage and for jobs. Their first columns help to decide a check.
//!
//! `advice` adds the second columns, which are about a fix, with the same cells.

pub(crate) mod job;
pub(crate) mod storage;
