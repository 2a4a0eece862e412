//! The form of an abstract state: the global fields, then the fields of each of its clients.
//!
//! A field is plain, or holds a value of which only equality or order matters. Such values start at [`FIRST`], and a
//! [`Normaliser`] renumbers them. So every relation in a state is between two fields.
//!
//! The proof for any number of clients works on these abstract states. The *sort* of a field is the kind of value that it holds,
//! and a *shape* lists the sorts of all fields. A *grant* is a period in which the lock service has given the lock to a client. The
//! *open queue* is a queue of clients of which only the head and the places of the state's own clients are kept.

use fencepost_language::program::ClassId;
use smallvec::SmallVec;

/// The lowest value that is renumbered. Lower ones are constants: `none`, and the counter that was never raised.
pub(super) const FIRST: u16 = 2;

/// What a field holds. Only values of one sort are compared.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Sort {
    /// A number that is at most the given maximum, and is never renumbered.
    Plain(u16),
    /// The name of a client.
    Name,
    Id,
    /// A counter of this class.
    Counter(ClassId),
    /// A grant, in the order with this index.
    Grant(usize),
    /// A place in the open queue.
    Place,
}

impl Sort {
    pub(super) fn is_ordered(self) -> bool {
        matches!(self, Sort::Counter(_) | Sort::Grant(_) | Sort::Place)
    }
}

/// The sort of each field.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Shape {
    pub(super) global: Vec<Sort>,
    /// The sorts of one client's fields. The first field is the client's own name.
    pub(super) client: Vec<Sort>,
}

impl Shape {
    /// The number of fields in a state with one client.
    pub(super) fn single_width(&self) -> usize {
        self.global.len() + self.client.len()
    }

    pub(super) fn globals<'a>(&self, state: &'a [u16]) -> &'a [u16] {
        &state[..self.global.len()]
    }

    pub(super) fn client<'a>(&self, state: &'a [u16], client: usize) -> &'a [u16] {
        &state[self.global.len() + client * self.client.len()..][..self.client.len()]
    }

    /// Keeps the global fields and some clients, in the given order.
    pub(super) fn project(&self, state: &[u16], clients: &[usize], projection: &mut Vec<u16>) {
        projection.clear();
        projection.extend(self.globals(state));
        for client in clients {
            projection.extend(self.client(state, *client));
        }
    }

    /// The sorts of a state with this many clients.
    pub(super) fn sorts(&self, clients: usize) -> Vec<Sort> {
        [self.global.clone(), self.client.repeat(clients)].concat()
    }
}

/// Renumbers the values of each sort from [`FIRST`]: by rank if they are ordered, otherwise by first occurrence.
#[derive(Clone, Debug)]
pub(super) struct Normaliser {
    /// Each sort that is not plain, and its fields.
    pub(super) sorts: Vec<(Sort, Vec<usize>)>,
}

impl Normaliser {
    pub(super) fn new(fields: &[Sort]) -> Normaliser {
        let mut sorts = fields.to_vec();
        sorts.retain(|it| !matches!(it, Sort::Plain(_)));
        sorts.sort_unstable();
        sorts.dedup();
        let fields_of = |sort| (0..fields.len()).filter(|it| fields[*it] == sort).collect();
        Normaliser {
            sorts: sorts.into_iter().map(|it| (it, fields_of(it))).collect(),
        }
    }

    /// The fields that are not plain.
    pub(super) fn fields(&self) -> impl Iterator<Item = usize> {
        self.sorts.iter().flat_map(|it| &it.1).copied()
    }

    pub(super) fn normalise(&self, state: &mut [u16]) {
        let mut values = SmallVec::<u16, 32>::new();
        for (sort, fields) in &self.sorts {
            values.clear();
            for field in fields {
                if state[*field] >= FIRST && !values.contains(&state[*field]) {
                    values.push(state[*field]);
                }
            }
            if sort.is_ordered() {
                values.sort_unstable();
            }
            for field in fields {
                if let Some((number, _)) = (FIRST..).zip(&values).find(|it| *it.1 == state[*field])
                {
                    state[*field] = number;
                }
            }
        }
    }
}
