//! Symbolic values. A line has no numbers, so a value is identified by the parts from which it was made.

use std::collections::HashMap;

use foldhash::fast::FixedState;

/// An index into a [`Table`]. The value 0 is the first value of every row, and means "none" in other places.
pub(crate) type Value = u16;

/// Any value that no serial order makes. Everything that is made from it is `OTHER` too, so a search has finitely many states.
pub(crate) const OTHER: Value = Value::MAX;

/// The values that have been made so far, by their parts.
#[derive(Clone, Debug, Default)]
pub(crate) struct Table(HashMap<Box<[Value]>, Value, FixedState>);

impl Table {
    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }
}

/// How a step makes its values.
pub(crate) enum Values<'a> {
    /// Every new value gets an index of its own.
    Full(&'a mut Table),
    /// Every new value is [`OTHER`].
    Known(&'a Table),
}

impl Values<'_> {
    pub(crate) fn make(&mut self, parts: &[Value]) -> Value {
        match self {
            Values::Known(Table(known)) => known.get(parts).copied().unwrap_or(OTHER),
            Values::Full(Table(known)) => {
                let next = Value::try_from(known.len() + 1).unwrap_or(OTHER);
                *known.entry(parts.into()).or_insert(next)
            }
        }
    }
}
