//! Runs SPIN on an exported model, and compares its result with the checker's.

use std::process::Command;
use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_promela::{Head, promela};
use fencepost_search::driver::run_pass;
use fencepost_search::{Abort, Cause, Engine, Limits, Pass, Restart, Task};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{CheckId, CheckSet};
use tempfile::TempDir;

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Summary {
    Complete {
        states: usize,
        transitions: usize,
        violated: CheckSet,
    },
    /// A model error, or a limit of the checker.
    Error,
}

/// A directory with an exported model.
pub(crate) struct Spin {
    directory: TempDir,
    pub(crate) text: String,
}

impl Spin {
    pub(crate) fn new(program: &Program, asked: CheckSet) -> Spin {
        let text = promela(program, asked, &Head::default()).unwrap();
        let directory = tempfile::tempdir().unwrap();
        std::fs::write(directory.path().join("model.pml"), &text).unwrap();
        Spin { directory, text }
    }

    fn run(&self, line: &str) -> String {
        let mut words = line.split_whitespace();
        let output = Command::new(words.next().unwrap())
            .args(words)
            .current_dir(&self.directory)
            .output();
        let output = output.unwrap_or_else(|error| panic!("{line}: {error}; is it installed?"));
        let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        assert!(output.status.success(), "{line}: {text}");
        text
    }

    pub(crate) fn spin(&self, options: &str) -> String {
        self.run(&format!("spin -o2 -o3 {options} model.pml"))
    }

    /// Builds the verifier as the header says, and runs it with a stack for this many states.
    pub(crate) fn verify(&self, defines: &str, states: usize) -> String {
        assert_eq!(self.spin(&format!("{defines} -a")), "");
        let cc = self
            .text
            .lines()
            .find_map(|it| it.strip_prefix(" *   cc -O2"))
            .unwrap();
        // Compiling takes longer than the search.
        self.run(&format!("cc -O0 -w{cc}"));
        let output = self.run(&format!(
            "./pan -n -w20 -m{}",
            (100 * states).clamp(100_000, 5_000_000)
        ));
        assert!(!output.contains("too small"), "{output}");
        output
    }
}

fn summarise(output: &str, program: &Program, asked: CheckSet) -> Summary {
    if !output.contains("errors: 0") {
        return Summary::Error;
    }
    let number = |label: &str| -> usize {
        let line = output.lines().find(|it| it.contains(label)).unwrap();
        line.split_whitespace().next().unwrap().parse().unwrap()
    };
    let is_violated = |check: CheckId| {
        let id = check.id(program);
        output.contains(&format!("violated: {id}\n"))
    };
    Summary::Complete {
        states: number("states, stored"),
        transitions: number("transitions (=") - 1 - output.matches("discarded: ").count(),
        violated: asked.filter(is_violated),
    }
}

/// The result on which SPIN and the engine agree, or `None` if there are more than `max_states` states.
pub(crate) fn compare(
    program: &Program,
    asked: CheckSet,
    engine: &dyn Engine,
    max_states: usize,
) -> Result<Option<Summary>, String> {
    let task = Task {
        program: Arc::new(program.clone()),
        asked,
    };
    let limits = Limits {
        states: Some(max_states),
        ..Limits::default()
    };
    let (expected, states) = match run_pass(engine, &Pass::new(&task), &limits) {
        Ok(findings) if findings.limit().is_some() => return Ok(None),
        Ok(findings) => {
            let fatal = [Cutoff::InstantRange, Cutoff::NoticeQueue, Cutoff::Jobs];
            let violated = findings.violations.keys().copied();
            let summary = if fatal.iter().any(|it| findings.cutoffs.contains(it)) {
                Summary::Error
            } else {
                Summary::Complete {
                    states: findings.statistics.states,
                    transitions: findings.statistics.transitions,
                    violated: violated.filter(|check| !check.is_liveness()).collect(),
                }
            };
            (summary, findings.statistics.states)
        }
        Err(Abort::Restart(Restart::InexactRanks(class))) => {
            let finer = program.with_finer_counters(class).unwrap();
            return compare(&finer, asked, engine, max_states);
        }
        Err(Abort::Failure(failure)) if failure.cause == Cause::Model => {
            (Summary::Error, max_states)
        }
        Err(abort) => return Err(format!("{abort:?}")),
    };
    let spin = Spin::new(program, asked);
    let actual = summarise(&spin.verify("", states), program, asked);
    if actual != expected {
        return Err(format!(
            "SPIN {actual:?}, checker {expected:?}; see {}",
            spin.directory.keep().display()
        ));
    }
    Ok(Some(actual))
}
