//! Random program generators, fixtures and test sizes, shared by the tests of all crates.

#![allow(missing_docs, clippy::unwrap_used, reason = "test code")]

pub mod catalogue;
pub mod dice;
pub mod effort;
pub mod guide;
pub mod random;
pub mod text;
