//! What is known of cells at a line, whatever the state was: which numbers they can hold, and which of
//! them were surely written in the step so far.

use std::collections::{BTreeMap, BTreeSet};

/// A set of numbers below 64, one bit each.
pub(super) type Numbers = u64;

/// What is known at a line.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Known {
    /// The numbers that a cell can hold; any if it is not here.
    values: BTreeMap<u16, Numbers>,
    /// The numbers that it can have held in the state before, likewise.
    before: BTreeMap<u16, Numbers>,
    /// The cells that may have been written.
    touched: BTreeSet<u16>,
    /// The cells that were surely written.
    written: BTreeSet<u16>,
    /// The protected values that the operation has surely read, one bit each.
    pub(super) read_data: u64,
    /// And written.
    pub(super) written_data: u64,
    /// The free locks that the operation may have given back, which is noticed at its end.
    pub(super) given_back: BTreeSet<GivenBack>,
}

/// A lock that was free, given back all the same: what [`Observation::GivenBack`] says.
///
/// [`Observation::GivenBack`]: fencepost_semantics::world::observation::Observation::GivenBack
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct GivenBack {
    pub(super) lock: u8,
    pub(super) server: u8,
    pub(super) client: u8,
    pub(super) thread: u8,
}

impl Known {
    /// Whether the cell was surely written in this step.
    pub(super) fn is_written(&self, cell: u16) -> bool {
        self.written.contains(&cell)
    }

    /// Whether the cell may have been written in this step.
    pub(super) fn is_touched(&self, cell: u16) -> bool {
        self.touched.contains(&cell)
    }

    /// The numbers that a cell can hold, if anything is known.
    pub(super) fn numbers(&self, cell: u16) -> Option<Numbers> {
        self.values.get(&cell).copied()
    }

    /// The numbers that a cell can have held in the state before, if anything is known.
    pub(super) fn numbers_before(&self, cell: u16) -> Option<Numbers> {
        self.before.get(&cell).copied()
    }

    /// The cell was surely written, with one of these numbers.
    pub(super) fn write(&mut self, cell: u16, numbers: Option<Numbers>) {
        self.touched.insert(cell);
        self.written.insert(cell);
        self.learn(cell, numbers);
    }

    /// The cell may have been written.
    pub(super) fn may_write(&mut self, cell: u16) {
        self.touched.insert(cell);
        self.values.remove(&cell);
    }

    /// The cell holds one of these numbers.
    pub(super) fn learn(&mut self, cell: u16, numbers: Option<Numbers>) {
        match numbers {
            Some(numbers) => {
                self.values.insert(cell, numbers);
                if !self.touched.contains(&cell) {
                    self.before.insert(cell, numbers);
                }
            }
            None => {
                self.values.remove(&cell);
            }
        }
    }

    /// Forgets which numbers cells hold.
    pub(super) fn forget_numbers(&mut self) {
        self.touched.extend(self.values.keys());
        self.values.clear();
    }

    /// What is known if either is so: whether this has become less.
    pub(super) fn join(&mut self, other: &Known) -> bool {
        let before = self.clone();
        join_numbers(&mut self.values, &other.values);
        join_numbers(&mut self.before, &other.before);
        self.touched.extend(&other.touched);
        self.written.retain(|cell| other.written.contains(cell));
        self.read_data &= other.read_data;
        self.written_data &= other.written_data;
        self.given_back.extend(&other.given_back);
        *self != before
    }

    /// What is known if any of these is so.
    pub(super) fn join_all(all: impl IntoIterator<Item = Known>) -> Option<Known> {
        all.into_iter().reduce(|mut joined, other| {
            joined.join(&other);
            joined
        })
    }
}

fn join_numbers(numbers: &mut BTreeMap<u16, Numbers>, others: &BTreeMap<u16, Numbers>) {
    numbers.retain(|cell, numbers| match others.get(cell) {
        Some(others) => {
            *numbers |= others;
            true
        }
        None => false,
    });
}

/// The set of one number, if it is small enough.
pub(super) fn only(number: u16) -> Option<Numbers> {
    (number < 64).then(|| 1 << number)
}

/// All numbers up to this, if it is small enough.
pub(super) fn up_to(most: u16) -> Option<Numbers> {
    match most {
        0..63 => Some((1 << (most + 1)) - 1),
        63 => Some(u64::MAX),
        _ => None,
    }
}
