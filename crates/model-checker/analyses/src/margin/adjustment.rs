//! Proposes new values for one duration, such as a lease, when `margin` looks for a setting that prevents a violation.
//!
//! A *threshold* is the last value at which the latest counterexample is still possible. Each proposal is a round value beyond the
//! threshold. The *direction* is 1 if the duration must grow, and -1 if it must shrink. Durations are in nanoseconds.

use fencepost_document::duration;

use super::inequality::Threshold;
use super::plan::is_of_system;

const SECOND: i64 = 1_000_000_000;

/// The most values that are checked for one parameter.
const ATTEMPTS: usize = 8;

/// After this many proposals, each value is at least twice as far from the configured value as the previous proposal.
const SMALL_STEPS: usize = 4;

/// Further values are at most this many times shorter than the first, because short periods make large searches.
const MAX_REDUCTION: i64 = 3;

pub(super) struct Adjustment {
    pub(super) threshold: Threshold,
    configured: i64,
    proposed: Vec<i64>,
}

impl Adjustment {
    pub(super) fn new(threshold: Threshold) -> Adjustment {
        Adjustment {
            configured: threshold.value,
            threshold,
            proposed: Vec::new(),
        }
    }

    /// The next value to check.
    pub(super) fn propose(&mut self) -> Option<i64> {
        let Threshold {
            value,
            last,
            direction,
            unit,
            ..
        } = self.threshold;
        let least = match self.proposed.len() {
            // A duration of 0 has no scale for rounding, so it takes that of the other terms.
            0 if value == 0 => self.shortest_setting(),
            ..SMALL_STEPS => value,
            SMALL_STEPS..ATTEMPTS => (2 * value - self.configured).max(value / 2),
            _ => return None,
        };
        // Multiplying by the direction makes `max` pick the value that lies further in that direction.
        let further = (last * direction).max(least * direction) * direction;
        let next = round_beyond(further, direction, unit)?;
        self.proposed.push(next);
        (next >= self.proposed[0] / MAX_REDUCTION).then_some(next)
    }

    fn shortest_setting(&self) -> i64 {
        let terms = self.threshold.inequality.terms.iter();
        let settings =
            terms.filter(|it| it.value > 0 && it.key.as_deref().is_some_and(is_of_system));
        settings.map(|it| it.value).min().unwrap_or(0)
    }

    /// The allowed round value that is nearest to a forbidden one, if it is beyond the latest value.
    pub(super) fn nearest_allowed(
        &self,
        forbidden: i64,
        is_allowed: impl Fn(i64) -> bool,
    ) -> Option<i64> {
        let Threshold {
            value,
            direction,
            unit,
            ..
        } = self.threshold;
        let values = round_values(forbidden, -direction, unit);
        let values = Vec::from_iter(values.take_while(|it| (it - value) * direction > 0));
        values
            .get(values.partition_point(|it| !is_allowed(*it)))
            .copied()
    }
}

/// The round values beyond a duration, nearest first.
pub(super) fn round_values(start: i64, direction: i64, unit: i64) -> impl Iterator<Item = i64> {
    let next = move |it: &i64| round_beyond(*it, direction, unit);
    std::iter::successors(next(&start), next)
}

/// The nearest positive duration beyond a limit that has two significant digits, and whole seconds from 1 s on.
fn round_beyond(limit: i64, direction: i64, unit: i64) -> Option<i64> {
    let first = duration::checked(limit.checked_add(direction)?).ok()?;
    let digits = 10_i64.pow(first.checked_ilog10()?.saturating_sub(1));
    let unit = digits
        .max(unit)
        .max(if first >= SECOND { SECOND } else { 1 });
    let value = first + direction * (-direction * first).rem_euclid(unit);
    (value > 0).then_some(value)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_round_value_is_strictly_beyond_the_limit() {
        for (limit, below, above) in [
            ("43.03s", "43s", "44s"),
            ("1s", "990ms", "2s"),
            ("141s", "140s", "150s"),
        ] {
            let limit = duration::parse(limit).unwrap();
            let rounded = [-1, 1].map(|it| duration::literal(round_beyond(limit, it, 1).unwrap()));
            assert_eq!(rounded, [below, above]);
        }
        assert_eq!(round_beyond(-SECOND, -1, 1), None);
        assert_eq!(round_beyond(SECOND, -1, SECOND), None);
    }
}
