//! The ids of a program's parts, such as its clients and locks.
//!
//! An id is a position in one list of [`Program`](super::Program). Each list has its own id type, so that an id cannot be used as
//! an index into the wrong list.

use std::fmt;
use std::ops::Add;

// `Name(u8) into A, B;` defines an id type that wraps a `u8`, and that converts to the integer types `A` and `B`.
macro_rules! ids {
    ($($(#[$doc:meta])* $id:ident($number:ty) into $($wider:ty),*;)*) => {$(
        $(#[$doc])*
        #[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[repr(transparent)]
        pub struct $id(pub $number);

        impl $id {
            /// The upper end for a range in an ordered set.
            pub const MAX: $id = $id(<$number>::MAX);

            /// This id and all that follow it.
            #[inline]
            pub fn onwards(self) -> impl Iterator<Item = $id> + Clone {
                (self.into()..=<$number>::MAX).map($id)
            }
        }

        /// The entries of a table have consecutive ids.
        impl Add<$number> for $id {
            type Output = $id;

            #[inline]
            fn add(self, offset: $number) -> $id {
                $id(<$number>::from(self) + offset)
            }
        }

        /// Converts a position in a list. A position that does not fit occurs only in a model that the resolver goes on to reject.
        impl From<usize> for $id {
            #[inline]
            fn from(position: usize) -> $id {
                $id(position.try_into().unwrap_or_default())
            }
        }

        $(impl From<$id> for $wider {
            #[inline]
            fn from($id(number): $id) -> $wider {
                number.into()
            }
        })*

        /// Prints only the number, so that the dump of a state stays short.
        impl fmt::Debug for $id {
            fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(&usize::from(*self), out)
            }
        }

        impl fmt::Display for $id {
            fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(&usize::from(*self), out)
            }
        }
    )*};
}

ids! {
    /// A routine, by its position in [`Program::codes`](super::Program::codes).
    CodeId(u16) into u16, usize;
    /// A service, by its position in [`Program::services`](super::Program::services).
    ServiceId(u8) into u8, u64, usize;
    /// A lock (a `grant` field), by its position in [`Program::locks`](super::Program::locks).
    LockId(u8) into u8, usize;
    /// A `data` field, by its position in [`Program::data`](super::Program::data).
    DataId(u8) into u8, usize;
    /// A class of counters that are compared with one another, by its position in [`Program::classes`](super::Program::classes).
    ClassId(u8) into u8, usize;
    /// A client, by its position in [`Program::clients`](super::Program::clients).
    ClientId(u8) into u8, u16, u32, u64, i32, usize;
    /// A thread, by its position in [`Program::threads`](super::Program::threads). The ids after the last
    /// thread's stand for the messages in flight.
    ThreadId(u8) into u8, u16, u32, u64, i32, usize;
}

/// Consecutive ids, from `start` to before `end`. The standard range iterates only over numbers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct IdRange<Id> {
    /// The first id.
    pub start: Id,
    /// The id after the last id of the range.
    pub end: Id,
}

impl<Id: Ord> IdRange<Id> {
    /// From `start` to before `end`.
    #[inline]
    pub fn new(start: Id, end: Id) -> IdRange<Id> {
        IdRange { start, end }
    }

    /// Whether the range has this id.
    #[inline]
    pub fn contains(&self, id: &Id) -> bool {
        self.start <= *id && *id < self.end
    }

    /// Whether the range is empty.
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.start >= self.end
    }
}

impl<Id: Copy + Ord + From<usize> + Into<usize>> Iterator for IdRange<Id> {
    type Item = Id;

    #[inline]
    fn next(&mut self) -> Option<Id> {
        let after = Id::from(self.start.into() + 1);
        (self.start < self.end).then(|| std::mem::replace(&mut self.start, after))
    }

    #[inline]
    fn size_hint(&self) -> (usize, Option<usize>) {
        (self.start.into()..self.end.into()).size_hint()
    }
}

impl<Id: Copy + Ord + From<usize> + Into<usize>> DoubleEndedIterator for IdRange<Id> {
    #[inline]
    fn next_back(&mut self) -> Option<Id> {
        self.end = (self.start.into()..self.end.into()).next_back()?.into();
        Some(self.end)
    }
}

impl<Id: Copy + Ord + From<usize> + Into<usize>> ExactSizeIterator for IdRange<Id> {}
