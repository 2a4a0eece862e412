//! The sizes at which a search changes its plan change no verdict and no exit code.

use std::path::Path;

use fencepost_check::{Backend, CheckResult, Options, Session, WantedFixes};
use fencepost_loader::ModelFile;
use fencepost_search::{Abort, Engine, Fast, Findings, Limits, Pass, Sizes};
use fencepost_test_support::rng::{each_seed, seeds};
use fencepost_test_support::{random_calls, random_losses, random_model, random_timers};

use crate::common::effort::{sample, scale};
use crate::common::max_states;

/// Every shortcut begins after a few states.
const TINY: Sizes = Sizes {
    large: 1 << 8,
    many_zones: 16,
};

/// No search is large enough for a shortcut.
const UNLIMITED: Sizes = Sizes {
    large: usize::MAX >> 12,
    many_zones: usize::MAX >> 12,
};

/// The default engine with other sizes.
struct Resized(Sizes);

impl Engine for Resized {
    fn search(&self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        Fast::default().search(pass, limits)
    }

    fn allows_splitting(&self) -> bool {
        true
    }

    fn sizes(&self) -> Sizes {
        self.0
    }
}

fn check(file: &ModelFile, sizes: Sizes, limits: &Limits) -> Vec<CheckResult> {
    let options = Options {
        fixes: WantedFixes::None,
        ..Options::default()
    };
    let session = Session::new(Backend::Interpreted(Box::new(Resized(sizes))), limits);
    let result = fencepost_pipeline::check::<()>(&[file], &options, |_| Ok(session), |_, _| Ok(()));
    result.expect("no error of the checker").0.checks
}

/// The exit code and the verdicts of each configuration.
fn results(checks: &[CheckResult]) -> Vec<String> {
    let result = |check: &CheckResult| {
        let verdicts = check
            .properties()
            .map(|row| (row.name(), row.word(), row.vacuity()));
        format!(
            "{} {:?}",
            check.conclusion().exit_code(),
            Vec::from_iter(verdicts)
        )
    };
    checks.iter().map(result).collect()
}

/// Whether the model is small enough to compare, or how the results differ.
fn compare(text: &str) -> Result<bool, String> {
    let file = ModelFile::parse("model.toml", text).map_err(|errors| errors[0].to_string())?;
    let unlimited = check(&file, UNLIMITED, &max_states(scale(10_000, 30_000)));
    let mut searches = unlimited.iter().flat_map(|check| &check.searches);
    if searches.any(|search| search.found.limit().is_some()) {
        return Ok(false);
    }
    let expected = results(&unlimited);
    for sizes in [TINY, Sizes::default()] {
        let found = results(&check(&file, sizes, &Limits::default()));
        if found != expected {
            return Err(format!(
                "{sizes:?} gives {found:?} instead of {expected:?}\n{text}"
            ));
        }
    }
    Ok(true)
}

#[track_caller]
fn assert_compared(results: &[bool], least_percent: usize) {
    let compared = results.iter().filter(|is_compared| **is_compared).count();
    assert!(
        100 * compared > least_percent * results.len(),
        "{compared} of {}",
        results.len()
    );
}

fn compare_directory(directory: &str) -> Vec<bool> {
    let entries = std::fs::read_dir(Path::new(crate::REPOSITORY).join(directory)).unwrap();
    let mut paths = Vec::from_iter(entries.map(|entry| entry.unwrap().path()));
    paths.retain(|path| {
        path.extension()
            .is_some_and(|extension| extension == "toml")
    });
    paths.sort();
    let texts = sample(paths).map(|path| std::fs::read_to_string(path).unwrap());
    texts
        .map(|text| compare(&text).unwrap_or_else(|why| panic!("{why}")))
        .collect()
}

#[test]
#[ignore = "slow"]
fn random_calls_have_the_same_results() {
    assert_compared(
        &each_seed(seeds(120, 1_200), |seed| compare(&random_calls::text(seed))),
        80,
    );
}

#[test]
#[ignore = "slow"]
fn random_models_have_the_same_results() {
    for generate in [
        random_model::text,
        random_model::timed,
        random_timers::text,
        random_losses::text,
    ] {
        assert_compared(
            &each_seed(seeds(12, 60), |seed| compare(&generate(seed))),
            20,
        );
    }
}

#[test]
#[ignore = "slow"]
fn the_cases_of_the_catalogue_have_the_same_results() {
    assert_compared(&compare_directory("models/cases"), 50);
}

#[test]
#[ignore = "slow"]
fn the_soundness_cases_have_the_same_results() {
    assert_compared(&compare_directory("tests/soundness"), 80);
}
