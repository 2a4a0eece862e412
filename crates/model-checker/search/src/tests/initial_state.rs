//! Tests of nondeterministic initial values (`= any`): a verdict covers all of them.

use fencepost_compiler::lockstep::{all, lockstep, whole};
use fencepost_loader::{Model, ModelFile};
use fencepost_semantics::interpreter::{Event, Product};
use fencepost_semantics::property::Property;

use super::engines::agree;
use crate::{Findings, Limits, Plain};

fn model(text: &str) -> Model {
    let file = ModelFile::parse("beginning.toml", text);
    let file = file.unwrap_or_else(|found| panic!("{}\n{text}", found[0]));
    file.model(None, &[]).expect("a valid model")
}

/// The reference outcome, after checking that all engines agree.
fn explored(text: &str) -> (Model, Findings) {
    let model = model(text);
    lockstep(&model.program, all(), whole(), 100_000).expect("the compiled model agrees");
    assert!(
        agree(&model.program).expect("engines agree") > 0,
        "too large"
    );
    let found = super::findings(&Plain, &model.program, all(), &Limits::default());
    (model, found.expect("no error"))
}

/// A model whose clients repeatedly call an operation that tests one variable.
fn asked_for(declared: &str, condition: &str) -> String {
    format!(
        "name = \"door\"\n[service.house]\ncode = '''\nstate\n  {declared}\noperation ask\n  refuse if {condition}\n'''\n\
         [client.guest]\ncopies = 2\ncode = '''\nloop\n  wait any\n  ask: house.ask\n'''\n"
    )
}

/// The variable is constant, so the space is one disjoint copy per value plus the initial state.
#[test]
fn each_initial_value_adds_a_copy_of_the_space() {
    let ways = [
        ("door: 0..2", "door is 1", vec!["0", "1", "2"]),
        ("door: yes/no", "door", vec!["yes", "no"]),
        ("door: shut or open", "door is open", vec!["shut", "open"]),
    ];
    for (declared, condition, values) in ways {
        let (_, any) = explored(&asked_for(&format!("{declared} = any"), condition));
        let each = values.iter().map(|value| {
            let (_, one) = explored(&asked_for(&format!("{declared} = {value}"), condition));
            (one.statistics.states, one.statistics.transitions)
        });
        let (states, transitions) = each.fold((0, 0), |all, one| (all.0 + one.0, all.1 + one.1));
        assert_eq!(any.statistics.states, 1 + states, "{declared}");
        assert_eq!(
            any.statistics.transitions,
            values.len() + transitions,
            "{declared}"
        );
    }
}

/// Two clients with one boolean each give four initial choices.
#[test]
fn table_entries_are_initialised_independently() {
    let text = asked_for("door: yes/no per client = any", "door[caller]");
    let model = model(&text);
    let checked = Product::new(&model.program, all());
    let first = checked.initial();
    assert_eq!(checked.events(&first).len(), 4);
    explored(&text);
}

#[test]
#[ignore = "slow"]
fn client_and_server_variables_can_start_with_any_value() {
    explored(&asked_for("door: client = any", "door is caller"));
    let text = asked_for("door: server = any", "door is me");
    let text = text.replace("[service.house]\n", "[service.house]\nservers = 3\n");
    explored(&text.replace("house.ask", "house.ask at any server"));
}

/// A lock file deleted before the first acquire is harmless, unless a restart brings it back.
#[test]
fn a_restart_chooses_volatile_values_again() {
    let lock = |state: &str| {
        format!(
            "name = \"file\"\n[service.lock]\ncode = '''\n{state}\n  file: yes/no = any\nstate\n  owner: grant\n\
             operation clean\n  file = no\noperation take\n  refuse if file\n  refuse unless owner is nobody\n  owner = caller for 2\n'''\n\
             [client.job]\ncopies = 1\ncode = '''\nloop\n  wait any\n  clean: lock.clean\n  take: want\n        retry lock.take\n\
             \x20       hold\n  free: drop\n'''\n[adversary]\nlock.restart = 1\n"
        )
    };
    let (_, kept) = explored(&lock("state"));
    assert!(!kept.violations.contains_key(&Property::StuckLock.into()));
    let (model, lost) = explored(&lock("volatile state"));
    let example = &lost.violations[&Property::StuckLock.into()];
    let checked = Product::new(&model.program, lost.asked);
    let (mut node, mut restarts) = (checked.initial(), 0);
    for choice in &example.choices {
        let event = checked
            .events(&node)
            .swap_remove((*choice).try_into().unwrap());
        restarts += usize::from(matches!(event, Event::Restart { .. }));
        node = checked.step(&node, &event).unwrap();
    }
    assert_eq!(restarts, 1);
}

/// The example that the language reference links to.
#[test]
fn a_leftover_lock_file_violates_stuck_lock() {
    let sample = fencepost_test_support::manual::page("docs/examples/left-over.toml");
    let (sample, _) = sample.split_once("[[variant]]").expect("its end");
    let (_, found) = explored(sample);
    let violated: Vec<Property> = found
        .violations
        .keys()
        .map(|it| it.built_in().unwrap())
        .collect();
    assert_eq!(violated, [Property::StuckLock]);
}
