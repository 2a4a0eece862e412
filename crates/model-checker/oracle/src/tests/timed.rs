//! The zone engine against explicit enumeration of the timed semantics on a grid, and against the oracle.

mod durations;

use std::sync::Arc;

use fencepost_language::program::{Program, ThreadId};
use fencepost_search::{Cause, Findings, Limits, Plain};
use fencepost_semantics::property::{CheckSet, Property, PropertyId};
use fencepost_test_support::effort::scale;
use fencepost_test_support::random_model::in_seconds;
use fencepost_test_support::rng::{each_seed, seeds};
use fencepost_test_support::{random_model, random_property};

use super::explore::{Effort, compare};
use super::grid::agrees_with_grid;
use super::protocols::Protocol;
use super::{check_program, confirm_all};
use super::{effort, model};

pub(super) fn is_exact(findings: &Findings) -> bool {
    findings.bounds.is_empty() && findings.cutoffs.is_empty() && findings.undecided.is_empty()
}

/// Only a search without liveness is reduced by symmetry. It must find the same violations.
fn agrees_on_safety(program: &Arc<Program>, all: &Findings) -> Result<(), String> {
    let safety = all.asked.filter(|it| !it.is_liveness());
    let limits = Limits {
        states: Some(scale(2_000, 10_000)),
        ..Limits::default()
    };
    let (reduced, program) =
        check_program(&Plain, program, safety, &limits).map_err(|it| it.message)?;
    confirm_all(&program, &reduced)?;
    let differs = |it: &_| reduced.verdict(*it, &[]).word() != all.verdict(*it, &[]).word();
    match safety.iter().find(differs) {
        Some(property) if reduced.limit().is_none() && all.limit().is_none() => {
            Err(format!("symmetry changes the verdict of {property:?}"))
        }
        _ => Ok(()),
    }
}

/// Whether a random program was compared in full. It is not if it is too large, or has a model error or a cutoff.
fn compares_in_full(seed: u64) -> Result<bool, String> {
    let text = match seed % 2 {
        0 => in_seconds(&Protocol::new(seed).text()),
        _ => random_model::timed(seed),
    };
    let model = model(&text)?;
    let effort = Effort {
        states: scale(300, 1_500),
        executions: 10,
        walks: scale(1, 3),
        ..effort()
    };
    let result = compare(&model.program, effort).and_then(|zones| match zones {
        Some(zones) if is_exact(&zones) => agrees_on_safety(&model.program, &zones)
            .and_then(|()| agrees_with_grid(&model.program, &zones, scale(1_000, 6_000))),
        _ => Ok(false),
    });
    result.map_err(|why| format!("{why}\n{text}"))
}

/// Each seed draws programs of one generator until one has been compared in full.
#[test]
#[ignore = "slow"]
fn zones_agree_with_a_grid_and_with_the_oracle() {
    const DRAWS: u64 = 40;
    each_seed(seeds(2, 30), |seed| {
        for draw in 0..DRAWS {
            if compares_in_full(2 * (seed * DRAWS + draw) + seed % 2)? {
                return Ok(());
            }
        }
        Err(format!("none of {DRAWS} programs could be compared"))
    });
}

/// Safety properties alone take other passes than all properties together, and so do user properties.
#[test]
#[ignore = "slow"]
fn zones_agree_with_a_grid_on_single_properties() {
    let compared = each_seed(seeds(4, 30), |seed| {
        let text = random_property::timed(seed);
        let model = model(&text)?;
        let stated = PropertyId::stated_in(&model.program)
            .into_iter()
            .map(|it| it.select(&model.program).unwrap());
        let safety = super::explore::asked(&model.program)
            .iter()
            .filter(|check| !check.is_liveness())
            .collect();
        let limits = Limits {
            states: Some(1_000),
            ..Limits::default()
        };
        let compare = |(asked, program)| match check_program(&Plain, &program, asked, &limits) {
            Ok((zones, program)) if zones.limit().is_none() && is_exact(&zones) => {
                confirm_all(&program, &zones)?;
                agrees_with_grid(&program, &zones, 6_000).map(usize::from)
            }
            Err(failure) if failure.cause != Cause::Model => Err(failure.message),
            _ => Ok(0),
        };
        let all = stated
            .map(|it| (CheckSet::selected_in(&it), it))
            .chain([(safety, model.program.clone())]);
        all.map(compare)
            .sum::<Result<usize, String>>()
            .map_err(|why| format!("{why}\n{text}"))
    });
    let count: usize = compared.iter().sum();
    println!("{count} searches compared");
    assert!(2 * count >= compared.len());
}

#[test]
#[ignore = "slow"]
fn a_timer_that_is_wrongly_called_dead_keeps_running_in_concrete_mode() {
    let text = include_str!("../../../../../tests/soundness/hold-while-after-call-timed.toml");
    let mut program = Program::clone(&model(text).unwrap().program);
    let code = program.threads[ThreadId(0)].code;
    for point in &mut program.codes[code].rests {
        point.forget.state = vec![0];
    }
    let effort = Effort {
        walks: 20,
        ..effort()
    };
    let found = super::explore::concrete_violations(&program, effort);
    assert!(found.contains_key(&Property::BeliefOverlap.into()));
}
