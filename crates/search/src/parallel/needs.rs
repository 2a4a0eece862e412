//! Necessary conditions of bundles, tested in a whole batch before the cache is asked.
//!
//! Many bundles test the same few fields, such as program counters. So each field is extracted once, as bytes, and compared
//! with each of its values in 16 states at a time. Only its low byte is compared, so a wider field cannot disable a group.

use std::ops::Range;

use fencepost_semantics::next_state::NextState;

use super::columns::{BATCH, Columns, StateSet};
use super::pack::{Field, Packing};
use super::word::equal_bytes;

/// The tests `field == value` of all bundles.
#[derive(Clone, Debug, Default)]
pub(super) struct Tests {
    /// Each field, with its values and the numbers of their tests.
    fields: Vec<(Field, Vec<(u8, usize)>)>,
    len: usize,
}

/// Necessary for any group of a bundle to be enabled.
#[derive(Clone, Debug)]
pub(super) struct Needs {
    /// Tests that must all hold.
    all: Vec<usize>,
    /// For each group, tests of which any disables it.
    disabling: Vec<Vec<usize>>,
}

impl Tests {
    /// The groups have equal guard conjuncts.
    pub(super) fn needs(
        &mut self,
        system: &dyn NextState,
        packing: &Packing,
        groups: Range<usize>,
    ) -> Needs {
        let conjuncts = system.groups()[groups.start].needs.iter();
        let all = conjuncts.filter_map(|(slot, value)| {
            Some(self.number(packing.field(*slot)?, value.to_le_bytes()[0]))
        });
        let all = all.collect();
        let disabling = |group| {
            let field = system
                .needs_nonzero(group)
                .and_then(|slot| packing.field(slot));
            let Some(field) = field.filter(|it| it.bits <= 8) else {
                return Vec::new();
            };
            let values = system.disabling_values(group).iter();
            let values = values.filter_map(|it| u8::try_from(*it).ok());
            values.map(|it| self.number(field, it)).collect()
        };
        Needs {
            all,
            disabling: groups.map(disabling).collect(),
        }
    }

    fn number(&mut self, field: Field, value: u8) -> usize {
        let at = self
            .fields
            .iter()
            .position(|it| it.0 == field)
            .unwrap_or_else(|| {
                self.fields.push((field, Vec::new()));
                self.fields.len() - 1
            });
        let values = &mut self.fields[at].1;
        values
            .iter()
            .find(|it| it.0 == value)
            .map(|it| it.1)
            .unwrap_or_else(|| {
                values.push((value, self.len));
                self.len += 1;
                self.len - 1
            })
    }

    /// Writes the states that pass each test. The results hold for the first `len` states.
    #[inline(never)]
    pub(super) fn evaluate(&self, states: &Columns, len: usize, passed: &mut Vec<StateSet>) {
        passed.resize(self.len, StateSet::default());
        let mut bytes = [0; BATCH];
        for (field, values) in &self.fields {
            let mask = (field.mask() >> field.shift).to_le_bytes()[0];
            for (byte, word) in bytes[..len]
                .iter_mut()
                .zip(&states.words[usize::from(field.word)])
            {
                *byte = (word >> field.shift).to_le_bytes()[0] & mask;
            }
            for (value, test) in values {
                let chunks = bytes.as_chunks().0.as_chunks::<4>().0;
                for (bits, bytes) in passed[*test]
                    .0
                    .iter_mut()
                    .zip(chunks)
                    .take(len.div_ceil(64))
                {
                    *bits = equal_bytes(bytes, *value);
                }
            }
        }
    }
}

impl Needs {
    /// The members of a set that meet them.
    #[inline]
    pub(super) fn filter(&self, set: StateSet, passed: &[StateSet]) -> StateSet {
        let set = self
            .all
            .iter()
            .fold(set, |set, test| set.and(passed[*test]));
        let possible = |tests: &Vec<usize>| {
            tests
                .iter()
                .fold(set, |set, test| set.without(passed[*test]))
        };
        self.disabling
            .iter()
            .map(possible)
            .fold(StateSet::default(), StateSet::or)
    }
}
