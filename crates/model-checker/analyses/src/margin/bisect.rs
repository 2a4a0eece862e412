//! Chooses the values of a setting (the *key*) that `margin` checks in order to find the *edges*, where the verdict changes.
//!
//! The search jumps away from the start in growing steps, first downwards and then upwards, and bisects each interval whose ends have
//! different verdicts. A *point* is a value with its verdict. A key is *monotone* if a violation at one value implies a violation at
//! every larger value, as for the longest pause.
//!
//! A full check is expensive, so two hints choose the values to check first. The latest counterexample can be tried cheaply at other
//! values. And the proof for a short pause can sometimes be *extended* to longer pauses, which suggests where the edge is.

use std::collections::BTreeMap;

use super::verdict::Probe;

/// How many neighbours to try on each side of a value that the model rejects. For example, a model that computes `ttl / 3` rejects two
/// of every three values.
const NEIGHBOURS: i64 = 12;

/// After this many counterexamples in a row that fall short of the edge, checks go further beyond each new one. That
/// risks a proof, which costs much more than a counterexample.
const EXACT_GUESSES: u32 = 12;

/// The values that a search may check.
#[derive(Clone, Copy, Debug)]
pub struct Range {
    pub(super) from: i64,
    pub(super) to: i64,
    pub(super) start: i64,
    /// The distance between two neighbouring values, and so the precision of an edge.
    pub(super) resolution: i64,
    /// The shortest upward jump.
    pub(super) stride: i64,
    /// Whether the first jump goes to the end of the range.
    pub(super) tries_ends: bool,
}

impl Range {
    /// The value, then its neighbours by distance, strictly between `low` and `high`.
    pub(super) fn around(self, value: i64, low: i64, high: i64) -> impl Iterator<Item = i64> {
        let offsets = (1..=NEIGHBOURS).flat_map(|it| [-it, it]);
        let values = std::iter::once(0)
            .chain(offsets)
            .map(move |it| value + it * self.resolution);
        values.filter(move |it| low < *it && *it < high)
    }

    fn floor(self, value: i64) -> i64 {
        value - value % self.resolution
    }
}

/// What a search can ask about values.
pub(super) trait Checker {
    type Error;

    fn check(&mut self, value: i64) -> Result<Probe, Self::Error>;

    /// Whether the latest counterexample seems to carry over to a value. This is much cheaper than a check.
    fn seems_violated(&self, value: i64) -> bool;

    /// Whether the proof of any value above 0 is extended to larger ones.
    fn extends_proofs(&self) -> bool;

    /// The edge that the extended proof suggests, as a pair: the last safe value, and a value close to it that is likely violated.
    fn likely_edge(&self) -> Option<(i64, i64)>;
}

/// One search. An error from a check ends it.
pub(super) struct Bisection<'a, E> {
    pub range: Range,
    /// Whether a violation persists at all larger values.
    pub is_monotone: bool,
    pub checker: &'a mut dyn Checker<Error = E>,
    pub points: BTreeMap<i64, Probe>,
}

