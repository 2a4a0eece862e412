//! Results of searches that end early through a limit, an interrupt or a model error.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use fencepost_loader::{Fencing, Model};
use fencepost_search::fast::Reductions;
use fencepost_search::{
    Cause, Counterexample, Engine, Fast, Findings, Limit, Limits, Plain, ProgressHandle,
    StaterightBfs,
};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::{CheckId, CheckSet, Property};

use crate::common::effort::scale;
use crate::common::{asked_of, model, one_pass, search, short_form, study_guide, task, workers};

/// Millions of states.
fn large() -> Model {
    let lock = "servers = 5\nttl = 10";
    model(&short_form(lock, &workers(4, ""), Fencing::Off, r#""any""#))
}

fn fast(model: &Model, limits: &Limits, threads: usize) -> Findings {
    let engine = Fast {
        threads,
        reductions: Reductions::NONE,
    };
    search(&engine, model, asked_of(model), limits).expect("no runtime error")
}

/// Whether the path can be replayed and its last event violates the property.
fn ends_in_violation(
    model: &Model,
    property: impl Into<CheckId>,
    counterexample: &Counterexample,
) -> bool {
    let checked = Product::new(&model.program, asked_of(model));
    let mut node = checked.initial();
    for choice in &counterexample.choices {
        let event = checked.events(&node)[usize::try_from(*choice).unwrap()].clone();
        node = checked
            .step(&node, &event)
            .expect("it was found by a search");
    }
    node.violated.contains(property)
}

fn stops_at(limits: &Limits, expected: Limit) {
    let model = large();
    for threads in [1, 2] {
        let outcome = fast(&model, limits, threads);
        assert_eq!(outcome.limit(), Some(expected));
        for (property, counterexample) in &outcome.violations {
            assert!(ends_in_violation(&model, *property, counterexample));
        }
        let proved = outcome.verdict(Property::GrantOverlap, &[]);
        assert_eq!(proved.word(), "unknown");
    }
}

#[test]
#[ignore = "slow"]
fn the_state_limit_stops_the_search_and_keeps_violations() {
    let limits = Limits {
        states: Some(200_000),
        ..Limits::default()
    };
    stops_at(&limits, Limit::States(200_000));
    let found = fast(&large(), &limits, 1).violations;
    assert!(found.contains_key(&Property::StaleOverwrite.into()));
}

#[test]
fn a_limit_equal_to_the_state_count_does_not_cut_off() {
    let model = study_guide(Fencing::Off);
    let all = fast(&model, &Limits::default(), 1).statistics.states;
    let limit = |states| Limits {
        states: Some(states),
        ..Limits::default()
    };
    assert_eq!(fast(&model, &limit(all), 2).limit(), None);
    assert_eq!(
        fast(&model, &limit(all - 1), 2).limit(),
        Some(Limit::States(all - 1))
    );
}

#[test]
fn the_memory_limit_stops_the_search() {
    let limits = Limits {
        memory: Some(4 << 20),
        ..Limits::default()
    };
    stops_at(&limits, Limit::Memory(4 << 20));
}

#[test]
#[ignore = "slow"]
fn the_time_limit_stops_the_search() {
    let limits = Limits {
        time: Some(Duration::from_millis(300)),
        ..Limits::default()
    };
    stops_at(&limits, Limit::Time(Duration::from_millis(300)));
}

#[test]
fn an_interrupt_stops_every_engine() {
    let limits = Limits {
        interrupt: Some(Arc::new(AtomicBool::new(true))),
        ..Limits::default()
    };
    stops_at(&limits, Limit::Interrupted);
    let others: [&dyn Engine; 2] = [&Plain, &StaterightBfs { threads: 2 }];
    for engine in others {
        let large = large();
        let found = one_pass(engine, &task(&large, asked_of(&large)), &limits);
        let cut_off = found.expect("no error").limit();
        assert_eq!(cut_off, Some(Limit::Interrupted));
    }
}

/// stateright has no such limit, so the adapter stops it by returning no successors.
#[test]
fn the_time_limit_stops_stateright() {
    let time = Duration::from_millis(300);
    let limits = Limits {
        time: Some(time),
        ..Limits::default()
    };
    let asked = [Property::GrantOverlap, Property::StaleOverwrite];
    let task = task(&large(), asked.into_iter().collect::<CheckSet>());
    let found = one_pass(&StaterightBfs { threads: 1 }, &task, &limits).expect("no error");
    assert_eq!(found.limit(), Some(Limit::Time(time)));
    assert_eq!(found.verdict(Property::GrantOverlap, &[]).word(), "unknown");
}

/// After the stop, the path is replayed in the unrestricted model.
#[test]
fn stateright_keeps_violations_found_before_the_time_limit() {
    let lock = "servers = 1\nttl = 2";
    let model = model(&short_form(lock, &workers(4, ""), Fencing::Off, r#""any""#));
    let asked = [Property::UnlockedWrite].into_iter().collect();
    let found = [500, 1_000, 4_000, 16_000].into_iter().find_map(|time| {
        let limits = Limits {
            time: Some(Duration::from_millis(time)),
            ..Limits::default()
        };
        let found = one_pass(&StaterightBfs { threads: 2 }, &task(&model, asked), &limits);
        let found = found.expect("no panic");
        assert!(found.limit().is_some(), "there is more than that");
        found
            .violations
            .get(&Property::UnlockedWrite.into())
            .cloned()
    });
    let found = found.expect("it is some steps away");
    assert!(ends_in_violation(&model, Property::UnlockedWrite, &found));
}

#[test]
fn earlier_usage_counts_against_shared_limits() {
    let model = study_guide(Fencing::Off);
    let all = fast(&model, &Limits::default(), 1).statistics.states;
    let mut limits = Limits {
        states: Some(2 * all),
        time: Some(Duration::from_hours(1)),
        ..Limits::default()
    }
    .begun();
    limits.spent.states = all;
    assert_eq!(fast(&model, &limits, 1).limit(), None);
    limits.spent.states = all + 1;
    let too_many = Some(Limit::States(2 * all));
    assert_eq!(fast(&model, &limits, 1).limit(), too_many);
    limits.spent.states = 0;
    let time = Duration::from_secs(10);
    limits.time = Some(time);
    limits.spent.since = Instant::now().checked_sub(time);
    let time_is_up = Some(Limit::Time(time));
    assert_eq!(fast(&model, &limits, 1).limit(), time_is_up);
}

/// A client whose round counter overflows its range.
fn defective() -> Model {
    model(
        "name = \"defective\"\nsummary = \"It counts too far\"\nsource = \"A test\"\n\
         [service.store]\ncode = \"\"\"\nstate\n  value: data\n\noperation write\n  write value\n\"\"\"\n\
         [client.clerk]\ncopies = [\"A\", \"B\"]\ncode = \"\"\"\nstate\n  rounds: 0..3\n\nloop\n  \
         wait any\n  write: store.write\n         rounds = rounds + 1\n\"\"\"\n",
    )
}

/// A server that toggles a flag for ever after the first call, so that no time can pass.
fn time_stopping() -> Model {
    model(
        "name = \"restless\"\nsummary = \"It acts for ever\"\nsource = \"A test\"\n\
         [service.lock]\ncode = \"\"\"\nstate\n  owner: grant\n  poked: yes/no\n  seen: yes/no\n\n\
         operation acquire\n  poked = yes\n  owner = caller for 3\n\nwhen poked\n  seen = not seen\n\"\"\"\n\
         [client.clerk]\ncopies = 2\ncode = \"\"\"\nloop\n  wait any\n  acquire: lock.acquire\n\"\"\"\n",
    )
}

#[test]
fn a_runtime_error_is_a_failure_with_the_same_path_in_every_engine() {
    fails_with_a_path(&defective(), "outside the bounds");
    fails_with_a_path(&time_stopping(), "no time can pass");
}

fn fails_with_a_path(model: &Model, why: &str) {
    let task = task(model, asked_of(model));
    let plain = one_pass(&Plain, &task, &Limits::default()).expect_err("a runtime error");
    assert!(plain.message.contains(why), "{}", plain.message);
    assert_eq!(plain.cause, Cause::Model);
    for reductions in [Reductions::NONE, Reductions::ALL] {
        for threads in [1, 2, 3] {
            let engine = Fast {
                threads,
                reductions,
            };
            let failure =
                one_pass(&engine, &task, &Limits::default()).expect_err("a runtime error");
            assert_eq!(failure.cause, Cause::Model);
            assert_eq!(failure.message, plain.message);
            assert_eq!(failure.choices, plain.choices, "the same path for all");
        }
    }
}

#[test]
#[ignore = "slow"]
fn the_progress_handle_reports_states_depth_and_queue() {
    let model = large();
    let engines: [&dyn Engine; 2] = [&Plain, &Fast::default()];
    for engine in engines {
        let watch = Arc::new(ProgressHandle::default());
        let limits = Limits {
            states: Some(scale(3_000, 20_000)),
            watch: Some(Arc::clone(&watch)),
            ..Limits::default()
        };
        let outcome = one_pass(engine, &task(&model, asked_of(&model)), &limits).expect("no error");
        assert!(outcome.limit().is_some());
        assert!(watch.states.load(Ordering::Relaxed) > scale(3_000, 20_000));
        assert!(watch.depth.load(Ordering::Relaxed) > 0);
        assert!(watch.waiting.load(Ordering::Relaxed) > 0);
    }
}
