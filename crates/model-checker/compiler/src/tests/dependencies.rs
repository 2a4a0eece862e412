//! Tests read and write sets by non-interference: replacing the slots outside a read set with those of
//! another reachable state must not change what the code does.

use std::collections::{BTreeSet, HashSet};

use fencepost_semantics::naive::{rename, transitions};
use fencepost_semantics::next_state::{Group, NextState, TransitionLabel};
use fencepost_test_support::rng::{Rng, seeds};

use super::{each_random_program, load, study_guide};
use crate::layout::stage;
use crate::lockstep::{all, whole};
use crate::{Compiled, Options};

/// The first states in breadth-first order. A state with a model error has no successors.
pub(super) fn some_states(system: &dyn NextState, max_states: usize) -> Vec<Vec<u16>> {
    let mut initial = system.initial();
    rename(system, &mut initial);
    let mut visited = HashSet::from([initial.clone()]);
    let mut states = vec![initial];
    let mut at = 0;
    while at < states.len() && states.len() < max_states {
        for (_, mut after) in transitions(system, &states[at]).unwrap_or_default() {
            if let Some(slot) = system.violated() {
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

pub(super) type Fired = Result<Vec<(TransitionLabel, Vec<u16>)>, String>;

pub(super) fn fire(system: &dyn NextState, group: usize, state: &[u16]) -> Fired {
    let mut all = Vec::new();
    system.fire(group, state, &mut |kind, after| {
        all.push((kind, after.to_vec()));
    })?;
    Ok(all)
}

/// `state` on the slots in `kept`, and `other` elsewhere.
pub(super) fn mixed(
    system: &dyn NextState,
    state: &[u16],
    other: &[u16],
    kept: &[u16],
) -> Vec<u16> {
    let mut mixed = other.to_vec();
    for slot in kept {
        mixed[usize::from(*slot)] = state[usize::from(*slot)];
    }
    system.derive(&mut mixed);
    mixed
}

/// How a group behaves differently in two states that agree on its read set.
pub(super) fn difference(
    system: &dyn NextState,
    declared: &Group,
    fire: &dyn Fn(&[u16]) -> Fired,
    state: &[u16],
    mixed: &[u16],
) -> Option<String> {
    let (one, other) = match (fire(state), fire(mixed)) {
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
        for (slot, name) in system.slots().iter().map(|slot| &slot.name).enumerate() {
            let number = u16::try_from(slot).expect("slots are few");
            if system.derived().contains(&number) {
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

/// Whether a group declares that it is disabled in a state.
fn is_declared_disabled(system: &dyn NextState, group: usize, state: &[u16]) -> bool {
    let value = system.needs_nonzero(group).map(|it| state[usize::from(it)]);
    value.is_some_and(|it| system.disabling_values(group).contains(&it))
}

/// Checks every group, urgency condition and tick part. Returns the number of states used.
pub(super) fn check(
    system: &dyn NextState,
    rng: &mut Rng,
    max_states: usize,
) -> Result<usize, String> {
    let states = some_states(system, max_states);
    for state in &states {
        let mut state = state.clone();
        system.derive(&mut state);
        for group in 0..system.groups().len() {
            if is_declared_disabled(system, group, &state)
                && fire(system, group, &state) != Ok(Vec::new())
            {
                let label = &system.groups()[group].label;
                return Err(format!(
                    "{label} is enabled at a disabling value: {state:?}"
                ));
            }
            let other = &states[rng.below(states.len())];
            let mixed = mixed(system, &state, other, &system.groups()[group].reads);
            if let Some(difference) = difference(
                system,
                &system.groups()[group],
                &|it| fire(system, group, it),
                &state,
                &mixed,
            ) {
                return Err(format!(
                    "{}: {difference}\n{state:?}\n{mixed:?}",
                    system.groups()[group].label
                ));
            }
        }
        let other = &states[rng.below(states.len())];
        let blend = mixed(system, &state, other, system.tick_reads());
        if system.can_tick(&state) != system.can_tick(&blend) {
            return Err(format!("the tick: {state:?}\n{blend:?}"));
        }
        for (index, reads) in system.urgency_reads().iter().enumerate() {
            if system.is_urgent(index, &state)
                != system.is_urgent(index, &mixed(system, &state, other, reads))
            {
                return Err(format!("urgency condition {index}: {state:?}"));
            }
        }
        for (part, declared) in system.parts().iter().enumerate() {
            let mut after = state.clone();
            system.tick(part, &mut after);
            let mut other = mixed(system, &state, other, &declared.slots);
            let before = other.clone();
            system.tick(part, &mut other);
            for slot in 0..state.len() {
                let number = u16::try_from(slot).expect("slots are few");
                let agrees = if declared.slots.contains(&number) {
                    system.derived().contains(&number) || after[slot] == other[slot]
                } else {
                    after[slot] == state[slot] && other[slot] == before[slot]
                };
                if !agrees {
                    return Err(format!(
                        "part {}: {}",
                        declared.label,
                        system.slots()[slot].name
                    ));
                }
            }
        }
    }
    Ok(states.len())
}

#[test]
#[ignore = "slow"]
fn study_guide_respects_its_dependency_sets() {
    for fencing in ["off", "on", "reads"] {
        let program = study_guide(3, 4, fencing);
        for merges_servers in [true, false] {
            let options = Options {
                merges_servers,
                ..Options::default()
            };
            let compiled = Compiled::new(&program, all(), options).unwrap();
            check(&compiled, &mut Rng::new(1), 1_500)
                .unwrap_or_else(|difference| panic!("{difference}"));
        }
    }
}

#[test]
#[ignore = "slow"]
fn random_programs_respect_their_dependency_sets() {
    let counts = each_random_program(seeds(24, 600), |program| {
        let options = Options {
            merges_servers: program.clients.len() == 1,
            ..whole()
        };
        check(
            &Compiled::new(program, all(), options)?,
            &mut Rng::new(1),
            120,
        )
    });
    let states: usize = counts.iter().sum();
    assert!(
        states > 10 * counts.len(),
        "only {states} states were checked"
    );
}

#[test]
fn a_delivery_is_declared_disabled_at_exactly_the_stages_that_never_enable_it() {
    let text = "
name = 'test'
[network]
delay = [1, 2]
loss = 1
[service.s]
servers = 3
code = '''
state
  is-taken: yes/no
operation take
  refuse if is-taken
  is-taken = yes
'''
[client.c]
copies = 1
code = '''
state
  ok: yes/no
first: ok = s.take from majority within 5
second: if ok
  ok = s.take from majority within 5
'''";
    let system = Compiled::new(&load(text).unwrap(), all(), whole()).unwrap();
    let (mut declared, mut enabling, mut others) =
        <(BTreeSet<_>, BTreeSet<_>, BTreeSet<_>)>::default();
    for mut state in some_states(&system, 2_000) {
        system.derive(&mut state);
        for group in 0..system.groups().len() {
            let Some(slot) = system.needs_nonzero(group) else {
                continue;
            };
            let stage = state[usize::from(slot)];
            if is_declared_disabled(&system, group, &state) {
                declared.insert(stage)
            } else {
                others.insert(stage)
            };
            if !fire(&system, group, &state).unwrap().is_empty() {
                enabling.insert(stage);
            }
        }
    }
    assert_eq!(
        declared,
        [stage::FREE, stage::LOST, stage::NO, stage::YES].into()
    );
    assert_eq!(enabling, others);
}
