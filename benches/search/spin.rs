//! Builds and runs SPIN's verifier for an exported model, with its fastest exact settings.

use std::process::Command;
use std::time::{Duration, Instant};

use fencepost_promela::{Head, promela};
use tempfile::TempDir;

use crate::Fallible;
use crate::models::{Configuration, safety};
use crate::process::{Run, measure};

const BUILD: [&str; 2] = [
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
    pub(crate) fn build(model: Configuration, states: u64) -> Fallible<Verifier> {
        let directory = TempDir::new()?;
        let text = promela(&model.load()?.program, safety(), &Head::default())?;
        std::fs::write(directory.path().join("model.pml"), text)?;
        let begin = Instant::now();
        for line in BUILD {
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
            depth: 4 * states,
            width: states.ilog2() + 2,
        };
        let (_, output) = verifier.search()?;
        let depth = output
            .split("depth reached ")
            .nth(1)
            .and_then(|it| it.split(',').next());
        verifier.depth = depth.ok_or("SPIN printed no depth")?.parse::<u64>()? + 10;
        Ok(verifier)
    }

    pub(crate) fn run(&self) -> Fallible<Run> {
        Ok(self.search()?.0)
    }

    fn search(&self) -> Fallible<(Run, String)> {
        let mut command = Command::new(self.directory.path().join("pan"));
        let sizes = [format!("-m{}", self.depth), format!("-w{}", self.width)];
        command.arg("-n").args(sizes).current_dir(&self.directory);
        measure(&mut [command])
    }
}
