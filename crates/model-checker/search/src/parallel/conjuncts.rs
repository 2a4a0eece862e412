//! Guard conjuncts of the form `field == value` or `field != value`, tested in a whole batch before the cache is asked.
//!
//! Many guards test the same few fields, such as program counters. So each field is extracted once, as bytes, and compared
//! with each of its values in 16 states at a time. Only its low byte is compared, so `!=` is ignored for a wider field.
//!
//! A *guard* is the condition under which a group of transitions is enabled, and a *conjunct* is a part of a guard that must be
//! true for the whole guard to be true.
//!
//! A *slot* is one variable of the compiled model, and its *field* is its place in a packed state. The *cache* stores the transitions
//! of each group, so a state that fails a conjunct saves a lookup.

use std::ops::Range;

use fencepost_semantics::next_state::NextState;
use indexmap::IndexSet;

use super::columns::{BATCH, Columns, StateSet};
use super::pack::{Field, Packing};
use super::word::equal_bytes;

/// A field, and the value that its low byte is compared with.
type Comparison = (Field, u8);

/// The comparisons of all guards, sorted by field.
#[derive(Clone, Debug)]
pub(super) struct Comparisons(IndexSet<Comparison>);

/// The conjuncts of some groups' guards, as indices into [`Comparisons`].
#[derive(Clone, Debug)]
pub(super) struct Conjuncts {
    /// The conjuncts with `==`, which the groups have in common.
    equal: Vec<usize>,
    /// For each group, its conjuncts with `!=`.
    unequal: Vec<Vec<usize>>,
}

impl Comparisons {
    pub(super) fn new(system: &dyn NextState, packing: &Packing) -> Comparisons {
        let of = |group| [equal, unequal].map(|kind| kind(system, packing, group));
        let mut all: IndexSet<_> = (0..system.groups().len()).flat_map(of).flatten().collect();
        all.sort_by_key(|(field, _)| field.slot);
        Comparisons(all)
    }

    /// Collects the conjuncts of these groups, which must all have the same conjuncts with `==`.
    pub(super) fn conjuncts(
        &self,
        system: &dyn NextState,
        packing: &Packing,
        groups: Range<usize>,
    ) -> Conjuncts {
        let index = |it| self.0.get_index_of(&it).expect("every group is listed");
        let indices = |all: Vec<Comparison>| all.into_iter().map(index).collect();
        Conjuncts {
            equal: indices(equal(system, packing, groups.start)),
            unequal: groups
                .map(|group| indices(unequal(system, packing, group)))
                .collect(),
        }
    }

    /// Writes, for each comparison, the states in which its sides are equal. The results hold for the first `len` states.
    #[inline(never)]
    pub(super) fn evaluate(&self, states: &Columns, len: usize, results: &mut Vec<StateSet>) {
        results.resize(self.0.len(), StateSet::default());
        let (mut bytes, mut extracted) = ([0; BATCH], None);
        for ((field, value), result) in self.0.iter().zip(results) {
            if extracted.replace(field.slot) != Some(field.slot) {
                let mask = (field.mask() >> field.shift).to_le_bytes()[0];
                let words = &states.words[usize::from(field.word)];
                for (byte, word) in bytes[..len].iter_mut().zip(words) {
                    *byte = (word >> field.shift).to_le_bytes()[0] & mask;
                }
            }
            let chunks = bytes.as_chunks().0.as_chunks::<4>().0;
            for (bits, bytes) in result.0.iter_mut().zip(chunks).take(len.div_ceil(64)) {
                *bits = equal_bytes(bytes, *value);
            }
        }
    }
}

fn equal(system: &dyn NextState, packing: &Packing, group: usize) -> Vec<Comparison> {
    let conjuncts = system.groups()[group].needs.iter();
    conjuncts
        .filter_map(|(slot, value)| Some((packing.field(*slot)?, value.to_le_bytes()[0])))
        .collect()
}

fn unequal(system: &dyn NextState, packing: &Packing, group: usize) -> Vec<Comparison> {
    let field = system.needs_nonzero(group).and_then(|it| packing.field(it));
    let field = field.filter(|it| it.bits <= 8);
    let values = system.disabling_values(group).iter();
    values
        .filter_map(|it| field.zip(u8::try_from(*it).ok()))
        .collect()
}

impl Conjuncts {
    /// The members of a set in which all conjuncts of some group hold, given the [results](Comparisons::evaluate).
    #[inline]
    pub(super) fn filter(&self, set: StateSet, results: &[StateSet]) -> StateSet {
        let set = self.equal.iter().fold(set, |set, it| set.and(results[*it]));
        let of_group = |all: &Vec<usize>| all.iter().fold(set, |set, it| set.without(results[*it]));
        let groups = self.unequal.iter().map(of_group);
        groups.fold(StateSet::default(), StateSet::or)
    }
}
