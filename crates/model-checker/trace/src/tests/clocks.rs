//! Tests that clock drift and jumps break a lease lock that is correct with perfect clocks.

use std::sync::Arc;

use fencepost_compiler::lockstep::{lockstep, whole};
use fencepost_language::program::Program;
use fencepost_loader::{Model, ModelFile};
use fencepost_search::{Limits, Plain, Task};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::{CheckSet, Property};

use crate::Trace;

/// A four-tick lease that the client releases after three.
const LOCK: &str = r"
[service.lock]
code = '''
state
  owner: grant

operation acquire
  refuse unless owner is nobody
  owner = caller for 4

operation release
  refuse unless owner is caller
  owner = nobody
'''

[client.worker]
copies = 2
code = '''
loop
  wait any
  take: want
        retry lock.acquire
        hold
        wait 3
  free: drop
        lock.release
'''
";

fn model(clock: &str) -> Model {
    let text = format!("name = \"clocks\"\n{clock}\n{LOCK}");
    let file =
        ModelFile::parse("clocks.toml", &text).unwrap_or_else(|found| panic!("{}", found[0]));
    file.model(None, &[]).expect("a valid model")
}

/// The violated properties and their fault counts.
fn violated(clock: &str) -> Vec<(Property, u64)> {
    let model = model(clock);
    let asked: CheckSet = [
        Property::GrantOverlap,
        Property::BeliefOverlap,
        Property::StuckLock,
    ]
    .into_iter()
    .collect();
    let program: &Arc<Program> = &model.program;
    lockstep(program, asked, whole(), 100_000).unwrap_or_else(|wrong| panic!("{clock}: {wrong}"));
    let task = Task {
        program: model.program.clone(),
        asked,
    };
    let found = fencepost_search::check(&Plain, &task, &Limits::default());
    let found = found.expect("no error").findings;
    let checked = Product::new(program, asked);
    let faults = |choices: &[u64]| Trace::of_choices(&checked, choices, None).faults().total();
    let violations = found.violations.iter();
    violations
        .map(|(property, example)| (property.built_in().unwrap(), faults(&example.choices)))
        .collect()
}

#[test]
fn a_server_that_frees_its_lock_too_early_breaks_its_promise() {
    let both = |faults| {
        vec![
            (Property::GrantOverlap, faults),
            (Property::BeliefOverlap, faults),
        ]
    };
    assert_eq!(violated(""), []);
    assert_eq!(violated("[clock.lock]\nrate = \"2\""), both(0));
    assert_eq!(
        violated("[clock.lock]\njump = { ahead = 1, times = 1 }"),
        both(1)
    );
    // Keeping a lock longer than promised is safe.
    assert_eq!(violated("[clock.lock]\nrate = \"1/2\""), []);
    assert_eq!(violated("[clock.lock]\njump = { back = 3, times = 1 }"), []);
}

#[test]
fn a_client_waits_on_its_own_clock() {
    let believes = vec![(Property::BeliefOverlap, 0)];
    assert_eq!(
        violated("[clock.worker]\nrate = [\"1\", \"1/2\"]"),
        believes
    );
    assert_eq!(violated("[clock.A]\nrate = \"1/2\""), believes);
    assert_eq!(violated("[clock.worker]\nrate = \"2\""), []);
}

#[test]
fn irrelevant_clocks_are_not_modelled() {
    for clock in [
        "offset = \"any\"",
        "offset = 7",
        "rate = \"3/3\"",
        "jump = { ahead = 3, times = 0 }",
    ] {
        let model = model(&format!("[clock]\n{clock}"));
        assert_eq!(model.program.adversary.clocks.all, [], "{clock}");
    }
}
