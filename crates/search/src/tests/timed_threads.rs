//! The zone engine finds the same on any number of threads. In this crate's tests, even small searches get helpers.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use fencepost_loader::{Model, ModelFile, Override};
use fencepost_semantics::property::Property;
use fencepost_test_support::rng::{each_seed, seeds};
use fencepost_test_support::{catalogue, random_model};

use super::findings;
use crate::{Failure, Fast, Findings, Limit, Limits, ProgressHandle};

fn defaults(system: &str, settings: &[&str]) -> Model {
    let settings = Vec::from_iter(settings.iter().map(|it| Override::parse(it).unwrap()));
    let file = ModelFile::parse(system, catalogue::text(system)).unwrap();
    file.model(Some("defaults"), &settings).unwrap()
}

fn check(model: &Model, threads: usize, limits: &Limits) -> Result<Findings, Failure> {
    let engine = Fast {
        threads,
        ..Fast::default()
    };
    let all = Property::ALL.into_iter();
    let asked = all.filter(|it| model.not_asked(*it).is_none()).collect();
    findings(&engine, &model.program, asked, limits)
}

/// All but the times. Returns the number of zones.
fn compare(model: &Model, zones: usize) -> Result<usize, String> {
    let limits = Limits {
        states: Some(zones),
        ..Limits::default()
    };
    let [one, three] = [1, 3].map(|threads| {
        check(model, threads, &limits).map(|mut it| {
            it.statistics.time = Default::default();
            it
        })
    });
    match format!("{one:?}") == format!("{three:?}") {
        true => Ok(one.map_or(0, |it| it.statistics.states)),
        false => Err(format!("{one:?}\n{three:?}")),
    }
}

#[test]
#[ignore = "slow"]
fn counts_counterexamples_and_coverage_do_not_depend_on_the_threads() {
    let pause = "adversary.pauses={ count = 1, length = '40s' }";
    assert!(compare(&defaults("redis-single", &[pause]), 5_000).unwrap() > 100);
}

#[test]
#[ignore = "slow"]
fn random_models_have_the_same_findings_on_any_number_of_threads() {
    let zones = each_seed(seeds(6, 40), |seed| {
        let text = random_model::timed(seed);
        let model = ModelFile::parse("random", &text).and_then(|it| it.model(None, &[]));
        compare(&model.expect(&text), 400).map_err(|it| format!("{it}\n{text}"))
    });
    assert!(3 * zones.iter().filter(|it| **it > 100).count() >= zones.len());
}

#[test]
fn an_interrupt_ends_a_search_with_helpers() {
    let model = defaults("zookeeper", &["network.delay=['1ms', '50ms']"]);
    let (interrupt, watch) = (
        Arc::<AtomicBool>::default(),
        Arc::<ProgressHandle>::default(),
    );
    let limits = Limits {
        interrupt: Some(Arc::clone(&interrupt)),
        watch: Some(Arc::clone(&watch)),
        ..Limits::default()
    };
    std::thread::scope(|scope| {
        let search = scope.spawn(|| check(&model, 3, &limits));
        while watch.states.load(Ordering::Relaxed) < 200 && !search.is_finished() {
            std::thread::sleep(std::time::Duration::from_millis(1));
        }
        interrupt.store(true, Ordering::Relaxed);
        let limit = search.join().unwrap().unwrap().limit();
        assert_eq!(limit, Some(Limit::Interrupted));
    });
}
