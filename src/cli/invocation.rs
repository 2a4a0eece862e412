//! Detects how the program was started, so that suggested commands can be pasted.

use std::net::SocketAddr;

use crate::report::Invocation;

pub(super) fn default_address() -> SocketAddr {
    SocketAddr::from(([127, 0, 0, 1], 3000))
}

pub(super) fn invocation() -> Invocation {
    Invocation {
        program: program(),
        explorer: default_address(),
    }
}

/// Under `cargo run` the binary is usually not on the `PATH`.
fn program() -> String {
    let by_cargo = std::env::var_os("CARGO_MANIFEST_DIR").is_some();
    if by_cargo {
        "cargo run --"
    } else {
        "fencepost"
    }
    .to_string()
}
