//! Results of searches that end early through a limit, an interrupt or a model error.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use fencepost_loader::{Fencing, Model};
use fencepost_search::fast::{Fast, Reductions};
use fencepost_search::{
    Cause, Counterexample, Engine, Limit, Limits, Outcome, ProgressHandle, Reference, StaterightBfs,
};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::{Property, PropertySet};

use crate::common::effort::scale;
use crate::common::{asked_of, model, short_form, study_guide, task, workers};

/// Millions of states.
fn large() -> Model {
    let lock = "servers = 5\nttl = 10";
    model(&short_form(lock, &workers(4, ""), Fencing::Off, r#""any""#))
}

fn fast(model: &Model, limits: &Limits, threads: usize) -> Outcome {
    let engine = Fast {
        threads,
        reductions: Reductions::NONE,
    };
    fencepost_search::explore(&engine, model, asked_of(model), limits)
        .expect("the model makes no mistake")
}

/// The path can be walked, and its last event violates the property.
fn shows(model: &Model, property: Property, counterexample: &Counterexample) -> bool {
    let checked = Product::new(&model.program, asked_of(model));
    let mut node = checked.initial();
    for choice in &counterexample.choices {
        let event = checked.events(&node)[*choice].clone();
        node = checked
            .step(&node, &event)
            .expect("it was found by a search");
    }
    node.violated.contains(property)
}

fn stops_at(limits: &Limits, expected: Limit) {
    let model = large();
    for threads in [1, 2] {
        let begin = Instant::now();
        let outcome = fast(&model, limits, threads);
        assert!(begin.elapsed() < Duration::from_secs(60));
        assert_eq!(outcome.cut_off, Some(expected));
        for (property, counterexample) in &outcome.violations {
            assert!(shows(&model, *property, counterexample));
        }
        let proved = outcome.verdict(Property::GrantOverlap, &[]);
        assert_eq!(proved.word(), "unknown");
    }
}

#[test]
#[ignore = "exhaustive"]
fn a_number_of_states() {
    let limits = Limits {
        states: Some(200_000),
        ..Limits::default()
    };
    stops_at(&limits, Limit::States(200_000));
    let found = fast(&large(), &limits, 1).violations;
    assert!(found.contains_key(&Property::StaleOverwrite));
}

#[test]
fn exactly_as_many_states_as_there_are() {
    let model = study_guide(Fencing::Off);
    let all = fast(&model, &Limits::default(), 1).states;
    let most = |states| Limits {
        states: Some(states),
        ..Limits::default()
    };
    assert_eq!(fast(&model, &most(all), 2).cut_off, None);
    assert_eq!(
        fast(&model, &most(all - 1), 2).cut_off,
        Some(Limit::States(all - 1))
    );
}

#[test]
fn an_amount_of_memory() {
    let limits = Limits {
        memory: Some(4 << 20),
        ..Limits::default()
    };
    stops_at(&limits, Limit::Memory(4 << 20));
}

#[test]
fn a_time() {
    let limits = Limits {
        time: Some(Duration::from_millis(300)),
        ..Limits::default()
    };
    stops_at(&limits, Limit::Time(Duration::from_millis(300)));
}

#[test]
fn an_interruption() {
    let limits = Limits {
        interrupt: Some(Arc::new(AtomicBool::new(true))),
        ..Limits::default()
    };
    stops_at(&limits, Limit::Interrupted);
    let others: [&dyn Engine; 2] = [&Reference, &StaterightBfs { threads: 2 }];
    for engine in others {
        let large = large();
        let found = engine.explore(&task(&large, asked_of(&large)), &limits);
        let cut_off = found.expect("no mistake").cut_off;
        assert_eq!(cut_off, Some(Limit::Interrupted));
    }
}

/// stateright's search knows nothing of our limits: it runs out of successors.
#[test]
fn a_time_for_stateright() {
    let time = Duration::from_millis(300);
    let limits = Limits {
        time: Some(time),
        ..Limits::default()
    };
    let asked = [Property::GrantOverlap, Property::StaleOverwrite];
    let task = task(&large(), asked.into_iter().collect::<PropertySet>());
    let begin = Instant::now();
    let found = StaterightBfs { threads: 1 }
        .explore(&task, &limits)
        .expect("no mistake");
    assert!(begin.elapsed() < Duration::from_secs(60));
    assert_eq!(found.cut_off, Some(Limit::Time(time)));
    assert_eq!(found.verdict(Property::GrantOverlap, &[]).word(), "unknown");
    assert!(found.states > 1, "it had begun");
}

/// Once it has been stopped it walks its path again, in the whole model.
#[test]
fn stateright_keeps_what_it_found_before_it_was_stopped() {
    let lock = "servers = 1\nttl = 2";
    let model = model(&short_form(lock, &workers(4, ""), Fencing::Off, r#""any""#));
    let asked = [Property::UnlockedWrite].into_iter().collect();
    let found = [500, 1_000, 4_000, 16_000].into_iter().find_map(|time| {
        let limits = Limits {
            time: Some(Duration::from_millis(time)),
            ..Limits::default()
        };
        let found = StaterightBfs { threads: 2 }.explore(&task(&model, asked), &limits);
        let found = found.expect("no panic");
        assert!(found.cut_off.is_some(), "there is more than that");
        found.violations.get(&Property::UnlockedWrite).cloned()
    });
    let found = found.expect("it is some steps away");
    assert!(shows(&model, Property::UnlockedWrite, &found));
}

/// Searches that share their limits have the time and the states of one.
#[test]
fn what_was_spent_before_counts() {
    let model = study_guide(Fencing::Off);
    let all = fast(&model, &Limits::default(), 1).states;
    let mut limits = Limits {
        states: Some(2 * all),
        time: Some(Duration::from_secs(3600)),
        ..Limits::default()
    }
    .begun();
    limits.spent.states = all;
    assert_eq!(fast(&model, &limits, 1).cut_off, None);
    limits.spent.states = all + 1;
    let too_many = Some(Limit::States(2 * all));
    assert_eq!(fast(&model, &limits, 1).cut_off, too_many);
    limits.spent.states = 0;
    limits.time = Some(Duration::ZERO);
    let time_is_up = Some(Limit::Time(Duration::ZERO));
    assert_eq!(fast(&model, &limits, 1).cut_off, time_is_up);
}

/// A clerk that counts its rounds further than its variable reaches.
fn defective() -> Model {
    model(
        "name = \"defective\"\nsummary = \"It counts too far\"\nsource = \"A test\"\n\
         [service.store]\ncode = \"\"\"\nstate\n  value: data\n\noperation write\n  write value\n\"\"\"\n\
         [client.clerk]\ncopies = [\"A\", \"B\"]\ncode = \"\"\"\nstate\n  rounds: 0..3\n\nloop\n  \
         wait any\n  write: store.write\n         rounds = rounds + 1\n\"\"\"\n",
    )
}

/// A server that turns its own flag for ever once it was asked, so that no time can pass.
fn restless() -> Model {
    model(
        "name = \"restless\"\nsummary = \"It acts for ever\"\nsource = \"A test\"\n\
         [service.lock]\ncode = \"\"\"\nstate\n  owner: grant\n  poked: yes/no\n  seen: yes/no\n\n\
         operation acquire\n  poked = yes\n  owner = caller for 3\n\nwhen poked\n  seen = not seen\n\"\"\"\n\
         [client.clerk]\ncopies = 2\ncode = \"\"\"\nloop\n  wait any\n  acquire: lock.acquire\n\"\"\"\n",
    )
}

#[test]
fn a_mistake_of_the_model_becomes_a_failure_with_the_path() {
    fails_with_a_path(&defective(), "outside the bounds");
    fails_with_a_path(&restless(), "no time can pass");
}

fn fails_with_a_path(model: &Model, why: &str) {
    let task = task(model, asked_of(model));
    let plain = Reference
        .explore(&task, &Limits::default())
        .expect_err("the model makes a mistake");
    assert!(plain.message.contains(why), "{}", plain.message);
    assert_eq!(plain.cause, Cause::Model);
    for reductions in [Reductions::NONE, Reductions::ALL] {
        for threads in [1, 2, 3] {
            let engine = Fast {
                threads,
                reductions,
            };
            let failure = engine
                .explore(&task, &Limits::default())
                .expect_err("the model makes a mistake");
            assert_eq!(failure.cause, Cause::Model);
            assert_eq!(failure.message, plain.message);
            assert_eq!(failure.choices, plain.choices, "the same path for all");
        }
    }
}

/// Whoever looks on sees how far a search is: here, after it was stopped in the middle.
#[test]
fn a_watch_tells_how_far_a_search_is() {
    let model = large();
    let engines: [&dyn Engine; 2] = [&Reference, &Fast::default()];
    for engine in engines {
        let watch = Arc::new(ProgressHandle::default());
        let limits = Limits {
            states: Some(scale(3_000, 20_000)),
            watch: Some(Arc::clone(&watch)),
            ..Limits::default()
        };
        let outcome = engine
            .explore(&task(&model, asked_of(&model)), &limits)
            .expect("no mistake");
        assert!(outcome.cut_off.is_some());
        assert!(watch.states.load(Ordering::Relaxed) > scale(3_000, 20_000));
        assert!(watch.depth.load(Ordering::Relaxed) > 0);
        assert!(watch.waiting.load(Ordering::Relaxed) > 0);
    }
}
