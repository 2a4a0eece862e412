//! Exchanges two clients or two servers in the selected states of a batch.
//!
//! Symmetry reduction uses these exchanges to sort interchangeable clients and servers. An exchange swaps their own variables, and
//! then renames every value that refers to them. A *batch* is a set of states that are processed together. `selection` has the
//! indices of the states to change. The states are bit-packed, and a `Field` or a `Span` is a range of bits in one word.

use std::cell::Cell;
use std::hint::select_unpredictable;

use fencepost_semantics::next_state::IDS_PER_POOL;

use super::layout::{Layout, Reference, Service, Span};
use crate::parallel::columns::{BATCH, Columns};
use crate::parallel::pack::{Field, narrow};

impl Layout {
    pub(super) fn swap_clients(&self, pair: [usize; 2], states: &mut Columns, selection: &[u8]) {
        let [one, other] = pair;
        exchange(&self.rows[one], &self.rows[other], states, selection);
        let names = pair.map(narrow);
        let new_place = |client: usize| usize::from(renamed(narrow(client), names));
        for (first, row) in self.pairs.iter().enumerate() {
            for (second, spans) in row.iter().enumerate() {
                let (new_first, new_second) = (new_place(first), new_place(second));
                if (first, second) < (new_first, new_second)
                    && let Some(theirs) =
                        (self.pairs.get(new_first)).and_then(|row| row.get(new_second))
                {
                    exchange(spans, theirs, states, selection);
                }
            }
        }
        rename(&self.clients_in, names, states, selection);
        for reference in &self.ids_in {
            // Each client draws its ids from its own range, its pool. The numbers in a pool start at 1.
            let [ones, others] = names.map(|pool| reference.offset + pool * IDS_PER_POOL + 1);
            let is_in = |first: u16, id: u16| id.wrapping_sub(first) < IDS_PER_POOL - 1;
            let distance = others.wrapping_sub(ones);
            update(reference.field, states, selection, |id| {
                let up = select_unpredictable(is_in(ones, id), distance, 0);
                let down = select_unpredictable(is_in(others, id), distance, 0);
                id.wrapping_add(up).wrapping_sub(down)
            });
        }
        for reference in &self.sets_in {
            update(reference.field, states, selection, |set| {
                let has_one_of_them = (set >> one ^ set >> other) & 1;
                set ^ has_one_of_them << one ^ has_one_of_them << other
            });
        }
        for list in &self.lists {
            sort_list(list, states, selection);
        }
    }
}

impl Service {
    pub(super) fn swap(&self, pair: [usize; 2], states: &mut Columns, selection: &[u8]) {
        let [one, other] = pair.map(|server| &self.columns[server]);
        exchange(one, other, states, selection);
        rename(&self.references, pair.map(narrow), states, selection);
    }
}

#[inline]
fn renamed(name: u16, [one, other]: [u16; 2]) -> u16 {
    select_unpredictable(
        name == one,
        other,
        select_unpredictable(name == other, one, name),
    )
}

fn rename(references: &[Reference], pair: [u16; 2], states: &mut Columns, selection: &[u8]) {
    for reference in references {
        let names = pair.map(|member| reference.offset + member);
        update(reference.field, states, selection, |name| {
            renamed(name, names)
        });
    }
}

#[inline]
fn update(field: Field, states: &mut Columns, selection: &[u8], new: impl Fn(u16) -> u16) {
    let words = &mut states.words[usize::from(field.word)];
    for index in selection {
        let word = &mut words[usize::from(*index)];
        let old = field.in_word(*word);
        *word ^= u64::from(old ^ new(old)) << field.shift;
    }
}

fn exchange(ones: &[Span], others: &[Span], states: &mut Columns, selection: &[u8]) {
    for (one, other) in ones.iter().zip(others) {
        exchange_if(*one, *other, states, selection, |_, _| true);
    }
}

/// Sorts the values of a list into ascending order.
fn sort_list(list: &[Field], states: &mut Columns, selection: &[u8]) {
    for (place, one) in list.iter().enumerate() {
        for later in &list[place + 1..] {
            let (one, later) = (Span::from(*one), Span::from(*later));
            exchange_if(one, later, states, selection, |one, later| one > later);
        }
    }
}

/// Exchanges two spans in each selected state in which their values pass `test`. The spans must be equally wide. They may lie in
/// the same word.
#[inline]
fn exchange_if(
    one: Span,
    other: Span,
    states: &mut Columns,
    selection: &[u8],
    test: impl Fn(u64, u64) -> bool,
) {
    let cells = Cell::from_mut(states.words.as_flattened_mut()).as_slice_of_cells();
    let (columns, _) = cells.as_chunks::<BATCH>();
    let (ones, others) = (&columns[one.word], &columns[other.word]);
    for index in selection.iter().copied().map(usize::from) {
        let (own, their) = (&ones[index], &others[index]);
        let (own_value, their_value) = (one.in_word(own.get()), other.in_word(their.get()));
        let flips = select_unpredictable(test(own_value, their_value), own_value ^ their_value, 0);
        own.set(own.get() ^ flips << one.shift);
        their.set(their.get() ^ flips << other.shift);
    }
}
