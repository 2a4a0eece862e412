//! Detects how the program was started, so that suggested commands can be pasted.

use std::net::SocketAddr;

use fencepost_document::wording::for_a_shell;
use fencepost_report::{Invocation, ReportOptions};

/// The address on which `fencepost explore` listens by default.
pub(super) fn default_address() -> SocketAddr {
    SocketAddr::from(([127, 0, 0, 1], 3000))
}

pub(super) fn invocation() -> Invocation {
    Invocation {
        program: program(),
        explorer: default_address(),
    }
}

/// The command line of this process, without `option` and its value. The arguments after `--` are
/// the command of a worker program, and are all kept.
pub(super) fn without_option(option: &str) -> String {
    let mut arguments = std::env::args_os().skip(1);
    let (mut command, mut is_of_worker) = (program(), false);
    while let Some(argument) = arguments.next() {
        let argument = argument.to_string_lossy();
        is_of_worker |= argument == "--";
        if argument == option && !is_of_worker {
            arguments.next();
        } else if is_of_worker || argument.split_once('=').is_none_or(|it| it.0 != option) {
            command += &format!(" {}", for_a_shell(&argument));
        }
    }
    command
}

/// The command that starts Fencepost. Under `cargo run`, the binary is usually not on the `PATH`.
fn program() -> String {
    let by_cargo = std::env::var_os("CARGO_MANIFEST_DIR").is_some();
    if by_cargo {
        "cargo run --"
    } else {
        "fencepost"
    }
    .to_string()
}

pub(super) fn report_options(color: bool) -> ReportOptions {
    ReportOptions {
        color,
        invocation: invocation(),
    }
}
