//! The compiled world beside the interpreter, step by step: the same transitions in the same order, which
//! cost the same, tell the same and violate the same, from states that are as many.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_semantics::interpreter::{Product, ProductState};
use fencepost_semantics::next_state::{NextState, Slots};
use fencepost_semantics::property::{Property, PropertySet};
use fencepost_semantics::space::{InterpretedSpace, SlotSpace, StateSpace};

use crate::{Compiled, Options};

/// Every property.
pub fn all() -> PropertySet {
    Property::ALL.into_iter().collect()
}

/// Walks both, up to so many states. The answer is how many there were, or what differs and after which
/// events. If a counter lags, what was seen means nothing: both begin again and bound it, as a search does.
pub fn lockstep(
    program: &Arc<Program>,
    asked: PropertySet,
    options: Options,
    most: usize,
) -> Result<usize, String> {
    let compiled = Compiled::new(program, asked, options)?;
    let walked = side_by_side(&compiled, program, asked, most);
    if compiled.has_lagged() {
        let bounded = Arc::new(compiled.bounded(program));
        return lockstep(&bounded, asked, options, most);
    }
    walked
}

fn side_by_side(
    compiled: &Compiled,
    program: &Arc<Program>,
    asked: PropertySet,
    most: usize,
) -> Result<usize, String> {
    let laid = SlotSpace { rules: compiled };
    let interpreted = InterpretedSpace::new(Product::new(program, asked));

    let mut known = HashMap::from([(interpreted.initial(), laid.initial())]);
    let mut back = HashMap::from([(laid.initial(), interpreted.initial())]);
    let mut waiting = vec![(interpreted.initial(), laid.initial(), Vec::new())];
    while let Some((node, state, path)) = waiting.pop() {
        let nodes = interpreted.transitions(&node);
        let states = laid.transitions(&state);
        let told = |what: String| {
            let mut node = interpreted.initial();
            let mut text = what;
            for choice in &path {
                let event = interpreted.checked.events(&node).swap_remove(*choice);
                text += &format!("\n  {event:?}");
                node = interpreted.checked.step(&node, &event).expect("a path");
            }
            text
        };
        if interpreted.facts(&node) != laid.facts(&state) {
            return Err(told("the facts differ".to_owned()));
        }
        for (choice, (one, other)) in nodes.iter().zip(&states).enumerate() {
            let ((kind, next), (laid_kind, laid_next)) = match (one, other) {
                (Ok(one), Ok(other)) => (one, other),
                (Err(_), Err(_)) => return Ok(known.len()),
                // How many ids a step can make is a limit of the compiled world alone, and it says so.
                (Ok(_), Err(wrong)) if wrong.contains("too many new ids") => return Ok(known.len()),
                (one, other) => {
                    let wrong = (one.as_ref().err(), other.as_ref().err());
                    return Err(told(format!(
                        "choice {choice} is a mistake of one only: {wrong:?}"
                    )));
                }
            };
            let seen = || {
                let event = interpreted.checked.events(&node).swap_remove(choice);
                let mut seen = Vec::new();
                let _ = interpreted
                    .checked
                    .step_for_people(&node, &event, &mut seen);
                let slots = laid.rules.slots().iter().zip(&state);
                let slots = slots.filter(|(_, value)| **value > 0);
                let slots: Vec<_> = slots
                    .map(|(slot, value)| format!("{} {value}", slot.name))
                    .collect();
                format!(
                    "{event:?}\n  {seen:?}\n  {:?} {:?}\n  {slots:?}\nafter",
                    node.memory, node.state.threads
                )
            };
            if kind != laid_kind {
                return Err(told(format!("{kind:?} and {laid_kind:?}: {}", seen())));
            }
            let violated = (interpreted.violated(next), laid.violated(laid_next));
            if violated.0 != violated.1 {
                return Err(told(format!("violates {violated:?}: {}", seen())));
            }
            let path = [&path[..], &[choice]].concat();
            match known.entry(next.clone()) {
                Entry::Vacant(place) => {
                    place.insert(laid_next.clone());
                    if let Some(other) = back.insert(laid_next.clone(), next.clone()) {
                        let parts = differing(&other, next);
                        return Err(told(format!("two states are one: {parts}{}", seen())));
                    }
                    waiting.push((next.clone(), laid_next.clone(), path));
                }
                Entry::Occupied(place) if place.get() != laid_next => {
                    let slots = laid.rules.slots().iter();
                    let differ = slots.zip(place.get().iter().zip(laid_next));
                    let differ: Vec<_> = differ
                        .filter(|(_, (one, other))| one != other)
                        .map(|(slot, (one, other))| format!("{} {one} or {other}", slot.name))
                        .collect();
                    return Err(told(format!(
                        "choice {choice} leads to a state with {}",
                        differ.join(", ")
                    )));
                }
                Entry::Occupied(_) => {}
            }
        }
        if nodes.len() != states.len() {
            let events = interpreted.checked.events(&node);
            return Err(told(format!(
                "{} transitions and {}: {events:?} and {:?}",
                nodes.len(),
                states.len(),
                fired(laid.rules, &state)
            )));
        }
        if known.len() > most {
            return Ok(known.len());
        }
    }
    Ok(known.len())
}

/// What stands in one state and not in the other.
fn differing(one: &ProductState, other: &ProductState) -> String {
    let [one, other] = [one, other].map(|node| format!("{node:#?}"));
    let lines = one.lines().zip(other.lines());
    let lines = lines.filter(|(one, other)| one != other).take(6);
    let lines = lines.map(|(one, other)| format!("{} or {}, ", one.trim(), other.trim()));
    lines.collect()
}

/// The labels of the groups that fire, and how often each.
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

/// Nothing is left out, so that there are as many states.
pub fn whole() -> Options {
    Options {
        derives_promises: false,
        merges_servers: false,
        ..Options::default()
    }
}
