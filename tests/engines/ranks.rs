//! Normalising tokens and versions to ranks preserves verdicts: bounded models are searched with and without it.

use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_loader::{Fencing, Model};
use fencepost_search::{Engine, Fast, Limits, Plain, Task};
use fencepost_semantics::property::{CheckSet, Property};
use proptest::prelude::*;

use crate::common::effort::cases;
use crate::common::{
    any_bounded_model, asked_of, explore, model, one_pass, search, short_form, violated, workers,
};

/// The program with concrete counter values. Finite only if rounds are bounded.
fn without_ranks(model: &Model) -> Program {
    let mut program = Program::clone(&model.program);
    for class in &mut program.classes {
        class.ranks = false;
    }
    program
}

/// The violated properties and the state count with concrete counter values.
fn explore_without_ranks(model: &Model) -> (CheckSet, usize) {
    let task = Task {
        program: Arc::new(without_ranks(model)),
        asked: asked_of(model),
    };
    let found = one_pass(&Plain, &task, &Limits::default()).expect("no runtime error");
    (violated(&found), found.statistics.states)
}

fn compare(model: &Model) {
    let renamed = explore(model);
    let (found, states) = explore_without_ranks(model);
    assert_eq!(violated(&renamed), found, "{}", model.line());
    assert!(
        renamed.statistics.states <= states,
        "renaming only ever merges states"
    );
}

/// The study guide's lock with one server and two clients of two rounds.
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
#[ignore = "slow"]
fn ranks_preserve_the_verdicts_of_the_study_guide() {
    for fencing in Fencing::ALL {
        compare(&two_rounds(fencing));
    }
}

/// A reset counter repeats its tokens, so no engine may replace them by ranks.
#[test]
fn a_counter_that_is_reset_is_bounded_and_violates_token_order() {
    let model = model(
        "name = \"reset\"\n[service.lock]\ncode = '''\nstate\n  owner: grant\n  first: counter\n  \
         last: counter\n\noperation acquire\n  refuse unless owner is nobody\n  owner = caller for 2\n  \
         last = first\n  raise last\n  return last\n'''\n[client.worker]\ncopies = 2\ncode = '''\n\
         loop\n  wait any\n  take: want\n        retry token = lock.acquire\n        hold with token\n        \
         wait 2\n  done: drop\n'''\n",
    );
    let asked: CheckSet = [Property::TokenOrder].into_iter().collect();
    let engines: [&dyn Engine; 2] = [&Plain, &Fast::default()];
    for engine in engines {
        let found = search(engine, &model, asked, &Limits::default());
        let found = found.expect("no runtime error");
        assert_eq!(violated(&found), asked);
        assert_eq!(
            found.all_bounds(&[]),
            ["lock.first, lock.last counts up to 15"]
        );
    }
}

proptest! {
    #![proptest_config(cases(4, 64))]

    #[test]
    #[ignore = "slow"]
    fn ranks_preserve_the_verdicts_of_random_models(model in any_bounded_model()) {
        compare(&model);
    }
}
