//! Runs the `fencepost` command for the benchmarks, and measures it from its start to its end.

#![allow(dead_code, reason = "each benchmark uses a part")]

use std::error::Error;
use std::ffi::OsStr;
use std::io::{Read, Seek};
use std::path::PathBuf;
use std::process::Command;

use fencepost_test_support::process::measure;
use serde_json::Value;

pub(crate) type Fallible<T> = Result<T, Box<dyn Error>>;

/// Parses a benchmark's arguments, without the `--bench` that Cargo adds.
pub(crate) fn options<T: clap::Parser>() -> T {
    T::parse_from(std::env::args_os().filter(|it| it != "--bench"))
}

#[derive(clap::Args)]
pub(crate) struct Fencepost {
    /// The executable to measure, such as a release build or an older version
    #[arg(long, value_name = "PATH", default_value = env!("CARGO_BIN_EXE_fencepost"))]
    #[arg(value_parser = |path: &str| std::path::absolute(path))]
    pub(crate) binary: PathBuf,
}

impl Fencepost {
    pub(crate) fn command(&self, arguments: impl IntoIterator<Item: AsRef<OsStr>>) -> Command {
        let mut command = Command::new(&self.binary);
        command.args(arguments);
        command
    }

    /// Runs a command line whose arguments have no spaces.
    pub(crate) fn run(&self, line: &str) -> Fallible<Run> {
        Run::of(&mut [self.command(line.split_whitespace())])
    }
}

/// The cost and the result of one command, or of several side by side.
pub(crate) struct Run {
    /// Elapsed time.
    pub(crate) seconds: f64,
    /// The largest peak of resident memory among the processes.
    pub(crate) bytes: f64,
    /// The highest exit code.
    pub(crate) exit_code: i32,
    /// The standard output of all.
    pub(crate) output: String,
}

impl Run {
    /// Fails unless every command ends with a verdict, which may be *unknown*.
    pub(crate) fn of(commands: &mut [Command]) -> Fallible<Run> {
        let mut errors = tempfile::tempfile()?;
        for command in &mut *commands {
            command.stderr(errors.try_clone()?);
        }
        let program = PathBuf::from(commands[0].get_program());
        let measured = measure(commands)
            .map_err(|error| format!("cannot run {}: {error}", program.display()))?;
        let mut exit_code = 0;
        for status in &measured.statuses {
            let Some(code @ (0 | 1 | 3)) = status.code() else {
                let mut text = String::new();
                errors.rewind()?;
                errors.read_to_string(&mut text)?;
                return Err(format!("{status}: {}", text.trim()).into());
            };
            exit_code = exit_code.max(code);
        }
        Ok(Run {
            seconds: measured.seconds,
            bytes: measured.bytes as f64,
            exit_code,
            output: measured.output,
        })
    }

    pub(crate) fn megabytes(&self) -> f64 {
        self.bytes / 1e6
    }

    /// The output of `--format json`.
    pub(crate) fn json(&self) -> Fallible<Value> {
        serde_json::from_str(&self.output)
            .map_err(|error| format!("no JSON report: {error}").into())
    }
}
