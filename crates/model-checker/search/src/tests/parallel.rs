//! Differential tests of the parallel search against a naive one, on compiled models.

use std::sync::Arc;

use fencepost_compiler::{Compiled, Options};
use fencepost_semantics::naive::{transitions, walk};
use fencepost_semantics::next_state::NextState;
use fencepost_semantics::property::{CheckSet, Property};
use fencepost_test_support::rng::seeds;

use super::{each_random_program, study_guide};
use crate::parallel::{ParallelSearch, Reductions};
use crate::{Failure, Limits};

fn safety_properties() -> CheckSet {
    let all = Property::ALL.into_iter();
    all.filter(|property| !property.is_about_loops()).collect()
}

fn parallel(
    system: &Arc<dyn NextState>,
    reductions: Reductions,
) -> Result<crate::Findings, Failure> {
    let parallel = ParallelSearch {
        threads: 1,
        reductions,
    };
    parallel.explore(system, &Limits::default())
}

/// The state count (0 if skipped), or how the searches differ.
fn compare(compiled: Compiled) -> Result<usize, String> {
    let system: Arc<dyn NextState> = Arc::new(compiled);
    let summary = match walk(&*system, 3_000) {
        Ok(summary) if summary.is_complete => summary,
        Ok(_) => return Ok(0),
        Err(error) => {
            let found = parallel(&system, Reductions::NONE);
            return match found {
                Err(_) => Ok(0),
                Ok(_) => Err(format!("the parallel search misses a model error: {error}")),
            };
        }
    };
    let found = parallel(&system, Reductions::NONE).map_err(|failure| format!("{failure:?}"))?;
    if (found.statistics.states, found.statistics.transitions)
        != (summary.states, summary.transitions)
    {
        return Err(format!(
            "{} states, {} transitions instead of {summary:?}",
            found.statistics.states, found.statistics.transitions
        ));
    }
    let reduced = parallel(&system, Reductions::ALL).map_err(|failure| format!("{failure:?}"))?;
    let slot = system.violated().expect("something is asked");
    for (at, property) in system.checks().safety.iter().enumerate() {
        let is_violated = summary.violated >> at & 1 == 1;
        for found in [&found, &reduced] {
            let example = found.violations.get(property);
            if example.is_some() != is_violated {
                return Err(format!("{property:?} is {is_violated}"));
            }
            let mut state = system.initial();
            for choice in example.into_iter().flat_map(|example| &example.choices) {
                state = transitions(&*system, &state)?
                    .swap_remove((*choice).try_into().unwrap())
                    .1;
            }
            if is_violated && state[usize::from(slot)] >> at & 1 == 0 {
                return Err(format!("the counterexample does not violate {property:?}"));
            }
        }
        let cost = |found: &crate::Findings| {
            found
                .violations
                .get(property)
                .map(|example| example.choices.len())
        };
        if cost(&found) != cost(&reduced) {
            return Err(format!(
                "{property:?}: {:?} or {:?}",
                cost(&found),
                cost(&reduced)
            ));
        }
    }
    Ok(summary.states)
}

#[test]
#[ignore = "slow"]
fn matches_the_naive_search_on_the_study_guide() {
    for fencing in ["off", "on", "reads"] {
        for merges_servers in [true, false] {
            let options = Options {
                merges_servers,
                ..Options::default()
            };
            let program = study_guide(3, 3, fencing);
            let compiled =
                Compiled::new(&program, safety_properties(), options).expect("it compiles");
            let states = compare(compiled).unwrap_or_else(|why| panic!("{fencing}: {why}"));
            assert!(states > 0);
        }
    }
}

#[test]
#[ignore = "slow"]
fn matches_the_naive_search_on_random_programs() {
    let seeds = seeds(12, 150);
    let count = seeds.clone().count();
    let found = each_random_program(seeds, |program| {
        let options = Options {
            derives_promises: false,
            ..Options::default()
        };
        compare(Compiled::new(program, safety_properties(), options)?)
    });
    let compared = found.iter().filter(|states| **states > 0).count();
    assert!(3 * compared > count, "{compared} of {count}");
    assert!(found.iter().sum::<usize>() > 6 * count);
}
