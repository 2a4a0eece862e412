//! Differential tests of the fast engine (compiled model) against the plain one (interpreter): states,
//! transitions, verdicts and counterexamples, for various thread counts, with and without symmetry reduction.

use fencepost_loader::{Fencing, Model};
use fencepost_search::fast::Reductions;
use fencepost_search::parallel::cross_checked;
use fencepost_search::{Fast, Findings, Limits, Pass, Plain};
use fencepost_semantics::property::{CheckId, Property};
use proptest::prelude::*;

use crate::common::effort::{cases, sample, scale};
use crate::common::{
    any_model, any_symmetric_model, asked_of, max_states, model, models_of_the_catalogue, search,
    short_form, study_guide, study_guide_with, task, try_pass, workers,
};

/// State limit for the hand-written models, none of which may reach it.
const MAX_STATES: usize = 30_000;

fn fast(model: &Model, threads: usize, reductions: Reductions) -> Findings {
    let engine = Fast {
        threads,
        reductions,
    };
    cross_checked(|| search(&engine, model, asked_of(model), &Limits::default()))
        .expect("no runtime error")
}

/// The plain engine's outcome, or `None` if the model has more than `limit` states.
fn reference(model: &Model, limit: usize) -> Option<Findings> {
    // The fast engine finds out much sooner that a model is too large.
    let probe = Fast {
        threads: 1,
        reductions: Reductions::NONE,
    };
    let probed = search(
        &probe,
        model,
        asked_of(model),
        &max_states(limit + limit / 4),
    );
    if probed.is_ok_and(|it| it.limit().is_some()) {
        return None;
    }
    let found =
        search(&Plain, model, asked_of(model), &max_states(limit)).expect("no runtime error");
    found.limit().is_none().then_some(found)
}

fn assert_same(one: &Findings, other: &Findings, name: &str) {
    assert_eq!(
        one.statistics.states, other.statistics.states,
        "states of {name}"
    );
    assert_eq!(
        one.statistics.transitions, other.statistics.transitions,
        "transitions of {name}"
    );
    assert_same_verdicts(one, other, name);
}

fn assert_same_verdicts(one: &Findings, other: &Findings, name: &str) {
    assert_eq!(one.violations, other.violations, "violations in {name}");
    assert_eq!(one.limit(), other.limit(), "limit in {name}");
    assert_eq!(one.cutoffs, other.cutoffs, "cutoffs of {name}");
    assert_eq!(one.undecided, other.undecided, "undecided in {name}");
    assert_eq!(one.bounds, other.bounds, "bounds of {name}");
    assert_eq!(
        one.coverage, other.coverage,
        "what was never taken in {name}"
    );
}

/// Rejects a random model that is too large, so that proptest draws another in its place.
fn reference_or_reject(model: &Model) -> Result<Findings, TestCaseError> {
    reference(model, scale(1_000, MAX_STATES))
        .ok_or_else(|| TestCaseError::reject("too many states"))
}

fn compare(model: &Model) {
    compare_with(model, &reference(model, MAX_STATES).expect("it is small"));
}

fn compare_with(model: &Model, plain: &Findings) {
    let name = model.line();
    assert_same(&fast(model, 1, Reductions::NONE), plain, &name);
    assert_rules_out_what_holds(model, plain, &name);
    for (servers, clients) in [(true, false), (false, true), (true, true)] {
        let reduced = fast(model, 1, Reductions { servers, clients });
        assert_same_verdicts(&reduced, plain, &name);
        assert!(
            reduced.statistics.states <= plain.statistics.states,
            "{name}"
        );
    }
}

/// Without client symmetry, one search rules out exactly the liveness properties that hold.
fn assert_rules_out_what_holds(model: &Model, plain: &Findings, name: &str) {
    let liveness = asked_of(model).filter(CheckId::is_liveness);
    let engine = Fast {
        threads: 2,
        reductions: Reductions::NONE,
    };
    let pass = Pass {
        builds_lassos: false,
        ..Pass::new(&task(model, asked_of(model)))
    };
    let found =
        cross_checked(|| try_pass(&engine, &pass, &Limits::default())).expect("no runtime error");
    let unviolated = found.unwrap_or_default().unviolated;
    let ruled_out = liveness.filter(|check| unviolated.contains(check));
    let expected = liveness.filter(|check| !plain.violations.contains_key(&check));
    if plain.bounds.is_empty() && plain.cutoffs.is_empty() {
        assert_eq!(ruled_out, expected, "ruled out in {name}");
    }
}

/// `belief-without-end` is checked for all clients at once. A component that meets their combined
/// conditions, but no single client's, must not leave the property open.
#[test]
fn a_cycle_that_violates_no_single_clients_condition_is_ruled_out() {
    let never_paused = [(0, "pausable = false\n"), (1, "")];
    let clients = never_paused.map(|(at, more)| crate::common::worker(at, more));
    let lock = "servers = 2\nttl = 1";
    let model = model(&short_form(
        lock,
        &clients.concat(),
        Fencing::Strict,
        "{ count = 1, length = \"any\" }",
    ));
    let plain = reference(&model, MAX_STATES).expect("it is small");
    assert_rules_out_what_holds(&model, &plain, &model.line());
}

