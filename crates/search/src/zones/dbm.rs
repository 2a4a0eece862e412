//! Zones: convex sets of clock values, as canonical difference-bound matrices (DBMs).
//!
//! Clocks are numbered from 0. Row and column 0 of the matrix are the constant zero, so clock `c` is at `c + 1`.

use std::borrow::Cow;

use fencepost_language::program::ThreadId;
use fencepost_language::program::timing::Nanos;

/// An upper bound: `2c` for `< c`, and `2c + 1` for `≤ c`.
type Bound = i64;

const UNBOUNDED: Bound = Bound::MAX;
const ZERO: Bound = 1;

fn add(a: Bound, b: Bound) -> Bound {
    if a == UNBOUNDED || b == UNBOUNDED {
        UNBOUNDED
    } else {
        a + b - ((a | b) & 1)
    }
}

/// The constraints that the future puts on a clock.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Window {
    /// The largest value that it must reach.
    pub(super) min: Nanos,
    /// Whether any event has to wait for it.
    pub(super) is_awaited: bool,
    /// The value that it must not exceed.
    pub(super) max: Option<Nanos>,
    pub(super) kind: Kind,
}

/// What a search must know of a clock's timer. This saves it from reading the timer itself, which is much larger.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// It includes the deadline of a thread's step, which a busy loop lifts.
    Step(ThreadId),
    /// The deadline of a handler.
    Handler,
    /// It ends only after its time has been exceeded.
    Response,
    /// It ends before all other events of the same instant.
    HalfOpen,
    Other,
}

impl Window {
    /// For a clock that has to reach a value, and has no deadline.
    pub(super) fn until(min: Nanos) -> Window {
        Window {
            min,
            is_awaited: true,
            max: None,
            kind: Kind::Other,
        }
    }
}

/// A non-empty zone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Zone {
    size: usize,
    /// Entry `i * size + j` bounds `x_i - x_j`.
    bounds: Box<[Bound]>,
}

impl Zone {
    /// All clocks at 0.
    pub(super) fn zero(clocks: usize) -> Zone {
        let size = clocks + 1;
        Zone {
            size,
            bounds: vec![ZERO; size * size].into(),
        }
    }

    pub(super) fn clocks(&self) -> usize {
        self.size - 1
    }

    fn at(&self, i: usize, j: usize) -> Bound {
        self.bounds[i * self.size + j]
    }

    fn row(&self, i: usize) -> &[Bound] {
        &self.bounds[i * self.size..][..self.size]
    }

    /// The supremum of a clock.
    pub(super) fn latest(&self, clock: usize) -> Nanos {
        self.at(clock + 1, 0) >> 1
    }

