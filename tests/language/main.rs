//! Model files: parsing, diagnostics, formatting, the schema and documented examples.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

#[path = "../common/mod.rs"]
mod common;
#[path = "../common/process.rs"]
mod process;

mod fmt;
mod manual;
mod model_files;
mod newcomers;
mod schema;
mod size_limits;
