//! The parts of a command have its transitions, in its order, and each respects its own read and write sets.

use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_language::program::properties::Selection;
use fencepost_semantics::next_state::NextState;
use fencepost_semantics::property::{CheckId, CheckSet};
use fencepost_test_support::rng::{Rng, seeds};

use super::dependencies::{Fired, difference, fire, mixed, some_states};
use super::{each_random_program, load};
use crate::lockstep::{all, whole};
use crate::split::MAX_PARTS;
use crate::{Compiled, Part};

fn split(part: Part, depth: usize) -> Vec<Part> {
    match (depth > 0).then(|| part.split()).flatten() {
        Some(parts) => parts
            .into_iter()
            .flat_map(|it| split(it, depth - 1))
            .collect(),
        None => vec![part],
    }
}

fn fire_part(part: &Part, state: &[u16]) -> Fired {
    let mut all = Vec::new();
    part.fire(state, &mut |kind, after| all.push((kind, after.to_vec())))?;
    Ok(all)
}

/// Splits each command `depth` times and checks the parts. Returns those of each command.
fn checked_parts(program: &Arc<Program>, depth: usize) -> Result<Vec<Vec<Part>>, String> {
    let asked = CheckId::selected_in(program).map_or(all(), |it| CheckSet::from_iter([it]));
    let system = Arc::new(Compiled::new(program, asked, whole())?);
    let (states, mut rng) = (some_states(&*system, 100), Rng::new(1));
    let check = |index| {
        let parts = split(Part::whole(&system, index), depth);
        for state in &states {
            let fired: Result<Vec<_>, _> = parts.iter().map(|it| fire_part(it, state)).collect();
            if fired.map(|it| it.concat()) != fire(&*system, index, state) {
                return Err(format!(
                    "{} differs from its parts in {state:?}",
                    system.groups()[index].label
                ));
            }
            for part in &parts {
                let group = part.group();
                let other = mixed(
                    &*system,
                    state,
                    &states[rng.below(states.len())],
                    &group.reads,
                );
                if let Some(it) =
                    difference(&*system, &group, &|it| fire_part(part, it), state, &other)
                {
                    return Err(format!("{group:?}: {it}"));
                }
            }
        }
        Ok(parts)
    };
    (0..system.groups().len()).map(check).collect()
}

/// A model whose last action has this body, and whose invariant reads all of `y`.
fn program_with(body: &str) -> Arc<Program> {
    let text = format!(
        "name = 'test'\nproperty.p.always = 'some k in 1..3: s.y[k] is 0'\n[service.s]\ncode = '''
state
  x: 0..3 per 1..3
  y: 0..3 per 1..3
  turn: 1..3
action stir for any k in 1..3, when x[k] < 3
  y[turn] = x[k]
  x[k] = x[k] + 1
  turn = k
action act
  {}\n'''",
        body.replace('\n', "\n  ")
    );
    Arc::new(load(&text).unwrap().select(Selection::Named(0)))
}

/// The parts of an action with this body.
fn parts_of(body: &str, depth: usize) -> Vec<Part> {
    checked_parts(&program_with(body), depth)
        .unwrap()
        .pop()
        .unwrap()
}

/// How many slots each part reads, after one split.
fn reads(body: &str) -> Vec<usize> {
    parts_of(body, 1)
        .iter()
        .map(|it| it.group().reads.len())
        .collect()
}

#[test]
fn a_command_is_split_at_any_and_either() {
    assert_eq!(reads("p = any k in 1..3\nx[p] = 3 - x[p]"), [1; 3]);
    assert_eq!(
        reads("either\n  x[1] = x[2]\nor\n  p = any k in 1..3\n  x[p] = y[p]"),
        [1; 4]
    );
}

#[test]
fn only_the_part_for_no_member_reads_the_whole_filter() {
    assert_eq!(
        reads("p = any k in 1..3 where x[k] > 0\nif p is not none\n  x[p] = 0"),
        [1, 1, 1, 3]
    );
}

#[test]
fn a_command_is_split_at_an_index() {
    assert_eq!(reads("x[turn] = y[turn]"), [2; 3]);
}

#[test]
fn only_a_part_that_can_change_the_invariant_evaluates_it() {
    // The second reads `y` and the invariant's status.
    assert_eq!(reads("either\n  x[1] = x[2]\nor\n  y[1] = 1"), [1, 4]);
}

#[test]
fn the_parts_of_a_command_without_the_invariant_do_not_read_its_slots() {
    let program = program_with("either\n  x[1] = x[2]\nor\n  y[1] = 1");
    let asked = CheckSet::from_iter(CheckId::selected_in(&program));
    let system = Arc::new(Compiled::new(&program, asked, whole()).unwrap());
    let parts = Part::without_invariant(&system, system.groups().len() - 1).unwrap();
    let parts = split(parts, 1);
    assert!(parts.iter().all(Part::omits_invariant));
    let reads = parts.iter().map(|it| it.group().reads.len());
    assert_eq!(reads.sum::<usize>(), 1);
}

#[test]
fn a_command_stays_whole_if_every_part_would_read_as_much() {
    assert_eq!(
        reads("p = any k in 1..3\nif x[1] + x[2] + x[3] is 4\n  x[p] = 0"),
        [3]
    );
}

#[test]
fn choices_on_some_paths_and_errors_keep_their_order() {
    let conditional =
        "if turn is 2\n  p = any k in 1..3\n  x[p] = y[p]\nq = any k in 1..3\nx[q] = 3 - x[q]";
    for body in [conditional, "p = any k in 1..3\nx[p] = x[p] + 2"] {
        assert!(parts_of(body, 3).len() >= 3);
    }
}

#[test]
fn the_number_of_parts_is_bounded() {
    // It has 3 * 15 * 15 transitions.
    let body =
        "p = any k in 1..3\na = any k in 1..15\nb = any k in 1..15\nif a is b\n  x[p] = y[p]";
    assert!((3..=MAX_PARTS).contains(&parts_of(body, usize::MAX).len()));
}

#[test]
#[ignore = "slow"]
fn the_parts_of_random_programs_equal_their_commands() {
    let counts = each_random_program(seeds(12, 300), |program| {
        Ok(checked_parts(program, 2)?
            .iter()
            .filter(|it| it.len() > 1)
            .count())
    });
    assert!(counts.iter().sum::<usize>() > counts.len());
}