    pub(super) fn at_least(
        zone: Cow<'_, Zone>,
        clock: usize,
        time: Nanos,
    ) -> Option<Cow<'_, Zone>> {
        Zone::constrain(zone, 0, clock + 1, 1 - 2 * time)
    }

    pub(super) fn at_most(zone: Cow<'_, Zone>, clock: usize, time: Nanos) -> Option<Cow<'_, Zone>> {
        Zone::constrain(zone, clock + 1, 0, 2 * time + 1)
    }

    pub(super) fn above(zone: Cow<'_, Zone>, clock: usize, time: Nanos) -> Option<Cow<'_, Zone>> {
        Zone::constrain(zone, 0, clock + 1, -2 * time)
    }

    pub(super) fn below(zone: Cow<'_, Zone>, clock: usize, time: Nanos) -> Option<Cow<'_, Zone>> {
        Zone::constrain(zone, clock + 1, 0, 2 * time)
    }

    /// Copies a borrowed zone only if the bound cuts it.
    fn constrain(
        mut zone: Cow<'_, Zone>,
        i: usize,
        j: usize,
        bound: Bound,
    ) -> Option<Cow<'_, Zone>> {
        if add(bound, zone.at(j, i)) < ZERO {
            return None;
        }
        if bound < zone.at(i, j) {
            let zone = zone.to_mut();
            let from_j = smallvec::SmallVec::<[Bound; 24]>::from_slice(zone.row(j));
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

    /// A zone over new clocks, each a copy of an old one or 0.
    pub(super) fn assign(&self, origins: impl Iterator<Item = Option<usize>>) -> Zone {
        let rows = std::iter::once(0).chain(origins.map(|it| it.map_or(0, |clock| clock + 1)));
        let rows: smallvec::SmallVec<[usize; 24]> = rows.collect();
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

    /// Lets any amount of time pass, while the first clocks stay within their limits. They must be within them now.
    pub(super) fn delay(&mut self, limits: &[Option<Nanos>]) {
        for row in self.bounds.chunks_exact_mut(self.size).skip(1) {
            let mut latest = UNBOUNDED;
            for (bound, limit) in row[1..].iter().zip(limits) {
                if let Some(limit) = limit {
                    latest = latest.min(add(*bound, 2 * limit + 1));
                }
            }
            row[0] = latest;
        }
    }

    /// Lets exactly this much time pass.
    pub(super) fn shift(&mut self, time: Nanos) {
        for x in 1..self.size {
            self.bounds[x * self.size] = add(self.at(x, 0), 2 * time + 1);
            self.bounds[x] = add(self.at(0, x), 1 - 2 * time);
        }
    }

    pub(super) fn reset(&mut self, clock: usize, value: Nanos) {
        let x = clock + 1;
        for other in 0..self.size {
            self.bounds[x * self.size + other] = add(self.at(0, other), 2 * value + 1);
            self.bounds[other * self.size + x] = add(self.at(other, 0), 1 - 2 * value);
        }
        self.bounds[x * self.size + x] = ZERO;
    }

    /// Grows to the smallest zone that also contains `other`.
    pub(super) fn join(&mut self, other: &Zone) {
        for (own, other) in self.bounds.iter_mut().zip(&other.bounds) {
            *own = (*own).max(*other);
        }
    }

    /// Whether every behaviour from `other` is possible from this zone. This is the LU-simulation test of Herbreteau,
    /// Srivathsan and Walukiewicz, "Better abstractions for timed automata", for clocks within their upper bounds.
    pub(super) fn subsumes(&self, other: &Zone, windows: &[Window]) -> bool {
        self.difference(other, windows).is_none()
    }

    /// An entry because of which this zone does not subsume `other`.
    fn difference(&self, other: &Zone, windows: &[Window]) -> Option<(usize, usize)> {
        let mut rows = (0..self.size).filter(|y| *y == 0 || windows[y - 1].is_awaited);
        rows.find_map(|y| {
            let mut pairs = self.row(y).iter().zip(other.row(y)).enumerate();
            let found = pairs
                .find(|(x, (own, theirs))| own < theirs && self.excludes(other, windows, (y, *x)));
            found.map(|(x, _)| (y, x))
        })
    }

    /// Whether an entry in the row of an awaited clock, or in row 0, excludes some behaviour of `other`.
    #[inline]
    fn excludes(&self, other: &Zone, windows: &[Window], (y, x): (usize, usize)) -> bool {
        let min = y.checked_sub(1).map_or(0, |it| windows[it].min);
        self.at(y, x) < other.at(y, x)
            && (x == 0 || windows[x - 1].max.is_some())
            && add(self.at(y, x), -2 * min) < other.at(0, x)
    }
}

/// [`Zone::subsumes`] for many pairs of one location. It first tries the entry in which the last pair differed.
pub(super) fn subsumption(windows: &[Window]) -> impl FnMut(&Zone, &Zone) -> bool {
    let mut last = (0, 0);
    move |one, other| {
        !one.excludes(other, windows, last)
            && one
                .difference(other, windows)
                .inspect(|it| last = *it)
                .is_none()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_difference_changes_no_result() {
        let windows = [2, 5].map(|min| Window {
            max: Some(6),
            ..Window::until(min)
        });
        let zone = |number: Nanos| {
            let mut zone = Zone::zero(2);
            zone.delay(&[Some(number % 3)]);
            zone.reset(1, number / 3 % 3);
            zone.delay(&[Some(2 + number / 9), Some(6)]);
            zone
        };
        let (zones, mut subsumes) = (Vec::from_iter((0..36).map(zone)), subsumption(&windows));
        let mut counts = [0; 2];
        for (one, other) in zones
            .iter()
            .flat_map(|one| zones.iter().map(move |it| (one, it)))
        {
            let expected = one.subsumes(other, &windows);
            assert_eq!(subsumes(one, other), expected);
            counts[usize::from(expected)] += 1;
        }
        assert!(counts.iter().all(|it| *it > zones.len()), "{counts:?}");
    }
}
