//! The end-to-end tests whose dependencies are too slow to compile for plain `cargo test`.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

#[allow(dead_code, reason = "shared with the root package")]
#[path = "../../../../tests/common/mod.rs"]
mod common;
#[allow(dead_code, reason = "shared with the root package")]
#[path = "../../../../tests/common/process.rs"]
mod process;
#[allow(dead_code, reason = "shared with the root package")]
#[path = "../../../../tests/common/runs.rs"]
mod runs;
#[allow(dead_code, reason = "shared with the root package")]
#[path = "../../../../tests/common/saves.rs"]
mod saves;
#[allow(dead_code, reason = "shared with the root package")]
#[path = "../../../../tests/common/server.rs"]
mod server;
#[path = "../../../../tests/common/staged.rs"]
mod staged;

mod browser;
mod itf_reader;
mod model_schema;

const BINARY: &str = env!("CARGO_BIN_EXE_fencepost-under-test");
const REPOSITORY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../..");
