//! The abstract domain of the dependency analysis: sets of small integers in one machine word.
//!
//! The lowest and highest bit stand for all integers beyond the tracked range. The lattice is finite, so
//! fixpoints need no widening. Every operation over-approximates.
//!
//! The analysis tracks which values each variable can have. To *over-approximate* is to return a set that has every possible result,
//! and perhaps more.

use super::BinOp;

/// `LOW` is the integer of the lowest bit, and `HIGH` is the integer of the highest bit.
const LOW: i32 = -4;
const HIGH: i32 = LOW + 63;

/// A set of integers. Bit `n` stands for the integer `LOW + n`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Values(pub(super) u64);

impl Values {
    pub(super) const EMPTY: Values = Values(0);
    pub(super) const ANY: Values = Values(u64::MAX);
    pub(super) const FALSE: Values = Values::of(0);
    pub(super) const TRUE: Values = Values::of(1);
    pub(super) const BOOLEAN: Values = Values::range(0, 1);
    /// The lowest and the highest bit, each of which stands for many integers.
    const UNTRACKED: u64 = 1 | 1 << 63;

    pub(super) const fn of(value: i32) -> Values {
        Values(match value {
            ..LOW => 1,
            LOW..HIGH => 1 << (value - LOW),
            _ => 1 << 63,
        })
    }

    pub(super) const fn range(low: i32, high: i32) -> Values {
        let (low, high) = (Values::of(low).0, Values::of(high).0);
        Values((high | (high - 1)) & !(low - 1))
    }

    pub(super) fn boolean(can_be_true: bool, can_be_false: bool) -> Values {
        Values(
            if can_be_true { Values::TRUE.0 } else { 0 }
                | if can_be_false { Values::FALSE.0 } else { 0 },
        )
    }

    pub(super) fn contains(self, value: i32) -> bool {
        self.0 & Values::of(value).0 != 0
    }

    pub(super) fn is_constant(self) -> bool {
        self.0 & self.0.wrapping_sub(1) == 0 && self.0 & Values::UNTRACKED == 0
    }

    /// All integers that may be outside this set.
    pub(super) fn complement(self) -> Values {
        Values(!self.0 | Values::UNTRACKED)
    }

    pub(super) fn min(self) -> i32 {
        match self.0.trailing_zeros() {
            0 => i32::MIN,
            bit => LOW + bit.cast_signed(),
        }
    }

    pub(super) fn max(self) -> i32 {
        match self.0.leading_zeros() {
            0 => i32::MAX,
            bit => HIGH - bit.cast_signed(),
        }
    }

    /// Adds a constant to every member.
    pub(super) fn shift(self, by: i32) -> Values {
        let (low, high) = (self.min().saturating_add(by), self.max().saturating_add(by));
        match by {
            0 => self,
            _ if self.0 == 0 => self,
            _ if self.0 & Values::UNTRACKED != 0 || low < LOW || high > HIGH => {
                Values::range(low, high)
            }
            ..0 => Values(self.0 >> -by),
            _ => Values(self.0 << by),
        }
    }

    pub(super) fn binary(op: BinOp, a: Values, b: Values) -> Values {
        match op {
            BinOp::Eq => Values::boolean(a.0 & b.0 != 0, a.0 != b.0 || !a.is_constant()),
            BinOp::Lt => Values::boolean(a.min() < b.max(), a.max() >= b.min()),
            BinOp::Add if b.is_constant() => a.shift(b.min()),
            BinOp::Add if (a.0 | b.0) & Values::UNTRACKED != 0 => Values::ANY,
            BinOp::Add | BinOp::Min | BinOp::Max => {
                Values::range(op.apply(a.min(), b.min()), op.apply(a.max(), b.max()))
            }
            _ if a.is_constant() && b.is_constant() => Values::of(op.apply(a.min(), b.min())),
            BinOp::Bit => Values::BOOLEAN,
            BinOp::Sub | BinOp::BitOr => Values::ANY,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operators_cover_every_concrete_result() {
        use BinOp::{Add, Bit, BitOr, Eq, Lt, Max, Min, Sub};
        let samples = [
            -900,
            LOW - 1,
            LOW,
            LOW + 1,
            -1,
            0,
            1,
            7,
            HIGH - 1,
            HIGH,
            HIGH + 1,
            900,
        ];
        let sets = samples.map(|a| samples.map(|b| (a, Values(Values::of(a).0 | Values::of(b).0))));
        for &(a, set_a) in sets.as_flattened() {
            for &(b, set_b) in sets.as_flattened() {
                assert!(set_a.shift(b).contains(a + b), "{a} shifted by {b}");
                for op in [Add, Sub, Min, Max, Eq, Lt, BitOr, Bit] {
                    let result = Values::binary(op, set_a, set_b);
                    assert!(result.contains(op.apply(a, b)), "{a} {op:?} {b}");
                }
            }
        }
    }
}
