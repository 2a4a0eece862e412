//! A number of clients, as `--clients` takes it.

use std::fmt;

/// How many identical clients a check or a verdict is about. A `usize` converts to [`Clients::Exactly`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Clients {
    /// Exactly this number of clients.
    Exactly(usize),
    /// Any number of clients.
    Any,
}

impl From<usize> for Clients {
    fn from(count: usize) -> Clients {
        Clients::Exactly(count)
    }
}

impl fmt::Display for Clients {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Clients::Exactly(count) => count.fmt(f),
            Clients::Any => f.write_str("any"),
        }
    }
}
