//! An upper bound that may be absent.

/// An upper bound on a count or a duration. Where a method takes one, pass a plain value or [`Unlimited`](Self::Unlimited).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Limit<T> {
    /// Up to and including this value.
    AtMost(T),
    /// No bound.
    Unlimited,
}

impl<T> From<T> for Limit<T> {
    fn from(value: T) -> Self {
        Limit::AtMost(value)
    }
}

impl Limit<u32> {
    pub(crate) fn is_zero(self) -> bool {
        self == Limit::AtMost(0)
    }

    pub(crate) fn is_at_least(self, other: Self) -> bool {
        match (self, other) {
            (Limit::AtMost(own), Limit::AtMost(other)) => own >= other,
            _ => self == Limit::Unlimited,
        }
    }

    /// Subtracts one from the limit, unless it is already zero or is unlimited.
    pub(crate) fn count_down(&mut self) {
        if let Limit::AtMost(left @ 1..) = self {
            *left -= 1;
        }
    }
}
