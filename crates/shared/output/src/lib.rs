//! Formats results for a terminal or a CI system. The commands `check`, `test` and `audit` share this crate.
//!
//! Each command ends its report with a [`block::Block`], the closing lines that give the result with labels such as `Cause` and
//! `Fix`. A block can also become a JUnit outcome or a GitHub annotation.

#![allow(missing_docs, reason = "internal; some names need no comment")]

pub mod annotation;
pub mod block;
pub mod colour;
mod conclusion;
pub mod sanitise;
pub mod terminal;
pub mod test_suite;
pub mod wrap;

pub use conclusion::Conclusion;
