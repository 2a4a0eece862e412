//! Chooses the unit for an axis of a sweep whose values are durations or fractions.
//!
//! An *axis* is a setting that the sweep varies. The grid of results and the user's formula see
//! each value only as a 16-bit count of the unit. For example, `1500ms` is the count 1500 in the
//! unit `ms`.

use fencepost_document::duration;
use fencepost_document::fraction::Fraction;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Dimension {
    /// Values are nanoseconds.
    Time,
    /// Values are parts per million.
    Fraction,
}

impl Dimension {
    /// The dimension of a literal; `None` for a plain number.
    pub(super) fn of(text: &str) -> Option<Dimension> {
        match Fraction::literal(text) {
            Some(_) => Some(Dimension::Fraction),
            None => duration::has_unit(text).then_some(Dimension::Time),
        }
    }

    pub(super) fn parse(self, text: &str) -> Result<i64, String> {
        match self {
            Dimension::Time => duration::parse(text),
            Dimension::Fraction => Fraction::parse(text)
                .and_then(Fraction::ppm)
                .ok_or_else(|| "expected a value such as `1.5%` or `100ppm`, in whole ppm".into()),
        }
    }

    /// The name and the size of each unit, in order of preference. A size is in nanoseconds or in
    /// parts per million.
    fn units(self) -> &'static [(&'static str, i64)] {
        match self {
            Dimension::Time => &[
                ("s", 1_000_000_000),
                ("ms", 1_000_000),
                ("us", 1_000),
                ("ns", 1),
                ("h", 3_600_000_000_000),
                ("min", 60_000_000_000),
                ("100 ms", 100_000_000),
                ("10 ms", 10_000_000),
            ],
            Dimension::Fraction => &[("%", 10_000), ("0.1%", 1_000), ("ppm", 1), ("0.01%", 100)],
        }
    }
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Unit {
    pub name: &'static str,
    pub dimension: Dimension,
    size: i64,
}

impl Unit {
    /// Returns the first unit of which every value is a whole multiple that fits in 16 bits.
    pub(super) fn common(dimension: Dimension, values: &[i64]) -> Option<Unit> {
        let counts = |size: i64| {
            values
                .iter()
                .all(|it| it % size == 0 && it / size <= u16::MAX.into())
        };
        let &(name, size) = dimension.units().iter().find(|it| counts(it.1))?;
        Some(Unit {
            name,
            dimension,
            size,
        })
    }

    /// Converts one of the values for which this unit was chosen.
    pub(super) fn count(self, value: i64) -> u16 {
        u16::try_from(value / self.size).expect("the unit fits")
    }

    /// Converts a count back to nanoseconds or parts per million.
    pub(super) fn times(self, count: u16) -> i64 {
        self.size * i64::from(count)
    }

    /// A count of this unit as `--set` takes it.
    pub(super) fn literal(self, count: u16) -> String {
        match self.dimension {
            Dimension::Time => duration::literal(self.times(count)),
            Dimension::Fraction => Fraction::of_ppm(self.times(count)).percentage(),
        }
    }
}
