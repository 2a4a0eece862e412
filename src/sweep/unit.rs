//! The unit in which an axis of durations counts. Grids and formulas see only the 16-bit counts.

use fencepost_language::program::timing::Nanos;

#[derive(Clone, Copy, Debug)]
pub(super) struct Unit {
    pub name: &'static str,
    pub nanos: Nanos,
}

/// In order of preference.
const UNITS: [(&str, Nanos); 8] = [
    ("s", 1_000_000_000),
    ("ms", 1_000_000),
    ("us", 1_000),
    ("ns", 1),
    ("h", 3_600_000_000_000),
    ("min", 60_000_000_000),
    ("100 ms", 100_000_000),
    ("10 ms", 10_000_000),
];

impl Unit {
    /// The preferred unit that can count all these durations.
    pub(super) fn common(durations: &[Nanos]) -> Option<Unit> {
        let mut units = UNITS.into_iter().map(|(name, nanos)| Unit { name, nanos });
        units.find(|unit| {
            durations
                .iter()
                .all(|it| it % unit.nanos == 0 && it / unit.nanos <= u16::MAX.into())
        })
    }

    /// Converts one of the durations for which this unit was chosen.
    pub(super) fn count(self, nanos: Nanos) -> u16 {
        u16::try_from(nanos / self.nanos).expect("the unit fits")
    }

    pub(super) fn times(self, count: u16) -> Nanos {
        self.nanos * Nanos::from(count)
    }
}
