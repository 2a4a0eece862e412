//! The integration tests. They are one binary, so that their helpers are compiled and the product is linked once.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

mod common;
#[path = "common/process.rs"]
mod process;
#[path = "common/runs.rs"]
mod runs;
#[path = "common/saves.rs"]
mod saves;
#[path = "common/schema.rs"]
mod schema;
#[path = "common/server.rs"]
mod server;
#[path = "common/staged.rs"]
mod staged;

mod api;
mod cli;
mod engines;
mod language;
mod output;
mod structure;

const BINARY: &str = env!("CARGO_BIN_EXE_fencepost");
const REPOSITORY: &str = env!("CARGO_MANIFEST_DIR");
