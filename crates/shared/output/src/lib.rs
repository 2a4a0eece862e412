//! How a result reaches a terminal or a CI system. `check`, `test` and `audit` share this crate.
//!
//! Each command ends with a [`block::Block`], which can also become a JUnit outcome or a GitHub annotation.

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
