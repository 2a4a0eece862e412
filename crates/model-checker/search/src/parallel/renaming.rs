//! Rank normalisation of packed states, for the transition cache.
//!
//! A cached transition changes the slots that it reads by masks. If it renames counters or ids, the other slots are
//! translated through a table. That table depends on which values those slots keep alive, so the set of these values
//! extends the cache key.
//!
//! Only the order of counters and ids matters, so after a transition the values that are still in use (*alive*, or *live*)
//! are *renamed* to consecutive numbers, their *ranks*. A *class* is a set of values that are ranked together. A *slot* is one variable of
//! the compiled model, and its *field* is its place in the packed state. A *weak* slot does not keep its value alive. A `Coding` says
//! how a slot stores a class and a number. `normalise.rs` does the same renaming on unpacked states.

use std::collections::HashMap;

use fencepost_semantics::next_state::NextState;
use foldhash::fast::FixedState;

use super::columns::{Column, Columns};
use super::normalise::{Coding, Normaliser, Number, Ranks};
use super::pack::{Field, Packing, sort_fields};
use super::shared_lists::SharedLists;

/// Bits per class in a set of live values. The last stands for all higher values.
const MAX_RANKS: u16 = 16;

const CLASSES_PER_WORD: u16 = 64 / MAX_RANKS;

/// The fields that hold counters and ids.
#[derive(Clone, Debug)]
pub(super) struct RankedFields {
    pub(super) fields: Vec<RankedField>,
    /// Every value of every coding in use. A translation table has an entry for each.
    values: Vec<(Coding, u16)>,
    /// For each word of a set of live values, the bit of each of `values`, or 0.
    alive: Vec<Vec<u64>>,
    /// Sorted lists with weak slots, which renaming can reorder.
    lists: Vec<Vec<Field>>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct RankedField {
    pub(super) field: Field,
    /// Whether the slot keeps its value alive. This is false for weak slots.
    pub(super) keeps: bool,
    /// The position of its value 0 in [`RankedFields::values`].
    first: usize,
    /// The first and the last word of a set of live values in which its values lie.
    words: (u16, u16),
}

impl RankedFields {
    pub(super) fn new(system: &dyn NextState, packing: &Packing, names: &Normaliser) -> Self {
        let (mut fields, mut values, mut firsts) = (Vec::new(), Vec::new(), HashMap::new());
        // The classes are laid out in reverse order, so that the pools of ids share a word. Each slot for ids can hold an id of any
        // pool.
        let position = |class: u16| super::pack::narrow(names.classes) - 1 - class;
        for named in &names.named {
            let max = system.slots()[usize::from(named.slot)].most;
            let first = *firsts.entry((named.coding, max)).or_insert_with(|| {
                values.extend((0..=max).map(|value| (named.coding, value)));
                values.len() - usize::from(max) - 1
            });
            let classes = named.coding.classes(max);
            let (field, keeps) = (packing.field(named.slot), named.keeps);
            fields.extend(field.map(|field| RankedField {
                field,
                keeps,
                first,
                words: (
                    position(*classes.end()) / CLASSES_PER_WORD,
                    position(*classes.start()) / CLASSES_PER_WORD,
                ),
            }));
        }
        let words = super::pack::narrow(names.classes).div_ceil(CLASSES_PER_WORD);
        let alive = |word| {
            let bit = |(coding, value): &(Coding, u16)| match coding.number(*value) {
                Some(Number { class, number }) if position(class) / CLASSES_PER_WORD == word => {
                    1 << (number.min(MAX_RANKS - 1)
                        + MAX_RANKS * (position(class) % CLASSES_PER_WORD))
                }
                _ => 0,
            };
            values.iter().map(bit).collect()
        };
        let is_weak = |slot| names.named.iter().any(|it| it.slot == slot && !it.keeps);
        RankedFields {
            fields,
            alive: (0..words).map(alive).collect(),
            values,
            lists: packing.lists(is_weak),
        }
    }

    /// Words per set of live values.
    pub(super) fn words(&self) -> usize {
        self.alive.len()
    }

    /// Writes the set of values that `fields` hold in each selected state, by its position in the selection.
    #[inline]
    pub(super) fn write_alive(
        &self,
        fields: &[RankedField],
        states: &Columns,
        selection: &[u8],
        sets: &mut [Column<u64>],
    ) {
        for (word, (sets, alive)) in (0..).zip(sets.iter_mut().zip(&self.alive)) {
            sets[..selection.len()].fill(0);
            for ranked in fields
                .iter()
                .filter(|it| it.keeps && (it.words.0..=it.words.1).contains(&word))
            {
                let (value_of, alive) = (states.field(ranked.field), &alive[ranked.first..]);
                for (set, index) in sets.iter_mut().zip(selection) {
                    *set |= alive[usize::from(value_of(*index))];
                }
            }
        }
    }

    /// Whether the set at a position distinguishes all its values. It does unless the last bit of a class is set, which stands for all
    /// higher values.
    pub(super) fn is_exact(sets: &[Column<u64>], position: usize) -> bool {
        let last_bits = u64::MAX / ((1 << MAX_RANKS) - 1) * (1 << (MAX_RANKS - 1));
        sets.iter().all(|it| it[position] & last_bits == 0)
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
#[derive(Clone, Debug)]
pub(super) struct Renamings {
    tables: SharedLists<u16>,
    /// For each list of live values that this clone has seen, the start of its table in `tables`.
    starts: HashMap<Ranks, usize, FixedState>,
}

impl Renamings {
    pub(super) fn new() -> Renamings {
        Renamings {
            tables: SharedLists::new(0),
            starts: HashMap::default(),
        }
    }

    /// The number of the table that makes `ranks` consecutive. `None` if it changes no live value of `state`.
    pub(super) fn number(
        &mut self,
        ranks: &Ranks,
        names: &Normaliser,
        ranked: &RankedFields,
        state: &[u64],
    ) -> Option<usize> {
        let number = self.starts.get(ranks).copied().unwrap_or_else(|| {
            let values = ranked.values.iter();
            let table = values.map(|(coding, value)| names.renamed(*coding, *value, ranks));
            let start = self.tables.intern(&table.collect::<Vec<_>>()) as usize;
            self.starts.insert(ranks.clone(), start);
            start
        });
        let table = self.table(number);
        let changes = |it: &RankedField| {
            let value = it.field.of(state);
            table[it.first + usize::from(value)] != value
        };
        ranked.fields.iter().any(changes).then_some(number)
    }

    /// The table with this number, followed by others.
    #[inline]
    pub(super) fn table(&mut self, number: usize) -> &[u16] {
        if number >= self.tables.len() {
            self.tables.update();
        }
        &self.tables[number..]
    }
}
