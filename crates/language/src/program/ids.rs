//! The ids of a program's parts. Each is a position in one list of [`Program`](super::Program), and indexes no other.

use std::fmt;

macro_rules! ids {
    ($($(#[$doc:meta])* $id:ident($number:ty) into $($wider:ty),*;)*) => {$(
        $(#[$doc])*
        #[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[repr(transparent)]
        pub struct $id(pub $number);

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
}
