//! Traces and reports in every format, including how a browser renders them.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

#[path = "../common/mod.rs"]
mod common;
#[path = "../common/process.rs"]
mod process;
#[path = "../common/runs.rs"]
mod runs;
#[path = "../common/saves.rs"]
mod saves;
#[path = "../common/server.rs"]
mod server;

mod browser;
mod formats;
mod reports;
mod trace;
