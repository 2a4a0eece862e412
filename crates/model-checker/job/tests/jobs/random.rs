//! Seeded random jobs, which have every kind of step.

use fencepost_job::{JobModel, Search};
use fencepost_test_support::random_jobs;
use fencepost_test_support::rng::{each_seed, seeds};

use crate::{COMPLETE, design, names, reference, run};

const FAULTS: [&str; 7] = [
    "none",
    "lost-lock",
    "crash",
    "lost-answer",
    "late-request",
    "redelivery",
    "all",
];

/// A design with more states is left out of a comparison.
const MAX_STATES: usize = 30_000;

fn random_jobs(seed: u64) -> (String, usize) {
    let count_steps = |text: &str| {
        let jobs = fencepost_job_line::parse(&Vec::from_iter(text.split(" | "))).ok()?;
        Some(jobs.last()?.steps.len())
    };
    random_jobs::design(seed, &count_steps)
}

/// Runs the comparison for each seed and each column of faults. It returns whether the design is safe, or `None` if the design is too large.
fn each_cell(
    quick: u64,
    full: u64,
    compare: impl Fn(&str, usize, &str) -> Result<Option<bool>, String>,
) {
    let cells = each_seed(seeds(quick, full), |seed| {
        let (jobs, workers) = random_jobs(seed);
        let cell = |faults| {
            compare(&jobs, workers, faults)
                .map_err(|why| format!("`{jobs}` with {workers} workers and {faults}: {why}"))
        };
        FAULTS.into_iter().map(cell).collect::<Result<Vec<_>, _>>()
    });
    let cells = cells.concat();
    for is_safe in [true, false] {
        let count = cells.iter().filter(|cell| **cell == Some(is_safe)).count();
        assert!(
            count * 5 >= cells.len(),
            "only {count} of {} cells have this verdict: {is_safe}",
            cells.len()
        );
    }
}

#[test]
fn the_search_agrees_with_the_reference_checker() {
    each_cell(60, 3_000, |jobs, workers, faults| {
        let design = design(jobs, workers, faults);
        // The reference names the violations of workers that share nothing together, which can give further names.
        let findings = run(COMPLETE, &JobModel::with_all_teams(&design), MAX_STATES);
        if findings.covered_workers < workers {
            return Ok(None);
        }
        let (found, words) = (
            names(&findings),
            Vec::from_iter(design.faults.iter().map(|fault| fault.word())),
        );
        // The reference has infinitely many states for many jobs, so it searches longer only for a violation that it has missed.
        let mut expected = reference::check(jobs, workers, &words, 3_000);
        if !expected.is_complete && !found.is_subset(&expected.violations) {
            expected = reference::check(jobs, workers, &words, 1_000_000);
        }
        if found != expected.violations {
            return Err(format!(
                "the search finds {found:?}, but the reference finds {expected:?}"
            ));
        }
        Ok(Some(found.is_empty()))
    });
}

#[test]
fn the_reductions_of_locks_and_late_requests_change_no_violation() {
    each_cell(100, 3_000, |jobs, workers, faults| {
        let model = JobModel::new(&design(jobs, workers, faults));
        let plain = run(
            Search {
                has_reductions: false,
                ..COMPLETE
            },
            &model,
            MAX_STATES,
        );
        if plain.covered_workers < workers {
            return Ok(None);
        }
        let summary = |findings: &fencepost_job::Findings| {
            let fewest = Vec::from_iter(
                findings
                    .paths
                    .iter()
                    .map(|(harm, (faults, _))| (*harm, *faults)),
            );
            (
                fewest,
                findings.relies_on_next_run,
                findings.covered_workers,
            )
        };
        match [summary(&run(COMPLETE, &model, usize::MAX)), summary(&plain)] {
            [reduced, plain] if reduced == plain => Ok(Some(plain.0.is_empty())),
            [reduced, plain] => Err(format!(
                "the reduced search finds {reduced:?}, but the plain search finds {plain:?}"
            )),
        }
    });
}

#[test]
fn teams_that_share_nothing_add_no_violation() {
    each_cell(100, 3_000, |jobs, workers, faults| {
        let design = design(jobs, workers, faults);
        let all = run(COMPLETE, &JobModel::with_all_teams(&design), MAX_STATES);
        if all.covered_workers < workers {
            return Ok(None);
        }
        let (all, connected) = (
            names(&all),
            names(&run(COMPLETE, &JobModel::new(&design), usize::MAX)),
        );
        if all.is_empty() != connected.is_empty() || !connected.is_subset(&all) {
            return Err(format!(
                "the connected teams have {connected:?}, but all teams have {all:?}"
            ));
        }
        Ok(Some(all.is_empty()))
    });
}
