//! The ids of a program's parts. Each is a position in one list of [`Program`](super::Program), and indexes no other.

use std::fmt;
use std::iter::Map;
use std::ops::{Add, Range};

macro_rules! ids {
    ($($(#[$doc:meta])* $id:ident($number:ty) into $($wider:ty),*;)*) => {$(
        $(#[$doc])*
        #[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[repr(transparent)]
        pub struct $id(pub $number);

        impl $id {
            /// The upper end for a range in an ordered set.
            pub const MAX: $id = $id(<$number>::MAX);

            /// A range of ids is no iterator itself.
            #[inline]
            pub fn each(range: Range<$id>) -> Map<Range<$number>, impl Fn($number) -> $id + Clone> {
                (range.start.into()..range.end.into()).map($id)
            }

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

        /// For the positions of a list. One that does not fit occurs only in a model that the resolver goes on to reject.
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

        /// Only the number, so that the dump of a state stays short.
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
}
