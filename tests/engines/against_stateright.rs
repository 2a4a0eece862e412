//! Differential tests: the plain and fast engines match stateright's BFS in verdicts and state counts.
//!
//! Each stateright run checks one property plus an unreachable one, so that it does not stop at the first
//! discovery.

use fencepost_loader::{Fencing, Model as Spec};
use fencepost_search::fast::Reductions;
use fencepost_search::parallel::cross_checked;
use fencepost_search::stateright_bfs::ExhaustiveModel;
use fencepost_search::{Fast, Findings, Limits, Pass, Plain, StaterightBfs};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::CheckSet;
use proptest::prelude::*;
use stateright::{Checker, Model};

use crate::common::effort::{cases, sample, scale};
use crate::common::{
    any_model, applicable, max_states, models_of_the_catalogue, study_guide, task, try_pass,
    violable,
};

/// Returns false if the model's counters cannot be reduced to ranks, which makes the counts meaningless.
#[must_use]
fn compare(model: &Spec) -> bool {
    for property in applicable(model).filter(|property| !property.is_about_loops()) {
        let asked: CheckSet = [property].into_iter().collect();
        let pass = Pass::new(&task(model, asked));
        let Some(ours) = try_pass(&Plain, &pass, &Limits::default()).unwrap() else {
            return false;
        };
        let to_the_end = ExhaustiveModel::of(Product::new(&model.program, asked), property);
        let theirs = to_the_end.checker().spawn_bfs().join();
        let name = property.name();
        assert_eq!(
            ours.statistics.states,
            theirs.unique_state_count(),
            "distinct states, asking {name}"
        );
        // stateright counts the initial state among the states it generates.
        assert_eq!(
            ours.statistics.transitions + 1,
            theirs.state_count(),
            "transitions, asking {name}"
        );
        let violated = !theirs.discoveries().is_empty();
        assert_eq!(
            ours.violations.contains_key(&property.into()),
            violated,
            "verdict on {name}"
        );
    }
    true
}

#[test]
#[ignore = "slow"]
fn the_plain_engine_matches_stateright_on_the_study_guide() {
    for fencing in sample(Fencing::ALL) {
        assert!(compare(&study_guide(fencing)));
    }
}

/// Without reductions, states, transitions and verdicts are equal in every variant that is small
/// enough.
#[test]
#[ignore = "slow"]
fn the_fast_engine_matches_stateright_on_the_catalogue() {
    let (mut compared, mut left_out) = (0, 0);
    for (name, model) in models_of_the_catalogue() {
        let pass = Pass::new(&task(&model, violable(&model)));
        let fast = Fast {
            threads: 2,
            reductions: Reductions::NONE,
        };
        let limits = max_states(scale(1_000, 2_500));
        let ours = cross_checked(|| try_pass(&fast, &pass, &limits)).unwrap();
        if ours.as_ref().is_some_and(|it| it.limit().is_some()) {
            left_out += 1;
            continue;
        }
        compared += usize::from(ours.is_some());
        let theirs = try_pass(&StaterightBfs { threads: 2 }, &pass, &Limits::default()).unwrap();
        assert_eq!(ours.map(summary), theirs.map(summary), "{name}");
    }
    assert!(
        compared >= scale(5, 75),
        "{left_out} left out, {compared} compared"
    );
}

/// The results that two engines must agree on.
fn summary(outcome: Findings) -> (usize, usize, CheckSet) {
    (
        outcome.statistics.states,
        outcome.statistics.transitions,
        crate::common::violated(&outcome),
    )
}

proptest! {
    #![proptest_config(cases(3, 48))]

    #[test]
    #[ignore = "slow"]
    fn the_plain_engine_matches_stateright_on_random_models(model in any_model()) {
        prop_assume!(compare(&model));
    }
}
