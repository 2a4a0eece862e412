//! A *countdown* is the time that is left until something happens, such as the expiry of a lease. It is counted in *ticks*, the
//! unit of time.

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Countdown {
    /// Exactly this many ticks are left.
    Ticks(u32),
    /// The time that is left is not a single number. The search keeps a *zone*, a set of possible clock values, together with the
    /// state, and the countdown can have any value that the clock with this index has in that zone. Only the search creates this
    /// variant.
    Clock(u32),
    Never,
}

impl Countdown {
    pub(crate) const ZERO: Self = Countdown::Ticks(0);

    pub(crate) fn is_zero(self) -> bool {
        self == Self::ZERO
    }

    pub(crate) fn ticks(self) -> Option<u32> {
        match self {
            Countdown::Ticks(ticks) => Some(ticks),
            _ => None,
        }
    }

    pub(crate) fn clock(self) -> Option<usize> {
        match self {
            Countdown::Clock(clock) => Some(clock as usize),
            _ => None,
        }
    }
}

/// The period in which a timer can fire or a pause can end. Both ends are included.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Window {
    pub(crate) earliest: Countdown,
    pub(crate) latest: Countdown,
}
