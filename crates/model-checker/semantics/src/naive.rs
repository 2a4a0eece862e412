//! Reference successor function, normalisation and breadth-first search over [`NextState`].
//!
//! It keeps whole states in a hash set and caches nothing, so that the optimised engines can be
//! tested against it.
//!
//! A *slot* is one variable of a state. A *group* is a set of related transitions, which read and write known slots. To *normalise*
//! a state is to replace each counter and id by its *rank*, its position among the values that are still in use, which keeps the
//! number of states finite. Counters are ranked within their *class*, and ids within their *pool*. A *weak* slot does not keep its
//! value in use, and becomes 0 when no other slot has that value.

use std::collections::{HashMap, HashSet};

use super::next_state::{IDS_PER_POOL, NextState, Slot, SlotType, Slots, TransitionLabel};
use fencepost_language::program::ClassId;

/// The result of a search.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SearchSummary {
    /// The number of states.
    pub states: usize,
    /// The number of transitions, duplicates included.
    pub transitions: usize,
    /// The greatest distance from the initial state.
    pub depth: usize,
    /// The bits of the properties that some transition violates.
    pub violated: u16,
    /// Whether everything was explored.
    pub is_complete: bool,
}

/// A label and a successor state.
pub type Transition = (TransitionLabel, Vec<u16>);

/// The normalised transitions of a state, in order. A model error ends the list.
#[must_use]
pub fn each_transition(model: &dyn NextState, state: &Slots) -> Vec<Result<Transition, String>> {
    let mut all: Vec<Result<Transition, String>> = Vec::new();
    let mut before = state.to_vec();
    if let Some(slot) = model.violated() {
        before[usize::from(slot)] = 0; // Clear the previous transition's violations.
    }
    model.derive(&mut before);
    let renamed = |mut after: Vec<u16>| {
        rename(model, &mut after);
        model.derive(&mut after);
        after
    };
    for group in 0..model.groups().len() {
        let mut found = Vec::new();
        let fired = model.fire(group, &before, &mut |kind, after| {
            found.push((kind, after.to_vec()));
        });
        all.extend(
            found
                .into_iter()
                .map(|(kind, after)| Ok((kind, renamed(after)))),
        );
        if let Err(error) = fired {
            all.push(Err(error));
            return all;
        }
    }
    if model.can_tick(&before) {
        let mut after = before.clone();
        (0..model.parts().len()).for_each(|part| model.tick(part, &mut after));
        all.push(Ok((model.tick_kind(), renamed(after))));
    }
    all
}

/// As [`each_transition`], as a single result.
///
/// # Errors
/// On a run-time error in the model.
pub fn transitions(model: &dyn NextState, state: &Slots) -> Result<Vec<Transition>, String> {
    each_transition(model, state).into_iter().collect()
}

/// Explores at most `max_states` states, breadth first.
///
/// # Errors
/// On a run-time error in the model.
pub fn walk(model: &dyn NextState, max_states: usize) -> Result<SearchSummary, String> {
    let mut initial = model.initial();
    rename(model, &mut initial);
    let mut summary = SearchSummary {
        states: 1,
        is_complete: true,
        ..SearchSummary::default()
    };
    let mut visited: HashSet<Vec<u16>> = HashSet::from([initial.clone()]);
    let mut level = vec![initial];
    while !level.is_empty() {
        let mut next = Vec::new();
        for state in &level {
            for (_, after) in transitions(model, state)? {
                summary.transitions += 1;
                if let Some(slot) = model.violated() {
                    summary.violated |= after[usize::from(slot)];
                }
                if visited.contains(&after) {
                    continue;
                }
                if visited.len() == max_states {
                    summary.is_complete = false;
                    continue;
                }
                visited.insert(after.clone());
                next.push(after);
            }
        }
        summary.states = visited.len();
        summary.depth += usize::from(!next.is_empty());
        level = next;
    }
    Ok(summary)
}

/// Normalises counters and ids to their ranks.
pub fn rename(model: &dyn NextState, state: &mut Slots) {
    let slots = model.slots();
    let names = names(model, state);
    for (slot, value) in slots.iter().zip(state.iter_mut()) {
        let Some((class, offset, number)) = number(model, slot, *value) else {
            continue;
        };
        *value = match names
            .get(&class)
            .and_then(|names| names.binary_search(&number).ok())
        {
            Some(rank) => {
                let rank = u16::try_from(rank).unwrap_or(u16::MAX);
                match class {
                    Class::Counter(_, first) => offset + first + rank,
                    Class::Pool(pool) => offset + pool * IDS_PER_POOL + rank + 1,
                }
            }
            // A weak reference to a dead value.
            None => 0,
        };
    }
    for list in model.lists() {
        state[usize::from(list.start)..usize::from(list.end)].sort_unstable();
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Class {
    /// A counter class, and the first value of one of its keys. The values of each key are ranked separately.
    Counter(ClassId, u16),
    Pool(u16),
}

/// The live values of each counter class and id pool, sorted.
fn names(model: &dyn NextState, state: &Slots) -> HashMap<Class, Vec<u16>> {
    let mut names: HashMap<Class, Vec<u16>> = HashMap::new();
    for (slot, value) in model.slots().iter().zip(state) {
        if matches!(slot.meaning, SlotType::Rank(..) | SlotType::Id(_))
            && let Some((class, _, number)) = number(model, slot, *value)
        {
            names.entry(class).or_default().push(number);
        }
    }
    for numbers in names.values_mut() {
        numbers.sort_unstable();
        numbers.dedup();
    }
    names
}

/// The class, offset and value of a slot that is subject to normalisation.
fn number(model: &dyn NextState, slot: &Slot, value: u16) -> Option<(Class, u16, u16)> {
    match slot.meaning {
        SlotType::Rank(class, offset) | SlotType::WeakRank(class, offset) => {
            let number = value.checked_sub(offset)?;
            let first = number - number % model.key_stride(class);
            Some((Class::Counter(class, first), offset, number))
        }
        SlotType::Id(offset) | SlotType::WeakId(offset) => {
            let id = value.checked_sub(offset).filter(|id| *id > 0)?;
            Some((Class::Pool(id / IDS_PER_POOL), offset, id % IDS_PER_POOL))
        }
        SlotType::Plain | SlotType::Client(_) | SlotType::Server(..) | SlotType::Clients => None,
    }
}
