//! Measures child processes from outside.

use std::io::{Read, Seek};
use std::process::Command;
use std::time::{Duration, Instant};

use fencepost_test_support::memory::peak_bytes;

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
    let (mut output, begin) = (tempfile::tempfile()?, Instant::now());
    let mut children = Vec::new();
    for command in commands {
        children.push((command.stdout(output.try_clone()?).spawn()?, 0.0));
    }
    let mut is_running = true;
    while std::mem::take(&mut is_running) {
        std::thread::sleep(Duration::from_millis(10));
        for (child, peak) in &mut children {
            *peak = peak_bytes(child.id()).map_or(*peak, |it| it as f64);
            match child.try_wait()? {
                Some(status) if !status.success() => {
                    return Err(format!("a search ended with {status}").into());
                }
                status => is_running |= status.is_none(),
            }
        }
    }
    let (seconds, mut text) = (begin.elapsed().as_secs_f64(), String::new());
    output.rewind()?;
    output.read_to_string(&mut text)?;
    let states = text
        .lines()
        .find_map(|line| line.trim().strip_suffix(" states, stored"));
    let run = Run {
        states: states
            .ok_or_else(|| format!("no count in: {text}"))?
            .parse()?,
        is_complete: !text.contains("Search not completed"),
        seconds,
        bytes: children.iter().map(|it| it.1).sum(),
    };
    Ok((run, text))
}
