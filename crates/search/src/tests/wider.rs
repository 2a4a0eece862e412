//! Proofs by over-approximation agree with complete searches, with and without faster steps.

use std::sync::Arc;

use fencepost_compiler::lockstep::all;
use fencepost_language::pace::{could_be_faster, without_lockstep};
use fencepost_language::program::Program;
use fencepost_loader::{ModelFile, Override};
use fencepost_test_support::random_model;
use fencepost_test_support::rng::seeds;

use super::findings;
use crate::driver::check_with;
use crate::fast::{Fast, Reductions};
use crate::{Hints, Limits, Task, Until};

/// Whether a wider program has proved anything, or how the verdicts differ.
fn compare(program: Arc<Program>) -> Result<bool, String> {
    let complete = |program: &Arc<Program>| {
        let engine = Fast {
            threads: 1,
            reductions: Reductions::NONE,
        };
        let limits = Limits {
            states: Some(5_000),
            ..Limits::default()
        };
        findings(&engine, program, all(), &limits)
            .ok()
            .filter(|found| found.limit().is_none())
    };
    let Some(faster) = complete(&Arc::new(without_lockstep(&program))) else {
        return Ok(false);
    };
    let Some(lockstep) = complete(&program) else {
        return Ok(false);
    };
    let hints = Hints {
        needs_fast_steps: could_be_faster(&program),
        ..Hints::default()
    };
    let task = Task {
        program,
        asked: all(),
    };
    let found = check_with(
        &Fast::default(),
        &task,
        Until::AllViolated,
        &hints,
        &Limits::default(),
    );
    let found = found.map_err(|failure| failure.message)?.findings;
    if found.violations != lockstep.violations {
        return Err(format!(
            "{:?} instead of {:?}",
            found.violations, lockstep.violations
        ));
    }
    for id in found.asked.iter() {
        let [verdict, faster, lockstep] =
            [&found, &faster, &lockstep].map(|all| all.verdict(id, &[]));
        // A cutoff of the wider program also weakens the verdicts that it has not supplied.
        let is_right = if found.with_fast_steps.contains(id) {
            verdict == faster
        } else {
            verdict == lockstep || verdict == faster || faster.counterexample().is_some()
        };
        if !is_right {
            return Err(format!(
                "{id:?} is {verdict:?}, against {lockstep:?} and {faster:?}"
            ));
        }
    }
    Ok(!found.with_fast_steps.is_empty())
}

#[test]
#[ignore = "slow"]
fn random_programs_have_the_verdicts_of_both_complete_searches() {
    for overrides in [
        vec![],
        vec![Override::parse("adversary.pauses=any").unwrap()],
    ] {
        let compared = random_model::each(seeds(16, 100), |text| {
            let file = ModelFile::parse("test.toml", text);
            file.and_then(|file| file.program(None, &overrides))
                .map_or(Ok(false), compare)
        });
        let count = compared.iter().filter(|is_compared| **is_compared).count();
        assert!(count * 10 > compared.len(), "{count} of {}", compared.len());
    }
}
