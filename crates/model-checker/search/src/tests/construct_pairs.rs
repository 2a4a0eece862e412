//! Every pair of constructs that an abstraction accepts occurs in some model of its [simulation](super::simulation).
//!
//! A simulation cannot notice a missing execution if its generator never produces the constructs that cause it. These
//! tests therefore check the generator too. If a test lists pairs, add a fragment to `random_pairs/fragments.txt` in
//! the crate `test-support`, or make a fragment smaller: a model counts only if it was small enough to compare.

use std::collections::BTreeSet;

use fencepost_language::program::constructs::Construct::{
    BoundedPartition, RuleWithDeadline, UrgentRule,
};
use fencepost_language::program::constructs::{Accepts, Construct, Constructs, accepts_all};
use fencepost_language::transform::{real_time, untimed};
use fencepost_test_support::effort::{sample, scale};
use fencepost_test_support::random_model::in_seconds;
use fencepost_test_support::random_pairs::all_pairs;

use super::load;
use super::simulation::{
    Comparison, compare_faster_steps, compare_real_time, compare_slice, compare_timed,
};
use crate::Steps;

type Pair = [Construct; 2];

/// The pairs of a set, including each construct with itself.
fn pairs_of(constructs: &Constructs) -> impl Iterator<Item = Pair> {
    let with_later = |&first: &Construct| {
        let later = constructs.range(first..);
        later.map(move |second| [first, *second])
    };
    constructs.iter().flat_map(with_later)
}

/// Runs a simulation on each model, and returns the accepted pairs that no compared model has.
fn unsimulated_pairs(
    accepts: Accepts,
    compare: Comparison,
    models: impl Iterator<Item = String>,
) -> BTreeSet<Pair> {
    let all = Constructs::from_iter(Construct::ALL.iter().copied());
    let accepted = pairs_of(&all).filter(|pair| accepts_all(accepts, &(*pair).into()));
    let mut missing = BTreeSet::from_iter(accepted);
    for text in models {
        let program = load(&text).expect(&text);
        if compare(&program).unwrap_or_else(|why| panic!("{why}\n{text}")) {
            for pair in pairs_of(&program.constructs()) {
                missing.remove(&pair);
            }
        }
    }
    missing
}

#[test]
#[ignore = "slow"]
fn the_slice_is_simulated_with_every_pair_that_it_accepts() {
    let missing = unsimulated_pairs(untimed::accepts, compare_slice, all_pairs());
    assert_eq!(missing, BTreeSet::new());
}

/// The quick run has only a sample of the models, which covers about half of the pairs.
#[test]
#[ignore = "slow"]
fn the_timed_slice_is_simulated_with_every_pair_that_it_accepts() {
    let models = sample(all_pairs()).map(|text| in_seconds(&text));
    let missing = unsimulated_pairs(untimed::accepts, compare_slice, models);
    assert!(
        missing.len() <= scale(1_300, 0),
        "{} {missing:?}",
        missing.len()
    );
}

#[test]
#[ignore = "slow"]
fn real_time_is_simulated_with_every_pair_that_it_accepts() {
    let missing = unsimulated_pairs(real_time::accepts, compare_real_time, all_pairs());
    assert_eq!(missing, BTreeSet::new());
}

#[test]
#[ignore = "slow"]
fn faster_steps_are_simulated_with_every_pair() {
    let missing = unsimulated_pairs(|_, _| true, compare_faster_steps, all_pairs());
    assert_eq!(missing, BTreeSet::new());
}

/// This test seeds a fault in the conversion, by ignoring one of its conditions.
#[test]
#[ignore = "slow"]
fn the_simulation_fails_if_real_time_accepts_an_urgent_rule_beside_a_forced_event() {
    for forced in [RuleWithDeadline, BoundedPartition] {
        let lacks_state = |text: String| {
            let model = Steps::Faster.of(&load(&text).unwrap());
            let mut used = model.constructs();
            used.contains(&UrgentRule)
                && used.remove(&forced)
                && accepts_all(real_time::accepts, &used)
                && compare_timed(&model, model.in_real_time_unchecked().unwrap())
                    .is_err_and(|why| why.starts_with("a state is missing"))
        };
        let mut with_rules = all_pairs().filter(|text| text.contains("\nwhen "));
        assert!(with_rules.any(lacks_state), "{forced:?}");
    }
}
