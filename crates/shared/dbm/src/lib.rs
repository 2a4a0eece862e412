//! Zones, with which a search represents infinitely many values of real-valued clocks in one state.
//!
//! A *clock* measures the time since it was last reset, and all clocks advance at the same rate. A *zone* is the set of clock values
//! that satisfy bounds such as `x ≤ 5` and `x - y < 2`. It is stored as a *difference-bound matrix* (DBM), which has one upper bound
//! for the difference of each pair of clocks. The matrix is always *canonical*: every bound is as tight as the other bounds imply, so
//! two zones can be compared entry by entry.
//!
//! Clocks are numbered from 0. Row and column 0 of the matrix are the constant zero, so clock `c`
//! is at `c + 1`. Every function is `#[inline]`, so it is optimised with the search that calls it.

use std::borrow::Cow;

/// An upper bound, encoded as `2c` for `< c` and as `2c + 1` for `≤ c`. A smaller number is therefore always a tighter bound.
pub type Bound = i64;

/// A value of a clock, in the caller's unit. It can be negative.
pub type Time = i64;

const UNBOUNDED: Bound = Bound::MAX;
/// The bound `≤ 0`.
const ZERO: Bound = 1;

/// The bound on the sum of two values with the bounds `a` and `b`. It is strict if either of them is strict.
#[inline]
pub fn add(a: Bound, b: Bound) -> Bound {
    if a == UNBOUNDED || b == UNBOUNDED {
        UNBOUNDED
    } else {
        a + b - ((a | b) & 1)
    }
}

/// A non-empty zone.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Zone {
    size: usize,
    /// Entry `i * size + j` bounds `x_i - x_j`.
    bounds: Box<[Bound]>,
}

impl Zone {
    /// All clocks at 0.
    #[inline]
    pub fn zero(clocks: usize) -> Zone {
        let size = clocks + 1;
        Zone {
            size,
            bounds: vec![ZERO; size * size].into(),
        }
    }

    /// The number of clocks.
    #[inline]
    pub fn clocks(&self) -> usize {
        self.size - 1
    }

    /// The bound on `x_i - x_j`, by row and column.
    #[inline]
    pub fn at(&self, i: usize, j: usize) -> Bound {
        self.bounds[i * self.size + j]
    }

    /// The bounds of a row.
    #[inline]
    pub fn row(&self, i: usize) -> &[Bound] {
        &self.bounds[i * self.size..][..self.size]
    }

    /// The least upper bound of a clock's values.
    #[inline]
    pub fn latest(&self, clock: usize) -> Time {
        self.at(clock + 1, 0) >> 1
    }

