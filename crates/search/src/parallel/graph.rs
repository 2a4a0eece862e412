//! Where each state leads, noted while the space is explored.
//!
//! Whoever looks for infinite executions or for cheapest paths walks the explored space several times. To
//! work out successors once more takes longer than all the rest; to note them takes four bytes a
//! transition. So they are noted where that matters most and costs least: in a deep space with small
//! levels, which one worker explores alone. States have the numbers in whose order they were found: most
//! transitions lead to one that stands near.

use std::collections::HashMap;

use fencepost_semantics::next_state::TransitionLabel;
use foldhash::fast::FixedState;

use super::compact_set::NAME;

/// The transitions of all states, by the numbers of the states.
#[derive(Debug, Default)]
pub(super) struct Graph {
    /// For each state where its transitions begin, or [`NO_STEP`].
    first: Vec<u32>,
    /// From the lowest bit: the number of the state that it leads to, what it is, and whether it is the
    /// last of its state.
    steps: Vec<u32>,
    /// How many of the steps have the state that they lead to.
    led: usize,
    kinds: Vec<TransitionLabel>,
    /// For each state its traits, by their place among all there are.
    traits: Vec<u16>,
    all_traits: Vec<Traits>,
    place_of: HashMap<Traits, usize, FixedState>,
}

/// What is to be known of a state besides where it leads.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Traits {
    /// Its facts, as far as anybody needs them.
    pub(super) facts: u64,
    /// Which properties the transition to it violates, one bit each.
    pub(super) violated: u16,
}

const LAST: u32 = 1 << 31;
const NO_STEP: u32 = u32::MAX;
const KINDS: usize = 1 << (LAST.ilog2() - NAME);

/// So much memory is little, in bytes. In debug builds, and so in all tests, it is so little that there are
/// models of which not all is noted.
const LITTLE: usize = if cfg!(debug_assertions) {
    1 << 18
} else {
    96 << 20
};

impl Graph {
    /// How many bytes it takes.
    pub(super) fn bytes(&self) -> usize {
        size_of_val(self.first.as_slice())
            + size_of_val(self.steps.as_slice())
            + size_of_val(self.traits.as_slice())
    }

    /// Whether there is room for one more state and its transitions.
    #[inline]
    pub(super) fn has_room(&self) -> bool {
        self.steps.len() + self.first.len() < LITTLE / size_of::<u32>()
            && self.kinds.len() < KINDS
            && self.all_traits.len() < usize::from(u16::MAX)
    }

    /// Notes a state: its traits, and what its transitions are. Where they lead is told later, by
    /// [`Graph::lead`].
    #[inline]
    pub(super) fn note(&mut self, state: u32, traits: Traits, kinds: &[TransitionLabel]) {
        let at = state as usize;
        if at >= self.first.len() {
            self.first.resize(at + 1, NO_STEP);
            self.traits.resize(at + 1, 0);
        }
        let place = self.place_of.entry(traits).or_insert_with(|| {
            self.all_traits.push(traits);
            self.all_traits.len() - 1
        });
        self.traits[at] = u16::try_from(*place).unwrap_or(0);
        if !kinds.is_empty() {
            self.first[at] = u32::try_from(self.steps.len()).unwrap_or(NO_STEP);
        }
        for kind in kinds {
            let place = self.kinds.iter().position(|known| known == kind);
            let place = place.unwrap_or_else(|| {
                self.kinds.push(*kind);
                self.kinds.len() - 1
            });
            self.steps.push(u32::try_from(place).unwrap_or(0) << NAME);
        }
        if let Some(last) = self.steps.last_mut() {
            *last |= LAST;
        }
    }

    /// Says where the transitions lead of which that is not known yet, in their order.
    #[inline]
    pub(super) fn lead(&mut self, to: &[u32]) {
        let (led, steps) = (self.led, &mut self.steps);
        self.led = steps.len();
        for (step, to) in steps[led..].iter_mut().zip(to) {
            *step |= to;
        }
    }

    /// What is to be known of a state. What was not expanded has no traits.
    #[inline]
    pub(super) fn traits(&self, state: u32) -> Traits {
        let place = self.traits.get(state as usize);
        place.map_or_else(Traits::default, |place| {
            self.all_traits[usize::from(*place)]
        })
    }

    /// Shows the transitions of a state: what each is, and the number of the state that it leads to.
    #[inline]
    pub(super) fn steps(&self, state: u32, mut visit: impl FnMut(TransitionLabel, u32)) {
        let Some(first) = self.first.get(state as usize) else {
            return;
        };
        for step in self.steps.get(*first as usize..).unwrap_or_default() {
            let kind = (step & !LAST) >> NAME;
            visit(self.kinds[kind as usize], step & ((1 << NAME) - 1));
            if step & LAST != 0 {
                return;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_noted_is_shown() {
        let kind = |faults| TransitionLabel { faults, marks: 1 };
        let traits = Traits {
            facts: 5,
            violated: 2,
        };
        let mut graph = Graph::default();
        graph.note(0, Traits::default(), &[kind(0), kind(1)]);
        graph.lead(&[2, 1]);
        graph.note(2, traits, &[]);
        graph.note(1, Traits::default(), &[kind(0)]);
        graph.lead(&[1]);
        let of = |state| {
            let mut steps = Vec::new();
            graph.steps(state, |kind, to| steps.push((kind.faults, to)));
            steps
        };
        assert_eq!(of(0), [(0, 2), (1, 1)]);
        assert_eq!(of(1), [(0, 1)]);
        assert_eq!(of(2), []);
        assert_eq!(graph.traits(2), traits);
        assert_eq!(graph.traits(0), Traits::default());
        assert!(graph.has_room());
    }
}