/// A short-form model with this many clients and these lock settings.
fn with_clients(fencing: Fencing, clients: usize, lock: &str) -> Model {
    model(&short_form(
        lock,
        &workers(clients, ""),
        fencing,
        r#""any""#,
    ))
}

/// In every variant that is small enough, counts are equal without reductions, and verdicts and
/// counterexamples are equal with them.
#[test]
#[ignore = "slow"]
fn matches_the_plain_engine_on_the_catalogue() {
    let mut compared = 0;
    for (name, model) in models_of_the_catalogue() {
        let Some(plain) = reference(&model, scale(1_000, 5_000)) else {
            continue;
        };
        assert_same(&fast(&model, 2, Reductions::NONE), &plain, &name);
        assert_same_verdicts(&fast(&model, 1, Reductions::ALL), &plain, &name);
        compared += 1;
    }
    assert!(
        compared >= scale(5, 110),
        "only {compared} are small enough"
    );
}

/// Runs with one to four threads, in no particular order.
#[test]
fn results_are_independent_of_the_thread_count() {
    let model = study_guide(Fencing::Off);
    let first = fast(&model, 1, Reductions::ALL);
    let mut number: u32 = 1;
    for _ in 0..scale(2, 20) {
        number = number.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
        let threads = 1 + (number >> 30) as usize;
        assert_same(
            &fast(&model, threads, Reductions::ALL),
            &first,
            "the study guide",
        );
    }
}

/// The service creates the ids in an internal action and in a fault.
#[test]
fn matches_the_plain_engine_on_ids_created_by_a_service() {
    let jobs = model(
        "name = \"jobs\"\nsummary = \"Jobs that plan themselves\"\n[service.jobs]\ncode = '''\nstate\n  due: id\n  \
         old: id\n\noperation next\n  refuse if due is none\n  return due\n\noperation mark(j: id)\n  refuse unless \
         due is j or old is j\n  old = due\n  due = none\n\nwhen due is none\n  due = fresh id\n\nfault twice when \
         due is not none\n  old = due\n  due = fresh id\n'''\n[client.worker]\ncopies = 2\ncode = '''\nloop\n  \
         pick: retry j = jobs.next\n  run:  effect backup for j\n  mark: jobs.mark(j)\n'''\n[adversary]\n\
         jobs.twice = 2\n",
    );
    assert!(reference(&jobs, MAX_STATES).is_some_and(|found| found.statistics.states > 100));
    compare(&jobs);
}

#[test]
#[ignore = "slow"]
fn matches_the_plain_engine_under_every_fencing_rule() {
    for fencing in sample(Fencing::ALL) {
        compare(&study_guide(fencing));
    }
}

#[test]
fn the_study_guide_without_expiry_gets_stuck() {
    let model = study_guide_with(&["lock.expiry=never"]);
    compare(&model);
    let found = fast(&model, 2, Reductions::ALL);
    assert!(found.violations.contains_key(&Property::StuckLock.into()));
}

#[test]
#[ignore = "slow"]
fn symmetry_reduction_shrinks_three_clients_fivefold() {
    let model = with_clients(Fencing::On, 3, "servers = 5\nttl = 3");
    let plain = fast(&model, 1, Reductions::NONE);
    let reduced = fast(&model, 1, Reductions::ALL);
    assert_same_verdicts(&reduced, &plain, "three clients");
    assert!(
        reduced.statistics.states * 5 < plain.statistics.states,
        "{} of {}",
        reduced.statistics.states,
        plain.statistics.states
    );
}

/// The counts of SPIN for the exported model, which shares no code with either search.
#[test]
#[ignore = "slow"]
fn three_clients_of_the_study_guide_have_as_many_states_as_spin_counts() {
    let model = with_clients(Fencing::Reads, 3, "servers = 5\nttl = 10");
    for threads in [1, 2] {
        let found = fast(&model, threads, Reductions::NONE);
        assert_eq!(
            (found.statistics.states, found.statistics.transitions),
            (154_631, 364_279),
            "{threads} threads"
        );
    }
}

proptest! {
    #![proptest_config(cases(2, 48))]

    #[test]
    #[ignore = "slow"]
    fn matches_the_plain_engine_on_random_models(model in any_model()) {
        compare_with(&model, &reference_or_reject(&model)?);
    }

    #[test]
    #[ignore = "slow"]
    fn matches_the_plain_engine_on_random_symmetric_models(model in any_symmetric_model()) {
        compare_with(&model, &reference_or_reject(&model)?);
    }

    #[test]
    #[ignore = "slow"]
    fn random_models_are_independent_of_the_thread_count(model in any_symmetric_model(), threads in 2..5_usize) {
        reference_or_reject(&model)?;
        for reductions in [Reductions::ALL, Reductions::NONE] {
            let alone = fast(&model, 1, reductions);
            assert_same(&fast(&model, threads, reductions), &alone, &model.line());
        }
    }
}
