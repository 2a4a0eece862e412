//! Normalising tokens and versions to ranks preserves verdicts: bounded models are searched with and without it.

use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_loader::{Fencing, Model};
use fencepost_search::{Engine, Fast, Limits, Reference, Task};
use fencepost_semantics::property::{Property, PropertySet};
use proptest::prelude::*;

use crate::common::effort::cases;
use crate::common::{any_bounded_model, asked_of, explore, model, short_form, violated, workers};

/// The same model with its real numbers: no class of counters is renamed. Finite only if rounds are
/// bounded.
fn with_real_numbers(model: &Model) -> Program {
    let mut program = Program::clone(&model.program);
    for class in &mut program.classes {
        class.ranks = false;
    }
    program
}

/// What a search with real numbers finds, and how many states it needs.
fn explored_with_real_numbers(model: &Model) -> (PropertySet, usize) {
    let task = Task {
        program: Arc::new(with_real_numbers(model)),
        asked: asked_of(model),
    };
    let found = Reference
        .explore(&task, &Limits::default())
        .expect("the model makes no mistake");
    (violated(&found), found.states)
}

fn compare(model: &Model) {
    let renamed = explore(model);
    let (found, states) = explored_with_real_numbers(model);
    assert_eq!(violated(&renamed), found, "{}", model.line());
    assert!(renamed.states <= states, "renaming only ever merges states");
}

/// The lock of the study guide with one server, and two clients of so many rounds.
fn two_rounds(fencing: Fencing) -> Model {
    let clients = workers(2, "rounds = 2\n");
    model(&short_form(
        "servers = 1\nttl = 4",
        &clients,
        fencing,
        r#""any""#,
    ))
}

#[test]
#[ignore = "exhaustive"]
fn the_study_guide_with_two_rounds() {
    for fencing in Fencing::ALL {
        compare(&two_rounds(fencing));
    }
}

/// A lock that begins to count anew gives the same token again and again. It is no rank then, and no engine may
/// take it for one.
#[test]
fn a_counter_that_starts_anew_repeats_its_tokens() {
    let model = model(
        "name = \"anew\"\n[service.lock]\ncode = '''\nstate\n  owner: grant\n  first: counter\n  \
         last: counter\n\noperation acquire\n  refuse unless owner is nobody\n  owner = caller for 2\n  \
         last = first\n  raise last\n  return last\n'''\n[client.worker]\ncopies = 2\ncode = '''\n\
         loop\n  wait any\n  take: want\n        retry token = lock.acquire\n        hold with token\n        \
         wait 2\n  done: drop\n'''\n",
    );
    let asked: PropertySet = [Property::TokenOrder].into_iter().collect();
    let engines: [&dyn Engine; 2] = [&Reference, &Fast::default()];
    for engine in engines {
        let found = fencepost_search::explore(engine, &model, asked, &Limits::default());
        let found = found.expect("the model makes no mistake");
        assert_eq!(violated(&found), asked);
        assert_eq!(found.bounds, ["lock.first, lock.last counts up to 15"]);
    }
}

proptest! {
    #![proptest_config(cases(4, 64))]

    #[test]
    fn arbitrary_bounded_models(model in any_bounded_model()) {
        compare(&model);
    }
}