impl<E> Bisection<'_, E> {
    pub(super) fn run(&mut self) -> Result<(), E> {
        let range = self.range;
        let Some(start) = self.probe(range.start, range.from - 1, range.to + 1)? else {
            return Ok(());
        };
        let mut at = start;
        // Search downwards in at most five growing jumps. The last divisor gives 0, and so reaches the lower end of the range.
        for divisor in [2, 2, 4, 16, i64::MAX] {
            if self.has_ended(start, at, Probe::Passed) {
                break;
            }
            let target = match range.tries_ends {
                true if self.checker.extends_proofs() && at > range.resolution => {
                    range.from.max(range.resolution)
                }
                true => range.from,
                false => range.floor(at / divisor).max(range.from),
            };
            let Some(next) = self.probe(target, range.from - 1, at)? else {
                break;
            };
            self.find_edges(next, at)?;
            at = next;
        }
        // Search upwards. Without a hint, each jump at least doubles the value.
        at = start;
        while !self.has_ended(start, at, Probe::Violated) {
            let target = match self.checker.likely_edge() {
                Some((_, next)) if at < next => next,
                _ if range.tries_ends => range.to,
                _ => range.floor(at + at.max(range.stride)).min(range.to),
            };
            let Some(next) = self.probe(target, at, range.to + 1)? else {
                break;
            };
            self.find_edges(at, next)?;
            at = next;
        }
        Ok(())
    }

    /// Whether the search can stop in one direction. For a monotone key, it stops at the verdict `lasting`, which then holds for all
    /// further values in that direction. For any other key, it stops once it has seen both a safe and a violated value.
    fn has_ended(&self, start: i64, at: i64, lasting: Probe) -> bool {
        let has = |verdict| {
            self.points
                .range(start.min(at)..=start.max(at))
                .any(|(_, it)| *it == verdict)
        };
        if self.is_monotone {
            has(lasting)
        } else {
            has(Probe::Passed) && has(Probe::Violated)
        }
    }

    /// Narrows an interval. The edge is at or a little beyond the value at which the latest counterexample stops
    /// working, so checks begin there.
    fn find_edges(&mut self, mut low: i64, mut high: i64) -> Result<(), E> {
        let (ends, range) = (low..=high, self.range);
        if self.checker.extends_proofs() && self.points[&low] == Probe::Passed {
            if low == 0 && self.checker.likely_edge().is_none() {
                self.narrow(range.resolution, &mut low, &mut high)?;
            }
            if let Some((safe, violated)) = self.checker.likely_edge() {
                self.narrow(violated, &mut low, &mut high)?;
                // A safe value below the edge would cost one more proof of progress.
                if self
                    .guess(low, high)
                    .is_none_or(|it| it.0 <= safe + range.resolution)
                {
                    self.narrow(safe, &mut low, &mut high)?;
                }
            }
        }
        let mut guesses = 0_u32;
        while let Some((violated, safe)) = self.guess(low, high) {
            guesses += 1;
            // Check the last value that seems violated, or one step beyond it if the safe end is not its neighbour. After
            // `EXACT_GUESSES`, the number of steps grows eightfold each time, up to half of the distance to the safe end.
            let growth = 8_i64.saturating_pow(guesses.saturating_sub(EXACT_GUESSES));
            let steps = growth.min((violated - safe).abs() / range.resolution / 2);
            let steps = steps.max(((violated - safe).abs() > range.resolution).into());
            let target = violated + (safe - violated).signum() * steps * range.resolution;
            match self.narrow(target, &mut low, &mut high)? {
                Some(Probe::Passed) => guesses = 0,
                Some(_) => {}
                None => break,
            }
        }
        // An extended proof usually ends at the edge, even if no counterexample was easy to find there.
        if self.checker.likely_edge().is_some_and(|it| it.0 == low) {
            self.narrow(low + range.resolution, &mut low, &mut high)?;
        }
        let points: Vec<_> = self.points.range(ends).map(|it| *it.0).collect();
        points
            .array_windows()
            .try_for_each(|&[low, high]| self.bisect(low, high))
    }

    /// Checks a value inside an interval whose ends differ, and makes it one of the ends.
    fn narrow(&mut self, value: i64, low: &mut i64, high: &mut i64) -> Result<Option<Probe>, E> {
        let is_open = *low < value && value < *high && self.points[low] != self.points[high];
        let probed = is_open
            .then(|| self.probe(value, *low, *high))
            .transpose()?;
        Ok(probed.flatten().map(|value| {
            let verdict = self.points[&value];
            *(if verdict == self.points[low] {
                low
            } else {
                high
            }) = value;
            verdict
        }))
    }

    /// Returns a pair: the value nearest to the safe end at which the latest counterexample still seems to work, and the safe end of
    /// the interval. It runs no check. Returns `None` if the counterexample does not separate the two ends.
    fn guess(&self, low: i64, high: i64) -> Option<(i64, i64)> {
        let (mut violated, safe) = match (self.points[&low], self.points[&high]) {
            (Probe::Violated, Probe::Passed) => (low, high),
            (Probe::Passed, Probe::Violated) => (high, low),
            _ => return None,
        };
        let is_open = high - low > self.range.resolution;
        (is_open && self.checker.seems_violated(violated) && !self.checker.seems_violated(safe))
            .then_some(())?;
        let mut beyond = safe;
        loop {
            let middle = self.range.floor(i64::midpoint(violated, beyond));
            if middle <= violated.min(beyond) {
                return Some((violated, safe));
            }
            if self.checker.seems_violated(middle) {
                violated = middle;
            } else {
                beyond = middle;
            }
        }
    }

    fn bisect(&mut self, low: i64, high: i64) -> Result<(), E> {
        if self.points[&low] != self.points[&high]
            && let Some(middle) =
                self.probe(self.range.floor(i64::midpoint(low, high)), low, high)?
        {
            self.bisect(low, middle)?;
            self.bisect(middle, high)?;
        }
        Ok(())
    }

    /// Records a point near `value`, strictly between `low` and `high`. `None` if no valid value is left there.
    fn probe(&mut self, value: i64, low: i64, high: i64) -> Result<Option<i64>, E> {
        for candidate in self.range.around(value, low, high) {
            let verdict = self.checker.check(candidate)?;
            if verdict != Probe::Invalid {
                self.points.insert(candidate, verdict);
                self.infer_unknown();
                return Ok(Some(candidate));
            }
        }
        // Every candidate was invalid. If the candidates did not cover the whole interval, record an invalid point, so that the search
        // can continue on both sides of it.
        if (value - low).max(high - value) <= (NEIGHBOURS + 1) * self.range.resolution {
            return Ok(None);
        }
        let nearest = self.range.around(value, low, high).next();
        self.points.extend(nearest.map(|it| (it, Probe::Invalid)));
        Ok(nearest)
    }

    /// For a monotone key, a violation decides all larger values, and a proof all smaller ones.
    fn infer_unknown(&mut self) {
        fn extend<'v>(verdicts: impl Iterator<Item = &'v mut Probe>, lasting: Probe) {
            let covered = verdicts.skip_while(|it| **it != lasting);
            for verdict in covered.filter(|it| **it == Probe::Unknown) {
                *verdict = lasting;
            }
        }
        if self.is_monotone {
            extend(self.points.values_mut(), Probe::Violated);
            extend(self.points.values_mut().rev(), Probe::Passed);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Probe::{Invalid, Passed, Unknown, Violated};
    use super::*;

    struct Example<F> {
        start: i64,
        verdict: F,
    }

    impl<F: Fn(i64) -> Probe> Checker for Example<F> {
        type Error = ();

        fn check(&mut self, value: i64) -> Result<Probe, ()> {
            Ok((self.verdict)(value))
        }

        /// Right at some values, and wrong at others.
        fn seems_violated(&self, value: i64) -> bool {
            self.start != 0 && (self.verdict)(value - self.start % 100) == Violated
        }

        fn extends_proofs(&self) -> bool {
            self.start <= 50
        }

        fn likely_edge(&self) -> Option<(i64, i64)> {
            (self.start == 50).then_some((5_000, 5_080))
        }
    }

    /// The adjacent points with different verdicts.
    fn changes(start: i64, is_monotone: bool, verdict: impl Fn(i64) -> Probe) -> Vec<(i64, i64)> {
        let mut search = Bisection {
            range: Range {
                from: 0,
                to: 10_000,
                start,
                resolution: 10,
                stride: 10,
                tries_ends: is_monotone && start % 20 == 10,
            },
            is_monotone,
            checker: &mut Example { start, verdict },
            points: BTreeMap::new(),
        };
        assert_eq!(search.run(), Ok(()));
        assert!(search.points.len() < 48);
        let pairs = search.points.iter().zip(search.points.iter().skip(1));
        pairs
            .filter(|(a, b)| a.1 != b.1)
            .map(|(a, b)| (*a.0, *b.0))
            .collect()
    }

    #[test]
    fn finds_every_threshold_from_any_start() {
        for edge in (10..=10_000).step_by(10) {
            for start in [0, 50, 7_770, 10_000] {
                let expected = [(edge - 10, edge)];
                assert_eq!(
                    changes(start, true, |it| if it < edge { Passed } else { Violated }),
                    expected
                );
                assert_eq!(
                    changes(start, false, |it| if it < edge { Violated } else { Passed }),
                    expected
                );
            }
        }
    }

    #[test]
    fn finds_both_ends_of_a_window() {
        let verdict = |it| {
            if (300..=900).contains(&it) {
                Passed
            } else {
                Violated
            }
        };
        assert_eq!(changes(505, false, verdict), [(290, 300), (900, 910)]);
    }

    #[test]
    fn unknown_values_are_a_range_of_their_own() {
        let verdict = |it| match it {
            ..500 => Passed,
            500..700 => Unknown,
            _ => Violated,
        };
        for start in [50, 600, 9_000] {
            assert_eq!(changes(start, true, verdict), [(490, 500), (690, 700)]);
        }
    }

    #[test]
    fn monotonicity_decides_unknown_values() {
        let verdict = |it| match it {
            100..300 | 700..2_000 => Unknown,
            ..500 => Passed,
            _ => Violated,
        };
        for start in [50, 200, 1_000, 9_000] {
            assert_eq!(changes(start, true, verdict), [(490, 500)]);
        }
        assert!(changes(1_000, false, verdict).contains(&(690, 700)));
    }

    #[test]
    fn skips_invalid_values() {
        let verdict = |it| match it {
            _ if it % 30 != 0 || it > 5_000 => Invalid,
            ..1_000 => Violated,
            _ => Passed,
        };
        let found = changes(3_000, false, verdict);
        assert_eq!(
            (found.len(), found[0], found[1].0),
            (2, (990, 1_020), 4_980)
        );
    }
}
