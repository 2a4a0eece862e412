//! Starts Redis.

use std::process::Command;

use super::{Signal, find_program};
use crate::error::Result;

/// The signal that stops the server.
pub const STOP: Signal = Signal::SIGKILL;
/// What the server logs once it listens.
pub const READY: &str = "Ready to accept connections";

/// A server that writes its keys to disk only when it is told to.
pub fn command(port: u16) -> Result<Command> {
    let program = find_program("redis-server", &[], "redis-server")?;
    let arguments = format!("--bind 127.0.0.1 --port {port} --appendonly no");
    let mut command = super::command(&program, &arguments);
    command.args(["--save", ""]);
    Ok(command)
}
