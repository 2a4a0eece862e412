//! Builds and runs SPIN's verifier.

use std::process::Command;
use std::time::{Duration, Instant};

use tempfile::TempDir;

use crate::check::with_safety;
use crate::command::{Fallible, Fencepost, Run};

/// The fastest settings that visit the same states as Fencepost.
const UNREDUCED: [&str; 2] = [
    "spin -o2 -a model.pml",
    "cc -O3 -w -DNOCOMP -DSAFETY -DNOREDUCE -DNOFAIR -DNOBOUNDCHECK -DVECTORSZ=4096 -o pan pan.c",
];

pub(crate) struct Verifier {
    directory: TempDir,
    pub(crate) compilation: Duration,
    /// The size of the search stack.
    depth: u64,
    /// Log2 of the size of the hash table.
    width: u32,
}

impl Verifier {
    /// The hash table and the stack are sized for this model, by a first run that is not measured.
    pub(crate) fn build(fencepost: &Fencepost, model: &str, states: u64) -> Fallible<Verifier> {
        let export = fencepost.run(&format!(
            "export {} --repeat-notices --format promela",
            with_safety(model)
        ))?;
        Verifier::compile(&export.output, UNREDUCED, states)
    }

    /// With SPIN's default reductions.
    pub(crate) fn of_promela(text: &str) -> Fallible<Verifier> {
        let build = ["spin -a model.pml", "cc -O2 -w -DSAFETY -o pan pan.c"];
        Verifier::compile(text, build, 1 << 20)
    }

    fn compile(text: &str, build: [&str; 2], states: u64) -> Fallible<Verifier> {
        let directory = TempDir::new()?;
        std::fs::write(directory.path().join("model.pml"), text)?;
        let begin = Instant::now();
        for line in build {
            let words: Vec<_> = line.split(' ').collect();
            let status = Command::new(words[0])
                .args(&words[1..])
                .current_dir(&directory)
                .status();
            if !status.is_ok_and(|it| it.success()) {
                return Err(
                    format!("`{line}` failed; are SPIN and a C compiler installed?").into(),
                );
            }
        }
        let mut verifier = Verifier {
            directory,
            compilation: begin.elapsed(),
            depth: (4 * states).max(20_000_000),
            width: states.ilog2() + 2,
        };
        let (Run { output, .. }, states) = verifier.search()?;
        verifier.width = states.ilog2() + 2;
        let depth = output
            .split("depth reached ")
            .nth(1)
            .and_then(|it| it.split(',').next());
        verifier.depth = depth.ok_or("SPIN printed no depth")?.parse::<u64>()? + 10;
        Ok(verifier)
    }

    /// Also returns the number of states.
    pub(crate) fn search(&self) -> Fallible<(Run, u64)> {
        let mut command = Command::new(self.directory.path().join("pan"));
        let sizes = [format!("-m{}", self.depth), format!("-w{}", self.width)];
        command.arg("-n").args(sizes).current_dir(&self.directory);
        let run = Run::of(&mut [command])?;
        let mut lines = run.output.lines();
        let states = lines.find_map(|line| line.trim().strip_suffix(" states, stored"));
        match states.filter(|_| !run.output.contains("Search not completed")) {
            Some(states) => {
                let states = states.parse()?;
                Ok((run, states))
            }
            None => Err(format!("SPIN did not complete: {}", run.output).into()),
        }
    }
}
