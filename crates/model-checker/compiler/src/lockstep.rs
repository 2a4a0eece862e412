//! Differential test of the compiler against the reference interpreter.
//!
//! A depth-first search of both builds a bijection between their states. Paired states must have the same
//! facts and the same transitions in the same order, with equal labels and violations.
//!
//! Here *lockstep* means that the two implementations take the same transitions side by side. The compiled state is a vector of
//! integers called *slots*. A counter is normally stored as its *rank*, which is its position in the order of the counters of its
//! class. A class has *lagged* if ranks were not exact for it.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::interpreter::{Product, ProductState};
use fencepost_semantics::next_state::{NextState, Slots};
use fencepost_semantics::property::{CheckSet, Property};
use fencepost_semantics::space::{InterpretedSpace, SlotSpace, StateSpace};

use crate::{Compiled, Options};

/// Every property.
pub fn all() -> CheckSet {
    Property::ALL.into_iter().collect()
}

/// Compares up to `max_states` states, and returns their number or the first difference with its path.
/// Like a search, it restarts with finer counters if ranks are inexact.
pub fn lockstep(
    program: &Arc<Program>,
    asked: CheckSet,
    options: Options,
    max_states: usize,
) -> Result<usize, String> {
    let compiled = Compiled::new(program, asked, options)?;
    let result = compare(&compiled, program, asked, max_states);
    if compiled.has_lagged() {
        let classes = compiled.bounded(program).classes;
        let mut classes = classes.iter_enumerated().zip(&program.classes);
        let finer = classes.find(|((_, after), before)| after != before);
        let finer = finer.and_then(|((class, _), _)| program.with_finer_counters(class));
        let finer = Arc::new(finer.ok_or("no class has lagged")?);
        return lockstep(&finer, asked, options, max_states);
    }
    result
}

fn compare(
    compiled: &Compiled,
    program: &Arc<Program>,
    asked: CheckSet,
    max_states: usize,
) -> Result<usize, String> {
    let lowered = SlotSpace { rules: compiled };
    let interpreted = InterpretedSpace::new(Product::new(program, asked));

    // `forward` maps each state of the interpreter (a `node`) to its compiled `state`, and `backward` is the inverse.
    let mut forward = HashMap::from([(interpreted.initial(), lowered.initial())]);
    let mut backward = HashMap::from([(lowered.initial(), interpreted.initial())]);
    let mut stack = vec![(interpreted.initial(), lowered.initial(), Vec::new())];
    while let Some((node, state, path)) = stack.pop() {
        let nodes = interpreted.transitions(&node);
        let states = lowered.transitions(&state);
        if compiled.cutoffs().contains(Cutoff::LiveIds) {
            // A search would hand over to the interpreter here.
            return Ok(forward.len());
        }
        let with_path = |message: String| {
            let mut node = interpreted.initial();
            let mut text = message;
            for choice in &path {
                let event = interpreted.checked.events(&node).swap_remove(*choice);
                text += &format!("\n  {event:?}");
                node = interpreted.checked.step(&node, &event).expect("a path");
            }
            text
        };
        if path.is_empty() && interpreted.violated(&node) != lowered.violated(&state) {
            return Err("the initial violations differ".to_owned());
        }
        if interpreted.facts(&node) != lowered.facts(&state) {
            return Err(with_path("the facts differ".to_owned()));
        }
        for (choice, (one, other)) in nodes.iter().zip(&states).enumerate() {
            let ((label, next), (lowered_label, lowered_next)) = match (one, other) {
                (Ok(one), Ok(other)) => (one, other),
                (Err(_), Err(_)) => return Ok(forward.len()),
                (one, other) => {
                    let errors = (one.as_ref().err(), other.as_ref().err());
                    return Err(with_path(format!(
                        "choice {choice} fails on one side only: {errors:?}"
                    )));
                }
            };
            let details = || {
                let event = interpreted.checked.events(&node).swap_remove(choice);
                let mut details = Vec::new();
                let _ = interpreted
                    .checked
                    .step_for_people(&node, &event, &mut details);
                let slots = lowered.rules.slots().iter().zip(&state);
                let slots = slots.filter(|(_, value)| **value > 0);
                let slots: Vec<_> = slots
                    .map(|(slot, value)| format!("{} {value}", slot.name))
                    .collect();
                format!(
                    "{event:?}\n  {details:?}\n  {:?} {:?}\n  {slots:?}\nafter",
                    node.memory, node.state.threads
                )
            };
            if label != lowered_label {
                return Err(with_path(format!(
                    "{label:?} and {lowered_label:?}: {}",
                    details()
                )));
            }
            let violated = (interpreted.violated(next), lowered.violated(lowered_next));
            if violated.0 != violated.1 {
                return Err(with_path(format!("violates {violated:?}: {}", details())));
            }
            let path = [&path[..], &[choice]].concat();
            match forward.entry(next.clone()) {
                Entry::Vacant(place) => {
                    place.insert(lowered_next.clone());
                    if let Some(other) = backward.insert(lowered_next.clone(), next.clone()) {
                        let parts = differences(&other, next);
                        return Err(with_path(format!(
                            "two states share a vector: {parts}{}",
                            details()
                        )));
                    }
                    stack.push((next.clone(), lowered_next.clone(), path));
                }
                Entry::Occupied(place) if place.get() != lowered_next => {
                    let slots = lowered.rules.slots().iter();
                    let differ = slots.zip(place.get().iter().zip(lowered_next));
                    let differ: Vec<_> = differ
                        .filter(|(_, (one, other))| one != other)
                        .map(|(slot, (one, other))| format!("{} {one} or {other}", slot.name))
                        .collect();
                    return Err(with_path(format!(
                        "choice {choice} leads to a state with {}",
                        differ.join(", ")
                    )));
                }
                Entry::Occupied(_) => {}
            }
        }
        if nodes.len() != states.len() {
            let events = interpreted.checked.events(&node);
            return Err(with_path(format!(
                "{} transitions and {}: {events:?} and {:?}",
                nodes.len(),
                states.len(),
                fired(lowered.rules, &state)
            )));
        }
        if forward.len() > max_states {
            return Ok(forward.len());
        }
    }
    Ok(forward.len())
}

/// The first differences between two interpreter states.
fn differences(one: &ProductState, other: &ProductState) -> String {
    let [one, other] = [one, other].map(|node| format!("{node:#?}"));
    let lines = one.lines().zip(other.lines());
    let lines = lines.filter(|(one, other)| one != other).take(6);
    let lines = lines.map(|(one, other)| format!("{} or {}, ", one.trim(), other.trim()));
    lines.collect()
}

/// The label and the number of transitions of each enabled group.
fn fired(rules: &dyn NextState, state: &Slots) -> Vec<(String, usize)> {
    let mut fired = Vec::new();
    for (number, group) in rules.groups().iter().enumerate() {
        let mut times = 0;
        let _ = rules.fire(number, state, &mut |_, _| times += 1);
        if times > 0 {
            fired.push((format!("{:?}", group.label), times));
        }
    }
    fired
}

/// Compiler options without the reductions that the interpreter does not have.
pub fn whole() -> Options {
    Options {
        derives_promises: false,
        merges_servers: false,
        ..Options::default()
    }
}
