//! The monitor of `stale-decision` against the oracle, on random models whose holders read and then act.

use std::sync::Arc;

use fencepost_compiler::lockstep::{lockstep, whole};
use fencepost_language::program::Program;
use fencepost_search::{Engine, Fast, Limits, Plain};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::interpreter::concrete::Execution;
use fencepost_semantics::property::{CheckSet, Property};
use fencepost_test_support::effort::scale;
use fencepost_test_support::random_decisions::text;
use fencepost_test_support::rng::{Rng, each_seed, seeds};

use super::{assert_most_were_compared, check_program, confirm_all, model};
use crate::decisions::stale_decisions;
use crate::history::History;

fn asked() -> CheckSet {
    CheckSet::from_iter([Property::StaleDecision])
}

/// Compares the monitor with the oracle on every step of a walk, also after a violation. Returns the number of violations.
fn compare_walk(program: &Arc<Program>, rng: &mut Rng) -> Result<usize, String> {
    let product = Product::new(program, asked());
    let (mut node, mut execution) = (product.initial(), Execution::new(program));
    let mut monitored = Vec::new();
    for step in 0..150 {
        let events = product.events(&node);
        if events.is_empty() {
            break;
        }
        let event = rng.one(&events);
        node = product.step(&node, &event).map_err(|it| it.message)?;
        execution.push(&event).map_err(|it| it.message)?;
        monitored.extend(node.violated.iter().map(|_| step));
    }
    let history = History::of(&execution);
    let found = stale_decisions(&history).into_iter();
    let mut real = Vec::from_iter(found.map(|(at, _)| history.step(at)));
    real.dedup();
    if real == monitored {
        Ok(real.len())
    } else {
        Err(format!(
            "the oracle finds {real:?}, and the monitor finds {monitored:?}"
        ))
    }
}

#[test]
#[ignore = "slow"]
fn the_oracle_agrees_on_every_decision() {
    let counts = each_seed(seeds(40, 1_000), |seed| {
        let (text, mut rng) = (text(seed), Rng::new(seed));
        let program = model(&text)?.program;
        let walks = (0..4).map(|_| compare_walk(&program, &mut rng));
        let violations: Result<usize, String> = walks.sum();
        violations.map_err(|why| format!("{why}\n{text}"))
    });
    let violated = counts.iter().filter(|count| **count > 0).count();
    assert!(
        5 * violated > counts.len(),
        "{violated} of {}",
        counts.len()
    );
}

#[test]
#[ignore = "slow"]
fn compiled_models_of_decisions_match_the_interpreter() {
    let states = each_seed(seeds(8, 200), |seed| {
        let text = text(seed);
        lockstep(&model(&text)?.program, asked(), whole(), 600)
            .map_err(|why| format!("{why}\n{text}"))
    });
    assert!(states.iter().sum::<usize>() > 50 * states.len());
}

#[test]
#[ignore = "slow"]
fn the_default_engine_and_the_plain_search_agree_on_decisions() {
    let limits = Limits {
        states: Some(scale(5_000, 30_000)),
        ..Limits::default()
    };
    assert_most_were_compared(&each_seed(seeds(8, 200), |seed| {
        let text = text(seed);
        let program = model(&text)?.program;
        let is_violated = |engine: &dyn Engine| -> Result<Option<bool>, String> {
            let checked = check_program(engine, &program, asked(), &limits);
            let (findings, program) = checked.map_err(|failure| failure.message)?;
            confirm_all(&program, &findings)?;
            let is_violated = !findings.violations.is_empty();
            Ok((is_violated || findings.limit().is_none()).then_some(is_violated))
        };
        match (is_violated(&Fast::default()), is_violated(&Plain)) {
            (Ok(Some(fast)), Ok(Some(plain))) if fast != plain => {
                Err(format!("the engines disagree\n{text}"))
            }
            (Ok(fast), Ok(plain)) => Ok(fast.and(plain).is_some()),
            (Err(why), _) | (_, Err(why)) => Err(format!("{why}\n{text}")),
        }
    }));
}
