//! Differential tests of the parallel search against a naive one, on compiled models.

use std::sync::Arc;

use fencepost_compiler::{Compiled, Options};
use fencepost_semantics::naive::{transitions, walk};
use fencepost_semantics::next_state::NextState;
use fencepost_semantics::property::{Property, PropertySet};
use fencepost_test_support::random_program::each;
use fencepost_test_support::rng::seeds;
use fencepost_test_support::study_guide;

use crate::parallel::{ParallelSearch, Reductions};
use crate::{Failure, Limits};

fn violable() -> PropertySet {
    let all = Property::ALL.into_iter();
    all.filter(|property| !property.is_about_loops()).collect()
}

fn parallel(
    rules: &Arc<dyn NextState>,
    reductions: Reductions,
) -> Result<crate::result::SearchResult, Failure> {
    let parallel = ParallelSearch {
        threads: 1,
        reductions,
    };
    parallel.explore(rules, &Limits::default())
}

/// The state count (0 if skipped), or how the searches differ.
fn differs(compiled: Compiled) -> Result<usize, String> {
    let rules: Arc<dyn NextState> = Arc::new(compiled);
    let walked = match walk(&*rules, 3_000) {
        Ok(walked) if walked.is_complete => walked,
        Ok(_) => return Ok(0),
        Err(words) => {
            let found = parallel(&rules, Reductions::NONE);
            return match found {
                Err(_) => Ok(0),
                Ok(_) => Err(format!("no error of the model: {words}")),
            };
        }
    };
    let found = parallel(&rules, Reductions::NONE).map_err(|failure| format!("{failure:?}"))?;
    if (found.states, found.transitions) != (walked.states, walked.transitions) {
        return Err(format!(
            "{} states, {} transitions instead of {walked:?}",
            found.states, found.transitions
        ));
    }
    let reduced = parallel(&rules, Reductions::ALL).map_err(|failure| format!("{failure:?}"))?;
    let (slot, properties) = rules.violated().expect("something is asked");
    for (at, property) in properties.iter().enumerate() {
        let is_violated = walked.violated >> at & 1 == 1;
        for found in [&found, &reduced] {
            let example = found.violations.get(property);
            if example.is_some() != is_violated {
                return Err(format!("{} is {is_violated}", property.name()));
            }
            let mut state = rules.initial();
            for choice in example.into_iter().flat_map(|example| &example.choices) {
                state = transitions(&*rules, &state)?.swap_remove(*choice).1;
            }
            if is_violated && state[usize::from(slot)] >> at & 1 == 0 {
                return Err(format!("a counterexample of {} is none", property.name()));
            }
        }
        let cost = |found: &crate::result::SearchResult| {
            found
                .violations
                .get(property)
                .map(|example| example.choices.len())
        };
        if cost(&found) != cost(&reduced) {
            return Err(format!(
                "{}: {:?} or {:?}",
                property.name(),
                cost(&found),
                cost(&reduced)
            ));
        }
    }
    Ok(walked.states)
}

#[test]
fn matches_the_naive_search_on_the_study_guide() {
    for fencing in [
        study_guide::Fencing::Off,
        study_guide::Fencing::On,
        study_guide::Fencing::Reads,
    ] {
        for merges_servers in [true, false] {
            let options = Options {
                merges_servers,
                ..Options::default()
            };
            let program = Arc::new(study_guide::program(2, 3, 3, fencing));
            let compiled = Compiled::new(&program, violable(), options).expect("it compiles");
            let states = differs(compiled).unwrap_or_else(|wrong| panic!("{fencing:?}: {wrong}"));
            assert!(states > 0);
        }
    }
}

#[test]
fn matches_the_naive_search_on_random_programs() {
    let seeds = seeds(12, 150);
    let count = seeds.clone().count();
    let found = each(seeds, |program| {
        let options = Options {
            derives_promises: false,
            ..Options::default()
        };
        differs(Compiled::new(program, violable(), options)?)
    });
    let compared = found.iter().filter(|states| **states > 0).count();
    assert!(3 * compared > count, "{compared} of {count}");
    assert!(found.iter().sum::<usize>() > 6 * count);
}
