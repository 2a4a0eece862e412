//! The hidden paths of earlier releases, item by item. `tests/api` checks that they keep compiling.
//!
//! When a released item moves or is renamed, update its line here. Add no new items.

#![allow(
    missing_docs,
    reason = "the items are documented where they are defined"
)]

mod commands;
mod lower_layers;
pub mod report;
pub mod search;

pub use commands::*;
pub use lower_layers::*;
