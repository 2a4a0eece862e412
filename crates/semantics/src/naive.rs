//! The simplest walk over a world of slots and groups: breadth first, whole states in a hash set.
//!
//! It stores nothing cleverly and remembers no transition, so that what cleverer searches find can be
//! held against it.

use std::collections::{HashMap, HashSet};

use super::next_state::{IDS_PER_POOL, NextState, Slot, SlotType, Slots, TransitionLabel};

/// What a walk found.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SearchSummary {
    /// How many states there are.
    pub states: usize,
    /// How many transitions, from each state, equal ones included.
    pub transitions: usize,
    /// How many transitions the farthest state is away.
    pub depth: usize,
    /// The bits of the properties that some transition violates.
    pub violated: u16,
    /// Whether everything was explored.
    pub is_complete: bool,
}

/// A transition: what it is, and where it leads.
pub type Transition = (TransitionLabel, Vec<u16>);

/// All transitions out of a state, in their order, renamed; what each violates stands in its state. A
/// group in which the model makes a mistake is the last.
#[must_use]
pub fn each_transition(rules: &dyn NextState, state: &Slots) -> Vec<Result<Transition, String>> {
    let mut all: Vec<Result<Transition, String>> = Vec::new();
    let mut before = state.to_vec();
    if let Some((slot, _)) = rules.violated() {
        before[usize::from(slot)] = 0; // What the transition before has violated.
    }
    rules.derive(&mut before);
    let renamed = |mut after: Vec<u16>| {
        rename(rules, &mut after);
        rules.derive(&mut after);
        after
    };
    for group in 0..rules.groups().len() {
        let mut found = Vec::new();
        let fired = rules.fire(group, &before, &mut |kind, after| {
            found.push((kind, after.to_vec()));
        });
        all.extend(
            found
                .into_iter()
                .map(|(kind, after)| Ok((kind, renamed(after)))),
        );
        if let Err(mistake) = fired {
            all.push(Err(mistake));
            return all;
        }
    }
    if rules.can_tick(&before) {
        let mut after = before.clone();
        (0..rules.parts().len()).for_each(|part| rules.tick(part, &mut after));
        all.push(Ok((rules.tick_kind(), renamed(after))));
    }
    all
}

/// The same, where the model makes no mistake.
///
/// # Errors
/// If the model does what is an error of the model, in words.
pub fn transitions(rules: &dyn NextState, state: &Slots) -> Result<Vec<Transition>, String> {
    each_transition(rules, state).into_iter().collect()
}

/// Walks the states of a world, at most so many.
///
/// # Errors
/// If the model does what is an error of the model, in words.
pub fn walk(rules: &dyn NextState, most: usize) -> Result<SearchSummary, String> {
    let mut initial = rules.initial();
    rename(rules, &mut initial);
    let mut walked = SearchSummary {
        states: 1,
        is_complete: true,
        ..SearchSummary::default()
    };
    let mut known: HashSet<Vec<u16>> = HashSet::from([initial.clone()]);
    let mut level = vec![initial];
    while !level.is_empty() {
        let mut next = Vec::new();
        for state in &level {
            for (_, after) in transitions(rules, state)? {
                walked.transitions += 1;
                if let Some((slot, _)) = rules.violated() {
                    walked.violated |= after[usize::from(slot)];
                }
                if known.contains(&after) {
                    continue;
                }
                if known.len() == most {
                    walked.is_complete = false;
                    continue;
                }
                known.insert(after.clone());
                next.push(after);
            }
        }
        walked.states = known.len();
        walked.depth += usize::from(!next.is_empty());
        level = next;
    }
    Ok(walked)
}

/// Gives counters and ids their ranks.
pub fn rename(rules: &dyn NextState, state: &mut Slots) {
    let slots = rules.slots();
    let names = names(slots, state);
    for (slot, value) in slots.iter().zip(state.iter_mut()) {
        let Some((class, moved, number)) = number(slot, *value) else {
            continue;
        };
        *value = match names
            .get(&class)
            .and_then(|names| names.binary_search(&number).ok())
        {
            Some(rank) => {
                let rank = u16::try_from(rank).unwrap_or(u16::MAX);
                match class {
                    Class::Counter(_) => moved + rank,
                    Class::Pool(pool) => moved + pool * IDS_PER_POOL + rank + 1,
                }
            }
            // It stands nowhere where it would be kept alive.
            None => 0,
        };
    }
    for list in rules.lists() {
        state[usize::from(list.start)..usize::from(list.end)].sort_unstable();
    }
}

/// What is renamed together.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Class {
    /// Counters of a class.
    Counter(u8),
    /// Ids of a pool.
    Pool(u16),
}

/// The numbers that are alive, sorted.
fn names(slots: &[Slot], state: &Slots) -> HashMap<Class, Vec<u16>> {
    let mut names: HashMap<Class, Vec<u16>> = HashMap::new();
    for (slot, value) in slots.iter().zip(state) {
        if matches!(slot.meaning, SlotType::Rank(..) | SlotType::Id(_))
            && let Some((class, _, number)) = number(slot, *value)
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

/// The number in a slot that is renamed: its class, by how much it is moved, and itself.
fn number(slot: &Slot, value: u16) -> Option<(Class, u16, u16)> {
    match slot.meaning {
        SlotType::Rank(class, moved) | SlotType::WeakRank(class, moved) => {
            let number = value.checked_sub(moved)?;
            Some((Class::Counter(class), moved, number))
        }
        SlotType::Id(moved) | SlotType::WeakId(moved) => {
            let id = value.checked_sub(moved).filter(|id| *id > 0)?;
            Some((Class::Pool(id / IDS_PER_POOL), moved, id % IDS_PER_POOL))
        }
        SlotType::Plain | SlotType::Client(_) | SlotType::Server(..) | SlotType::Clients => None,
    }
}
