//! The time until something happens.

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Countdown {
    Ticks(u32),
    /// Any value that this clock has in the zone beside the world. Only the search creates these.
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

/// When a timer can fire, or a pause can end. Both ends are included.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Window {
    pub(crate) earliest: Countdown,
    pub(crate) latest: Countdown,
}
