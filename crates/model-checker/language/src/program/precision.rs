//! Rounds the times in a report, and keeps just enough digits to distinguish the events of an execution.
//!
//! All times are in nanoseconds. An *instant* is a time at which an event happens.

use std::collections::{BTreeMap, BTreeSet};

const MILLISECOND: u64 = 1_000_000;

/// How times are rounded for people. Drifting clocks give times such as 15.016015016 s.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Precision {
    /// Each instant at which something happens, with its rounded value.
    instants: BTreeMap<u64, u64>,
}

impl Precision {
    /// Chooses the rounding for these instants. They are rounded to milliseconds, and more finely where two instants would
    /// otherwise look equal.
    pub fn of(all: BTreeSet<u64>) -> Precision {
        let (all, mut instants) = (Vec::from_iter(all), BTreeMap::new());
        // Instants that follow each other within a millisecond form a group. The group's unit shrinks until all its instants round
        // to different values.
        for close in all.chunk_by(|one, next| next - one < MILLISECOND) {
            let mut unit = coarsest_unit(close[close.len() - 1]);
            while close
                .array_windows()
                .any(|&[earlier, later]| round(earlier, unit) == round(later, unit))
            {
                unit /= 10;
            }
            instants.extend(close.iter().map(|time| (*time, round(*time, unit))));
        }
        Precision { instants }
    }

    /// Whether rounding changes any of the instants.
    pub fn changes_instants(&self) -> bool {
        self.instants.iter().any(|(exact, shown)| exact != shown)
    }

    /// Rounds an instant or a duration, in nanoseconds.
    pub fn round(&self, exact: u64) -> u64 {
        if exact < MILLISECOND {
            return exact;
        }
        let known = self.instants.get(&exact).copied();
        known.unwrap_or_else(|| round(exact, coarsest_unit(exact)))
    }
}

/// The largest unit to which this time is rounded: a millisecond, or a smaller power of ten if that is needed to keep three
/// significant digits.
fn coarsest_unit(time: u64) -> u64 {
    MILLISECOND.min(10_u64.pow(time.max(100).ilog10() - 2))
}

fn round(time: u64, unit: u64) -> u64 {
    (time + unit / 2) / unit * unit
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_close_events_keep_more_than_milliseconds() {
        let instants = [
            5_007_005_006,
            15_016_015_016,
            15_016_115_016,
            20_000_000_000,
            20_000_000_001,
        ];
        let precision = Precision::of(instants.into());
        for (exact, shown) in [
            (5_007_005_006, 5_007_000_000),
            (15_016_015_016, 15_016_000_000),
            (15_016_115_016, 15_016_100_000),
            (20_000_000_001, 20_000_000_001),
            (985_000_980, 985_000_000),
            (1_010_101, 1_010_000),
            (1, 1),
        ] {
            assert_eq!(precision.round(exact), shown);
        }
    }
}
