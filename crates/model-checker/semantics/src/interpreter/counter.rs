//! Raises counters, and detects where their ranks are inexact.
//!
//! In a class with [keys](fencepost_language::transform::counter_keys), a raised counter is stored as
//! key × [`KEY_STRIDE`] + rank.
//!
//! To *raise* a counter is to increment it. A *class* is a set of counters that are copied to or compared with each other. To keep
//! the number of states finite, a search stores a counter's *rank*, its position in the order of the class's values. That is exact
//! only while the counter that is raised is the highest. A class without ranks has a bound instead. *Keys* divide a class by the
//! entries of a table, if counters of different entries are never compared.

use fencepost_language::program::{ClassId, Expr, LockId, PathStep, Place, Program, Type};
use fencepost_language::transform::counter_keys::{MAX_KEYS, MIXED_KEYS};

use super::cutoff::Cutoff;
use super::run::{Fallible, Frame, Run};
use super::state::Value;

/// The size of the range of stored values that each key gets.
const KEY_STRIDE: u16 = u16::MAX / (MAX_KEYS + 1);

/// The part of a counter that encodes its key.
#[inline]
pub(super) fn key_offset(program: &Program, class: ClassId, number: u16) -> u16 {
    if number < KEY_STRIDE || program.counter_keys(class) == 1 {
        0
    } else {
        number - number % KEY_STRIDE
    }
}

/// The index of the maximum for a counter's class and key in a list of maxima. The first keys of all classes come first.
fn maximum_index(program: &Program, class: ClassId, number: u16) -> usize {
    let key = key_offset(program, class, number) / KEY_STRIDE;
    usize::from(key) * program.classes.len() + usize::from(class)
}

/// Adds a counter to a list of maxima.
pub(super) fn note_maximum(program: &Program, highest: &mut Vec<u16>, class: ClassId, number: u16) {
    let index = maximum_index(program, class, number);
    highest.resize(highest.len().max(index + 1), 0);
    highest[index] = highest[index].max(number);
}

impl Run<'_> {
    /// Increments a counter. Detects an exceeded bound, and a counter that is not the highest of its class and key.
    pub(super) fn raise(&mut self, frame: &mut Frame, place: &Place) -> Fallible<()> {
        let Type::Counter(class) = place.ty else {
            return Err(self.error("`raise` is used on a value that is not a counter"));
        };
        let program = self.program();
        let before = match self.load(frame, place)? {
            Value::Counter(number @ 1..) => number,
            _ if program.counter_keys(class) > 1 => self.entry(frame, place)? * KEY_STRIDE,
            _ => 0,
        };
        let (known, next) = (&program.classes[class], before.saturating_add(1));
        let highest = self.highest.get(maximum_index(program, class, before));
        if known.ranks && highest.is_some_and(|it| before < *it) {
            self.output.inexact_class = Some(class);
        } else if !known.ranks && next > known.bound {
            self.cut(Cutoff::CounterBound);
        }
        self.store(frame, place, Value::Counter(next))
    }

    /// The position of a place among the entries of its tables.
    fn entry(&mut self, frame: &mut Frame, place: &Place) -> Fallible<u16> {
        let mut entry = 0;
        for (step, position) in place.path.iter().zip(self.path(frame, place)?) {
            if let PathStep::Index(_, domain) = step {
                entry = entry * domain.size(self.program()) + position;
            }
        }
        Ok(u16::try_from(entry).expect("the number of keys is limited"))
    }

    /// Evaluates the operands of a comparison. Raised counters must have the same key.
    pub(super) fn compared(
        &mut self,
        frame: &mut Frame,
        one: &Expr,
        other: &Expr,
    ) -> Fallible<(Value, Value)> {
        let values = (self.eval(frame, one)?, self.eval(frame, other)?);
        if let (Value::Counter(a @ 1..), Value::Counter(b @ 1..)) = values
            && let Some(class) = one.counter_class()
            && key_offset(self.program(), class, a) != key_offset(self.program(), class, b)
        {
            return Err(self.error(MIXED_KEYS));
        }
        Ok(values)
    }

    /// Evaluates the token of a `hold`. A raised counter must have the key of the lock.
    pub(super) fn token(
        &mut self,
        frame: &mut Frame,
        lock: LockId,
        token: &Expr,
    ) -> Fallible<Value> {
        let (value, program) = (self.eval(frame, token)?, self.program());
        if let Value::Counter(number @ 1..) = value
            && let Some(class) = token.counter_class()
            && program.counter_keys(class) > 1
            && number / KEY_STRIDE != program.token_key(class, lock)
        {
            return Err(self.error(MIXED_KEYS));
        }
        Ok(value)
    }
}
