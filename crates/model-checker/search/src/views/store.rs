//! The set of views.
//!
//! A view is stored as its two *singles*, each the global fields and one client, and the values that relate them. The
//! order of its clients does not matter.
//!
//! A *view* is the global state together with two clients. It stands for states with any number of further clients, the
//! *outsiders*. An *abstract state* is a list of the global fields and the fields of some clients. To *normalise* it is to renumber
//! its names, ids and counters, keeping only their equality or order. To *intern* a list is to store it once and refer to it by a
//! number.

use foldhash::fast::FixedState;
use indexmap::IndexSet;

use super::shape::{Normaliser, Shape};

/// The number of an interned value.
pub(super) type Id = u32;

pub(super) fn to_id(index: usize) -> Id {
    Id::try_from(index).expect("memory runs out before the numbers")
}

/// Numbers vectors in the order of their first occurrence.
#[derive(Debug, Default)]
pub(super) struct Interner(IndexSet<Box<[u16]>, FixedState>);

impl Interner {
    pub(super) fn intern(&mut self, values: &[u16]) -> Id {
        let known = self.0.get_index_of(values);
        to_id(known.unwrap_or_else(|| self.0.insert_full(values.into()).0))
    }

    pub(super) fn get(&self, id: Id) -> &[u16] {
        &self.0[id as usize]
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct View {
    pub(super) singles: [Id; 2],
    /// The values of the renumbered fields when both clients are normalised together.
    relation: Id,
}

#[derive(Debug)]
pub(super) struct Views {
    pub(super) shape: Shape,
    /// All views, in the order in which they were found.
    pub(super) all: IndexSet<View, FixedState>,
    pub(super) of_pair: Normaliser,
    of_single: Normaliser,
    singles: Interner,
    relations: Interner,
    buffers: [Vec<u16>; 2],
}

impl Views {
    pub(super) fn new(shape: &Shape) -> Views {
        Views {
            shape: shape.clone(),
            all: IndexSet::default(),
            of_pair: Normaliser::new(&shape.sorts(2)),
            of_single: Normaliser::new(&shape.sorts(1)),
            singles: Interner::default(),
            relations: Interner::default(),
            buffers: Default::default(),
        }
    }

    /// The single of one client of an abstract state.
    pub(super) fn single(&mut self, state: &[u16], client: usize) -> Id {
        let [single, _] = &mut self.buffers;
        self.shape.project(state, &[client], single);
        self.of_single.normalise(single);
        self.singles.intern(single)
    }

    /// Returns the view of two clients of an abstract state. Each client is given as its index and the id of its single. The view
    /// need not be in the set.
    pub(super) fn view(&mut self, state: &[u16], [a, b]: [(usize, Id); 2]) -> View {
        let mut ordered = |first: (usize, Id), second: (usize, Id)| {
            let [pair, relation] = &mut self.buffers;
            self.shape.project(state, &[first.0, second.0], pair);
            self.of_pair.normalise(pair);
            relation.clear();
            relation.extend(self.of_pair.fields().map(|it| pair[it]));
            View {
                singles: [first.1, second.1],
                relation: self.relations.intern(relation),
            }
        };
        match a.1.cmp(&b.1) {
            std::cmp::Ordering::Less => ordered(a, b),
            std::cmp::Ordering::Greater => ordered(b, a),
            std::cmp::Ordering::Equal => {
                std::cmp::min_by_key(ordered(a, b), ordered(b, a), |it| it.relation)
            }
        }
    }

    /// The view of an abstract state with two clients.
    pub(super) fn view_of_pair(&mut self, state: &[u16]) -> View {
        let clients = [0, 1].map(|it| (it, self.single(state, it)));
        self.view(state, clients)
    }

    /// The normalised abstract state of a view.
    pub(super) fn state(&self, view: View) -> Vec<u16> {
        let [first, second] = view.singles.map(|it| self.singles.get(it));
        let mut state = [first, self.shape.client(second, 0)].concat();
        for (field, value) in self.of_pair.fields().zip(self.relations.get(view.relation)) {
            state[field] = *value;
        }
        state
    }
}
