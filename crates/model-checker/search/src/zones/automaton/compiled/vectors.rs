//! A set of compiled states. Each vector is cut into chunks, and each distinct chunk is stored once.
//!
//! A compiled state is a vector of 16-bit variables, its *slots*, together with its timers. A step
//! changes few slots, so most chunks are shared between states. A *monitor* is the state that is
//! added to the model to detect the violations of a property.

use fencepost_semantics::interpreter::timed::Timer;
use fencepost_semantics::property::CheckSet;
use smallvec::SmallVec;

use crate::zones::automaton::graph::{Graph, StateId, Summary, Table, number};

/// The number of slots in a chunk, which is one cache line.
pub(super) const CHUNK: usize = 32;

/// The counterpart of the interpreter's `ProductState`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct State {
    /// The slots of the program and its monitors, padded with zeros to whole chunks.
    pub(super) slots: Vec<u16>,
    pub(super) timers: Vec<Timer>,
    /// The properties that the last transition violated.
    pub(super) violated: CheckSet,
}

#[derive(Default)]
pub(super) struct Vectors {
    /// For each state, the numbers of its chunks, then of its timers, and then of its violations.
    keys: Table<Box<[u32]>>,
    chunks: Table<[u16; CHUNK]>,
    violations: Table<CheckSet>,
}

impl Vectors {
    /// Returns the state's number. It is fastest if the state resembles `similar`, which must be in the set.
    pub(super) fn insert(
        &mut self,
        state: &State,
        similar: Option<(StateId, &State)>,
        graph: &mut Graph,
    ) -> StateId {
        // The chunk numbers and the chunks of the similar state. A chunk that is equal to its
        // counterpart there does not need a lookup.
        let (numbers, slots) = similar.map_or((&[][..], &[][..]), |(id, similar)| {
            (&self.keys[id][..], similar.slots.as_chunks().0)
        });
        let mut key = SmallVec::<u32, 96>::new();
        for (at, chunk) in state.slots.as_chunks().0.iter().enumerate() {
            key.push(if slots.get(at).is_some_and(|it| are_equal(it, chunk)) {
                numbers[at]
            } else {
                number(&mut self.chunks, chunk, |it| *it)
            });
        }
        let summary = Summary {
            timers: graph.share_timers(&state.timers),
            violated: state.violated,
            is_mistake: false,
        };
        key.push(summary.timers);
        key.push(number(&mut self.violations, &state.violated, |it| *it));
        let id = number(&mut self.keys, &key[..], |it| it.into()) as usize;
        graph.add(id, summary);
        id
    }

    /// Reassembles a state in a buffer.
    pub(super) fn load(&self, id: StateId, graph: &Graph, state: &mut State) {
        let key = &self.keys[id];
        state.slots.clear();
        // The last two numbers of a key stand for the timers and the violations.
        for chunk in &key[..key.len() - 2] {
            state.slots.extend_from_slice(&self.chunks[*chunk as usize]);
        }
        graph.timers(id)[..].clone_into(&mut state.timers);
        state.violated = graph.summary(id).violated;
    }

    pub(super) fn slot(&self, id: StateId, slot: u16) -> u16 {
        let slot = usize::from(slot);
        self.chunks[self.keys[id][slot / CHUNK] as usize][slot % CHUNK]
    }
}

/// Without a branch for each slot, this becomes a few vector instructions instead of a call of `memcmp`.
#[inline]
fn are_equal(one: &[u16; CHUNK], other: &[u16; CHUNK]) -> bool {
    one.iter().zip(other).fold(0, |all, (a, b)| all | a ^ b) == 0
}
