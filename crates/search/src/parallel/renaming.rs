//! Rank normalisation of packed states, for the transition cache.
//!
//! A cached transition changes the slots that it reads by masks. If it renames counters or ids, the other slots are
//! translated through a table. That table depends on which values those slots keep alive, so the set of these values
//! extends the cache key.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use fencepost_semantics::next_state::NextState;
use foldhash::fast::FixedState;
use indexmap::IndexMap;

use super::columns::{Column, Columns};
use super::normalise::{Coding, Normaliser, Number, Ranks};
use super::pack::{Field, Packing, sort_fields};
use crate::threads;

/// Values per class in a set of live values.
const MAX_RANKS: u16 = 16;

const CLASSES_PER_WORD: u16 = 64 / MAX_RANKS;

/// The fields that hold counters and ids.
#[derive(Clone, Debug)]
pub(super) struct RankedFields {
    pub(super) fields: Vec<RankedField>,
    /// Every value of every coding in use. A translation table has an entry for each.
    values: Vec<(Coding, u16)>,
    /// For each of `values`, its word and bit in a set of live values. The bit is 0 if it is no counter or id.
    alive: Vec<(u16, u64)>,
    /// Words per set of live values.
    pub(super) words: usize,
    /// The word that is not 0 if a value is too large for the set.
    overflow: Option<usize>,
    /// Sorted lists with weak slots, which renaming can reorder.
    lists: Vec<Vec<Field>>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct RankedField {
    pub(super) field: Field,
    /// False for weak slots.
    pub(super) keeps: bool,
    /// The position of its value 0 in [`RankedFields::values`].
    first: usize,
}

impl RankedFields {
    pub(super) fn new(system: &dyn NextState, packing: &Packing, names: &Normaliser) -> Self {
        let (mut fields, mut values, mut firsts) = (Vec::new(), Vec::new(), HashMap::new());
        for named in &names.named {
            let max = system.slots()[usize::from(named.slot)].most;
            let first = *firsts.entry((named.coding, max)).or_insert_with(|| {
                values.extend((0..=max).map(|value| (named.coding, value)));
                values.len() - usize::from(max) - 1
            });
            let (field, keeps) = (packing.field(named.slot), named.keeps);
            fields.extend(field.map(|field| RankedField {
                field,
                keeps,
                first,
            }));
        }
        let words = super::pack::narrow(names.classes).div_ceil(CLASSES_PER_WORD);
        let alive = |(coding, value): &(Coding, u16)| match coding.number(*value) {
            None => (0, 0),
            Some(Number { number, .. }) if number >= MAX_RANKS => (words, 1),
            Some(Number { class, number }) => (
                class / CLASSES_PER_WORD,
                1 << (number + MAX_RANKS * (class % CLASSES_PER_WORD)),
            ),
        };
        let alive: Vec<_> = values.iter().map(alive).collect();
        let overflow = alive.contains(&(words, 1)).then_some(words.into());
        let is_weak = |slot| names.named.iter().any(|it| it.slot == slot && !it.keeps);
        RankedFields {
            fields,
            values,
            alive,
            words: usize::from(words) + usize::from(overflow.is_some()),
            overflow,
            lists: packing.lists(is_weak),
        }
    }

    /// Adds the values that `fields` hold in the selected states to `sets`, by the states' positions in the selection.
    #[inline]
    pub(super) fn add_alive(
        &self,
        fields: &[RankedField],
        states: &Columns,
        selection: &[u8],
        sets: &mut [Column<u64>],
    ) {
        for ranked in fields.iter().filter(|it| it.keeps) {
            let (value_of, alive) = (states.field(ranked.field), &self.alive[ranked.first..]);
            for (position, index) in (0..=u8::MAX).zip(selection) {
                let (word, bit) = alive[usize::from(value_of(*index))];
                sets[usize::from(word)][usize::from(position)] |= bit;
            }
        }
    }

    /// Whether the set at a position holds all the values that were added.
    pub(super) fn is_exact(&self, sets: &[Column<u64>], position: usize) -> bool {
        self.overflow.is_none_or(|word| sets[word][position] == 0)
    }

    /// Translates `fields` of a state by a table of [`Renamings`].
    #[inline]
    pub(super) fn translate(&self, fields: &[RankedField], table: &[u16], state: &mut [u64]) {
        for RankedField { field, first, .. } in fields {
            field.put(table[first + usize::from(field.of(state))], state);
        }
        self.lists.iter().for_each(|list| sort_fields(list, state));
    }
}

/// Interned translation tables, which clones share. They are few, so they are never cleared.
#[derive(Clone, Debug, Default)]
pub(super) struct Renamings {
    shared: Arc<Mutex<IndexMap<Ranks, Table, FixedState>>>,
    /// Those that this clone has seen.
    tables: Vec<Table>,
}

type Table = Arc<[u16]>;

impl Renamings {
    /// The number of the table that makes `ranks` consecutive. `None` if it changes no live value of `state`.
    pub(super) fn number(
        &mut self,
        ranks: &Ranks,
        names: &Normaliser,
        ranked: &RankedFields,
        state: &[u64],
    ) -> Option<usize> {
        let mut shared = threads::lock(&self.shared);
        let number = shared.get_index_of(ranks).unwrap_or_else(|| {
            let values = ranked.values.iter();
            let table = values.map(|(coding, value)| names.renamed(*coding, *value, ranks));
            shared.insert_full(ranks.clone(), table.collect()).0
        });
        drop(shared);
        let table = self.table(number);
        let changes = |it: &RankedField| {
            let value = it.field.of(state);
            table[it.first + usize::from(value)] != value
        };
        ranked.fields.iter().any(changes).then_some(number)
    }

    #[inline]
    pub(super) fn table(&mut self, number: usize) -> &[u16] {
        if number >= self.tables.len() {
            let shared = threads::lock(&self.shared);
            self.tables
                .extend(shared[self.tables.len()..].values().cloned());
        }
        &self.tables[number]
    }
}
