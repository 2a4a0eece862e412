//! Tests read and write sets by non-interference: replacing the slots outside a read set with those of
//! another reachable state must not change what the code does.

use std::collections::HashSet;
use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_semantics::naive::{rename, transitions};
use fencepost_semantics::next_state::{NextState, TransitionLabel};
use fencepost_semantics::property::{Property, PropertySet};
use fencepost_test_support::random_program::{program, show};
use fencepost_test_support::rng::{Rng, seeds};
use fencepost_test_support::study_guide;

use crate::{Compiled, Options};

fn all() -> PropertySet {
    Property::ALL.into_iter().collect()
}

/// The first states in breadth-first order. A state with a model error has no successors.
fn some_states(rules: &dyn NextState, max_states: usize) -> Vec<Vec<u16>> {
    let mut initial = rules.initial();
    rename(rules, &mut initial);
    let mut visited = HashSet::from([initial.clone()]);
    let mut states = vec![initial];
    let mut at = 0;
    while at < states.len() && states.len() < max_states {
        for (_, mut after) in transitions(rules, &states[at]).unwrap_or_default() {
            if let Some((slot, _)) = rules.violated() {
                after[usize::from(slot)] = 0;
            }
            if visited.insert(after.clone()) {
                states.push(after);
            }
        }
        at += 1;
    }
    states
}

type Fired = Result<Vec<(TransitionLabel, Vec<u16>)>, String>;

fn fire(rules: &dyn NextState, group: usize, state: &[u16]) -> Fired {
    let mut all = Vec::new();
    rules.fire(group, state, &mut |kind, after| {
        all.push((kind, after.to_vec()));
    })?;
    Ok(all)
}

/// `state` on the slots in `kept`, and `other` elsewhere.
fn mixed(rules: &dyn NextState, state: &[u16], other: &[u16], kept: &[u16]) -> Vec<u16> {
    let mut mixed = other.to_vec();
    for slot in kept {
        mixed[usize::from(*slot)] = state[usize::from(*slot)];
    }
    rules.derive(&mut mixed);
    mixed
}

/// How a group behaves differently in two states that agree on its read set.
fn difference(rules: &dyn NextState, group: usize, state: &[u16], mixed: &[u16]) -> Option<String> {
    let declared = &rules.groups()[group];
    let (one, other) = (fire(rules, group, state), fire(rules, group, mixed));
    let (one, other) = match (one, other) {
        (Ok(one), Ok(other)) => (one, other),
        (Err(_), Err(_)) => return None,
        (one, other) => return Some(format!("{one:?} or {other:?}")),
    };
    let kinds = |fired: &[(TransitionLabel, Vec<u16>)]| {
        fired.iter().map(|(kind, _)| *kind).collect::<Vec<_>>()
    };
    if kinds(&one) != kinds(&other) {
        return Some(format!("kinds {:?} or {:?}", kinds(&one), kinds(&other)));
    }
    for ((_, one), (_, other)) in one.iter().zip(&other) {
        for (slot, name) in rules.slots().iter().map(|slot| &slot.name).enumerate() {
            let number = u16::try_from(slot).expect("slots are few");
            if rules.derived().contains(&number) {
                continue;
            }
            let is_kept = one[slot] == state[slot] && other[slot] == mixed[slot];
            let is_set = declared.writes.contains(&number) && one[slot] == other[slot];
            if !is_kept && !is_set {
                let (from, to) = (state[slot], mixed[slot]);
                return Some(format!(
                    "{name}: {from} to {}, {to} to {}",
                    one[slot], other[slot]
                ));
            }
        }
    }
    None
}

/// Checks every group, urgency condition and tick part. Returns the number of states used.
pub(super) fn check(
    rules: &dyn NextState,
    rng: &mut Rng,
    max_states: usize,
) -> Result<usize, String> {
    let states = some_states(rules, max_states);
    for state in &states {
        let mut state = state.clone();
        rules.derive(&mut state);
        for group in 0..rules.groups().len() {
            let other = &states[rng.below(states.len())];
            let mixed = mixed(rules, &state, other, &rules.groups()[group].reads);
            if let Some(difference) = difference(rules, group, &state, &mixed) {
                return Err(format!(
                    "{}: {difference}\n{state:?}\n{mixed:?}",
                    rules.groups()[group].label
                ));
            }
        }
        let other = &states[rng.below(states.len())];
        let blend = mixed(rules, &state, other, rules.tick_reads());
        if rules.can_tick(&state) != rules.can_tick(&blend) {
            return Err(format!("the tick: {state:?}\n{blend:?}"));
        }
        for (index, reads) in rules.dues().iter().enumerate() {
            if rules.is_due(index, &state)
                != rules.is_due(index, &mixed(rules, &state, other, reads))
            {
                return Err(format!("urgency condition {index}: {state:?}"));
            }
        }
        for (part, declared) in rules.parts().iter().enumerate() {
            let mut after = state.clone();
            rules.tick(part, &mut after);
            let mut other = mixed(rules, &state, other, &declared.slots);
            let before = other.clone();
            rules.tick(part, &mut other);
            for slot in 0..state.len() {
                let number = u16::try_from(slot).expect("slots are few");
                let agrees = match declared.slots.contains(&number) {
                    true => rules.derived().contains(&number) || after[slot] == other[slot],
                    false => after[slot] == state[slot] && other[slot] == before[slot],
                };
                if !agrees {
                    return Err(format!(
                        "part {}: {}",
                        declared.label,
                        rules.slots()[slot].name
                    ));
                }
            }
        }
    }
    Ok(states.len())
}

fn compile(program: &Arc<Program>, options: Options) -> Compiled {
    Compiled::new(program, all(), options).expect("it compiles")
}

#[test]
fn study_guide_respects_its_dependency_sets() {
    for fencing in [
        study_guide::Fencing::Off,
        study_guide::Fencing::On,
        study_guide::Fencing::Reads,
    ] {
        let program = Arc::new(study_guide::program(2, 3, 4, fencing));
        for merges_servers in [true, false] {
            let options = Options {
                merges_servers,
                ..Options::default()
            };
            let compiled = compile(&program, options);
            check(&compiled, &mut Rng::new(1), 1_500)
                .unwrap_or_else(|difference| panic!("{difference}"));
        }
    }
}

#[test]
fn random_programs_respect_their_dependency_sets() {
    let mut states = 0;
    let seeds = seeds(12, 300);
    for seed in seeds.clone() {
        let program = Arc::new(program(seed));
        let options = Options {
            derives_promises: false,
            ..Options::default()
        };
        let compiled = match Compiled::new(&program, all(), options) {
            Ok(compiled) => compiled,
            Err(difference) => panic!("{seed}: {difference}\n{}", show(&program)),
        };
        states += check(&compiled, &mut Rng::new(seed), 150)
            .unwrap_or_else(|difference| panic!("{seed}: {difference}\n{}", show(&program)));
    }
    assert!(
        states > 10 * seeds.count(),
        "only {states} states were checked"
    );
}
