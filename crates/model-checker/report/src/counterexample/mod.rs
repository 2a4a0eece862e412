//! One counterexample: its replay, its explanation, its links and its files.

pub mod address;
pub(crate) mod case;
pub mod explanation;
pub(crate) mod file_names;
pub(crate) mod finding;
pub mod trace_format;
