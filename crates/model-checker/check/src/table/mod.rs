//! The table of faults of a storage. Its first column helps to decide a check.
//!
//! `advice` adds the second column, which is about a fix, with the same cells.

pub(crate) mod storage;