    /// The part in which `clock ≥ time`, if any.
    #[inline]
    pub fn at_least(zone: Cow<'_, Zone>, clock: usize, time: Time) -> Option<Cow<'_, Zone>> {
        Zone::constrain(zone, 0, clock + 1, 1 - 2 * time)
    }

    /// The part in which `clock ≤ time`, if any.
    #[inline]
    pub fn at_most(zone: Cow<'_, Zone>, clock: usize, time: Time) -> Option<Cow<'_, Zone>> {
        Zone::constrain(zone, clock + 1, 0, 2 * time + 1)
    }

    /// The part in which `clock > time`, if any.
    #[inline]
    pub fn above(zone: Cow<'_, Zone>, clock: usize, time: Time) -> Option<Cow<'_, Zone>> {
        Zone::constrain(zone, 0, clock + 1, -2 * time)
    }

    /// The part in which `clock < time`, if any.
    #[inline]
    pub fn below(zone: Cow<'_, Zone>, clock: usize, time: Time) -> Option<Cow<'_, Zone>> {
        Zone::constrain(zone, clock + 1, 0, 2 * time)
    }

    /// Intersects the zone with a bound on `x_i - x_j`, and returns `None` if the result is empty. A borrowed zone is copied only if
    /// the bound makes it smaller.
    #[inline]
    fn constrain(
        mut zone: Cow<'_, Zone>,
        i: usize,
        j: usize,
        bound: Bound,
    ) -> Option<Cow<'_, Zone>> {
        // The new bound contradicts the opposite bound if their sum is tighter than `≤ 0`.
        if add(bound, zone.at(j, i)) < ZERO {
            return None;
        }
        if bound < zone.at(i, j) {
            let zone = zone.to_mut();
            let from_j = smallvec::SmallVec::<Bound, 24>::from(zone.row(j));
            // Make the matrix canonical again: tighten each bound for which the path through the new bound is shorter.
            for row in zone.bounds.chunks_exact_mut(zone.size) {
                let to_j = add(row[i], bound);
                if to_j < row[j] {
                    for (own, onward) in row.iter_mut().zip(&from_j) {
                        *own = (*own).min(add(to_j, *onward));
                    }
                }
            }
        }
        Some(zone)
    }

    /// Builds a zone over new clocks. `origins` has, for each new clock, the old clock that it copies, or `None` if it starts at 0.
    #[inline]
    pub fn assign(&self, origins: impl Iterator<Item = Option<usize>>) -> Zone {
        let rows =
            std::iter::once(0).chain(origins.map(|origin| origin.map_or(0, |clock| clock + 1)));
        let rows: smallvec::SmallVec<usize, 24> = rows.collect();
        let mut bounds = Vec::with_capacity(rows.len() * rows.len());
        for i in &rows {
            let row = self.row(*i);
            bounds.extend(rows.iter().map(|j| row[*j]));
        }
        Zone {
            size: rows.len(),
            bounds: bounds.into(),
        }
    }

    /// Lets any amount of time pass, as long as each clock stays within its entry of `limits`. Clocks without an entry have no limit.
    /// The clocks must be within their limits now.
    #[inline]
    pub fn delay(&mut self, limits: &[Option<Time>]) {
        let limited = (1..)
            .zip(limits)
            .filter_map(|(column, it)| Some((column, 2 * (*it)?)));
        let limited: smallvec::SmallVec<(usize, Bound), 24> = limited.collect();
        for row in self.bounds.chunks_exact_mut(self.size).skip(1) {
            // A limit is not strict, so adding it keeps the strictness of a bound.
            let sums = limited.iter().map(|(column, limit)| match row[*column] {
                UNBOUNDED => UNBOUNDED,
                bound => bound.wrapping_add(*limit),
            });
            row[0] = sums.fold(UNBOUNDED, Bound::min);
        }
    }

    /// Lets exactly this much time pass.
    #[inline]
    pub fn shift(&mut self, time: Time) {
        for x in 1..self.size {
            self.bounds[x * self.size] = add(self.at(x, 0), 2 * time + 1);
            self.bounds[x] = add(self.at(0, x), 1 - 2 * time);
        }
    }

    /// Sets a clock.
    #[inline]
    pub fn reset(&mut self, clock: usize, value: Time) {
        self.reset_between(clock, Some(value), value);
    }

    /// Grows to the smallest zone that also contains `other`.
    #[inline]
    pub fn join(&mut self, other: &Zone) {
        for (own, other) in self.bounds.iter_mut().zip(&other.bounds) {
            *own = (*own).max(*other);
        }
    }

    /// Whether `other`, which has the same clocks, is a subset.
    #[inline]
    pub fn includes(&self, other: &Zone) -> bool {
        self.bounds
            .iter()
            .zip(&other.bounds)
            .all(|(own, other)| own >= other)
    }

    /// The greatest lower bound of a clock's values, if there is a lower bound.
    #[inline]
    pub fn earliest(&self, clock: usize) -> Option<Time> {
        let bound = self.at(0, clock + 1);
        (bound != UNBOUNDED).then_some(-(bound >> 1))
    }

    /// Sets a clock to any value from `min`, if there is one, to `max`.
    #[inline]
    pub fn reset_between(&mut self, clock: usize, min: Option<Time>, max: Time) {
        let x = clock + 1;
        let lower = min.map_or(UNBOUNDED, |min| 1 - 2 * min);
        for other in 0..self.size {
            self.bounds[x * self.size + other] = add(self.at(0, other), 2 * max + 1);
            self.bounds[other * self.size + x] = add(self.at(other, 0), lower);
        }
        self.bounds[x * self.size + x] = ZERO;
    }
}
