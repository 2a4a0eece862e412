//! Proofs by over-approximation agree with complete searches, with and without faster steps.

use std::sync::Arc;

use fencepost_compiler::lockstep::all;
use fencepost_language::program::Program;
use fencepost_loader::{ModelFile, Override};
use fencepost_test_support::random_model;
use fencepost_test_support::rng::seeds;

use super::findings;
use crate::driver::check_with;
use crate::fast::{Fast, Reductions};
use crate::{Hints, Limits, Steps, Task, Until};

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
    let Some(faster) = complete(&Arc::new(program.without_lockstep())) else {
        return Ok(false);
    };
    let Some(lockstep) = complete(&program) else {
        return Ok(false);
    };
    let hints = Hints::default();
    let task = Task {
        program,
        asked: all(),
    };
    let found = check_with(
        &Fast::default(),
        &task,
        Steps::Faster,
        Until::AllViolated,
        &hints,
        &Limits::default(),
    );
    let checked = found.map_err(|failure| failure.message)?;
    for id in checked.findings.asked.iter() {
        let mut others = checked.earlier.iter().map(|other| &other.findings);
        let other = others.find(|other| other.violations.contains_key(&id));
        // Only a loop may have faster steps although there is one in lockstep.
        let is_slow =
            lockstep.violations.contains_key(&id) && !(id.is_liveness() && other.is_some());
        let expected = if is_slow { &lockstep } else { &faster };
        let [found, expected] = [other.unwrap_or(&checked.findings), expected].map(|all| {
            let verdict = all.verdict(id, &[]);
            (all.vacuity(id).filter(|_| verdict.is_proof()), verdict)
        });
        if found != expected {
            return Err(format!("{id:?} is {found:?} instead of {expected:?}"));
        }
    }
    let mut searches = hints.meter.entries().into_iter();
    Ok(searches.any(|search| search.reason.starts_with("a proof with")))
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
