//! The memory that the basis monitor computes on.
//!
//! The monitor is a sequence of assignments without branches. So the same code updates a state, finds its own read
//! and write sets, and prints itself for an export.
//!
//! The *basis* of a write is the version from which it was computed, and the basis monitor tracks it to detect lost updates and
//! stale reads. Its memory consists of numbered *slots*. With `u16` terms the code computes values, and with `Dependencies` it
//! computes its *footprint*, the slots that it reads and writes.

use crate::property::layout::Footprint;

/// A number, or an expression for one. Conditions are 0 or 1.
pub trait Term: Clone {
    /// A constant.
    fn number(value: u16) -> Self;

    /// Whether it equals a constant.
    #[must_use]
    fn is(self, value: u16) -> Self;

    /// The conditional expression.
    #[must_use]
    fn choose(self, then: Self, otherwise: Self) -> Self;

    /// Conjunction.
    #[must_use]
    fn and(self, other: Self) -> Self {
        self.choose(other, Self::number(0))
    }

    /// Disjunction.
    #[must_use]
    fn or(self, other: Self) -> Self {
        self.choose(Self::number(1), other)
    }
}

/// Numbered slots. A term may be evaluated as late as its assignment, so a term must not be used after a slot in it has changed.
pub trait Store {
    /// What a slot holds.
    type Term: Term;

    /// Reads a slot.
    fn get(&self, slot: u16) -> Self::Term;

    /// Assigns a slot.
    fn set(&mut self, slot: u16, value: Self::Term);
}

impl Term for u16 {
    fn number(value: u16) -> u16 {
        value
    }

    fn is(self, value: u16) -> u16 {
        (self == value).into()
    }

    fn choose(self, then: u16, otherwise: u16) -> u16 {
        if self == 0 { otherwise } else { then }
    }
}

impl Store for [u16] {
    type Term = u16;

    fn get(&self, slot: u16) -> u16 {
        self[usize::from(slot)]
    }

    fn set(&mut self, slot: u16, value: u16) {
        self[usize::from(slot)] = value;
    }
}

/// The slots that a term depends on.
#[derive(Clone, Debug)]
pub struct Dependencies(pub(crate) Vec<u16>);

impl Term for Dependencies {
    fn number(_: u16) -> Self {
        Dependencies(Vec::new())
    }

    fn is(self, _: u16) -> Self {
        self
    }

    fn choose(self, then: Self, otherwise: Self) -> Self {
        Dependencies([self.0, then.0, otherwise.0].concat())
    }
}

impl Store for Footprint {
    type Term = Dependencies;

    fn get(&self, slot: u16) -> Dependencies {
        Dependencies(vec![slot])
    }

    fn set(&mut self, slot: u16, value: Dependencies) {
        self.reads.extend(value.0);
        self.write(slot);
    }
}
