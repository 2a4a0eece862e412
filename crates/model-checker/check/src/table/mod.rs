//! The table that `check --storage` prints, which shows what each single fault does to the data.
//!
//! Its first column is about the configuration as it is, and helps to decide whether the check
//! passes. The module `advice` adds the second column, which is about a fix, and computes its cells
//! in the same way.

pub(crate) mod storage;
