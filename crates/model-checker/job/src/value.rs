//! Symbolic values for the rows of a job. A job's line, such as `read a; write b`, does not say which numbers it computes. A
//! value is therefore identified by the *parts* from which it was made, and two values are equal if their parts are equal.
//!
//! A *serial order* runs the requests, messages or scheduled runs one after another. The outcomes of the serial orders are the
//! correct outcomes.

use std::collections::HashMap;

use foldhash::fast::FixedState;

/// A number that a [`Table`] has assigned. The value 0 is the initial value of every row, and means "none" in other places.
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
    /// Every new value is added to the table and gets its own number. The serial orders and the replay of a counterexample use
    /// this variant.
    Full(&'a mut Table),
    /// Every value that is not in the table is [`OTHER`]. The search uses this variant.
    Known(&'a Table),
}

impl Values<'_> {
    /// Returns the value that is made from these parts.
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
