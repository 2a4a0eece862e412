//! The monitor of `lost-update` and `stale-read` against real versions, on random models of data.

use std::sync::Arc;

use fencepost_compiler::lockstep::{lockstep, whole};
use fencepost_compiler::{Compiled, Options};
use fencepost_language::program::Program;
use fencepost_semantics::interpreter::concrete::Execution;
use fencepost_semantics::interpreter::{Observation, Product};
use fencepost_semantics::next_state::NextState;
use fencepost_semantics::property::{CheckSet, Property};
use fencepost_test_support::random_data::text;
use fencepost_test_support::rng::{Rng, each_seed, seeds};

use super::model;
use crate::history::History;
use crate::versions::{divergences, outdated_uses};

fn asked() -> CheckSet {
    [Property::LostUpdate, Property::StaleRead]
        .into_iter()
        .collect()
}

/// Compares the two on every step of a walk, also after a violation. Returns the numbers of writes and violations.
fn compare_walk(program: &Arc<Program>, rng: &mut Rng) -> Result<[usize; 2], String> {
    let product = Product::new(program, asked());
    let (mut node, mut execution) = (product.initial(), Execution::new(program));
    let mut monitored = Vec::new();
    for step in 0..80 {
        let events = product.events(&node);
        if events.is_empty() {
            break;
        }
        let event = rng.one(&events);
        node = product.step(&node, &event).map_err(|it| it.message)?;
        execution.push(&event).map_err(|it| it.message)?;
        monitored.extend(node.violated.built_in().map(|it| (step, it)));
    }
    let history = History::of(&execution);
    let mut real = Vec::from_iter(outdated_uses(&history).map(|(seen, it)| match seen {
        Observation::Wrote { .. } => (it.used.step, Property::LostUpdate),
        _ => (it.used.step, Property::StaleRead),
    }));
    real.extend(divergences(&history).map(|it| (it.0, Property::LostUpdate)));
    real.sort_unstable();
    real.dedup();
    if real != monitored {
        let steps = execution.steps.iter().enumerate();
        let steps =
            Vec::from_iter(steps.map(|(at, it)| format!("{at}: {:?} {:?}", it.seen, it.signals)));
        return Err(format!(
            "the oracle finds {real:?}, the monitor {monitored:?}\n{}",
            steps.join("\n")
        ));
    }
    let writes = history
        .seen()
        .filter(|it| matches!(it.1, Observation::Wrote { .. }));
    Ok([writes.count(), real.len()])
}

#[test]
#[ignore = "slow"]
fn the_oracle_agrees_on_every_use_of_a_basis() {
    let counts = each_seed(seeds(24, 2_000), |seed| {
        let (text, mut rng) = (text(seed), Rng::new(seed));
        let program = model(&text)?.program;
        let walks = (0..4).map(|_| compare_walk(&program, &mut rng));
        walks
            .collect::<Result<Vec<_>, _>>()
            .map_err(|why| format!("{why}\n{text}"))
    });
    let [writes, violations] =
        [0, 1].map(|at| counts.iter().flatten().map(|it| it[at]).sum::<usize>());
    assert!(
        violations > counts.len() && writes > 2 * violations,
        "{writes} writes, {violations} violations"
    );
}

#[test]
#[ignore = "slow"]
fn compiled_models_of_data_match_the_interpreter() {
    let states = each_seed(seeds(4, 300), |seed| {
        let text = text(seed);
        let program = model(&text)?.program;
        if program.has_ambiguous_snapshots() {
            Ok(0)
        } else {
            lockstep(&program, asked(), whole(), 300).map_err(|why| format!("{why}\n{text}"))
        }
    });
    assert!(states.iter().sum::<usize>() > 50 * states.len());
}

#[test]
fn clients_keep_their_names_if_a_replicated_write_can_be_pending() {
    let is_symmetric = |text| {
        let compiled = Compiled::new(&model(text).unwrap().program, asked(), Options::default());
        !compiled.unwrap().like_clients().is_empty()
    };
    assert!(is_symmetric(include_str!(
        "../../../../../tests/soundness/read-one-write-all.toml"
    )));
    assert!(!is_symmetric(include_str!(
        "../../../../../tests/soundness/read-one-write-all-delayed.toml"
    )));
}
