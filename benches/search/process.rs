//! Measures a search that runs in child processes.

use std::process::Command;

use fencepost_test_support::process::{self, Measured};

use crate::Fallible;

/// One search.
#[derive(Clone, Copy)]
pub(crate) struct Run {
    pub(crate) states: u64,
    pub(crate) is_complete: bool,
    /// Elapsed time.
    pub(crate) seconds: f64,
    /// Peak resident memory, summed over its processes.
    pub(crate) bytes: f64,
}

impl Run {
    pub(crate) fn seconds_per_state(&self) -> f64 {
        self.seconds / self.states as f64
    }

    pub(crate) fn bytes_per_state(&self) -> f64 {
        self.bytes / self.states as f64
    }
}

/// Runs commands side by side. Like SPIN, one of them prints the line `N states, stored`, and `Search not completed`
/// if it stopped early. Also returns their output.
pub(crate) fn measure(commands: &mut [Command]) -> Fallible<(Run, String)> {
    let Measured {
        seconds,
        bytes,
        statuses,
        output: text,
    } = process::measure(commands)?;
    if let Some(status) = statuses.iter().find(|it| !it.success()) {
        return Err(format!("a search ended with {status}").into());
    }
    let states = text
        .lines()
        .find_map(|line| line.trim().strip_suffix(" states, stored"));
    let run = Run {
        states: states
            .ok_or_else(|| format!("no count in: {text}"))?
            .parse()?,
        is_complete: !text.contains("Search not completed"),
        seconds,
        bytes: bytes as f64,
    };
    Ok((run, text))
}
