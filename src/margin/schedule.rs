//! The constraints on the times of a counterexample's events, as linear functions of the model's durations.
//!
//! A program has only the values of its durations. So the same events are followed again with one key changed a little,
//! which shows how much of that key each constraint contains.

use std::collections::BTreeMap;
use std::sync::Arc;

use fencepost_language::document::duration::MAX_DURATION;
use fencepost_language::document::fraction::Fraction;
use fencepost_language::program::Program;
use fencepost_loader::Tunable;
use fencepost_search::{Constraint, Sketch};

use super::Plan;
use super::cycle::{self, Cycle};
use super::inequality::{Inequality, Reason, Term};
use crate::check::CheckResult;

const MILLISECOND: i64 = 1_000_000;

/// A change of which thirds, percents and other common fractions are whole nanoseconds.
const SMALL_CHANGE: i64 = 630_000;

/// The units, in milliseconds, that are tried for a key which the model rounds down.
const UNITS: [i64; 5] = [1, 10, 100, 1_000, 60_000];

/// A timed counterexample without its times.
pub(super) struct Schedule<'a> {
    plan: &'a Plan<'a>,
    sketch: Arc<Sketch>,
    constraints: Vec<Constraint>,
    durations: Vec<Duration>,
}

/// A duration on which some constraints depend.
struct Duration {
    /// `None` for a constant.
    key: Option<Tunable>,
    value: i64,
    /// The model rounds the key down to a multiple of this.
    unit: i64,
    /// Its coefficient in each constraint.
    slopes: Vec<Fraction>,
}

impl<'a> Schedule<'a> {
    /// That of the first counterexample in the check's report; `None` unless that is timed, and violates a built-in
    /// safety property.
    pub(super) fn of(plan: &'a Plan<'a>, check: &CheckResult) -> Option<Schedule<'a>> {
        let row = check.rows_by_weight().find(|it| it.status.is_failure())?;
        let mut sketches = row.search.found.sketches.iter();
        let sketch = Arc::clone(sketches.find(|it| row.id == it.property.into())?);
        let program = &check.plan.model.program;
        let mut schedule = Schedule {
            plan,
            constraints: sketch.constraints(program)?,
            sketch,
            durations: Vec::new(),
        };
        for key in Tunable::durations(plan.file, plan.variant, &check.plan.overrides).ok()? {
            schedule.durations.extend(schedule.dependence(key, program));
        }
        schedule.durations.extend(schedule.constants()?);
        // So far, the slopes are in the time of each timer's clock.
        for duration in &mut schedule.durations {
            for (slope, it) in duration.slopes.iter_mut().zip(&schedule.constraints) {
                let [of, own] = [it.rate.of, it.rate.own].map(|it| i64::from(it).into());
                *slope = slope.times(of)?.over(own)?;
            }
        }
        Some(schedule)
    }

    fn program(&self, key: &Tunable, value: i64) -> Option<Arc<Program>> {
        let model = self
            .plan
            .file
            .model(self.plan.variant, &key.overrides(value));
        model.ok().map(|it| it.program)
    }

    /// `None` if no constraint depends on the key, or the events need exactly its value.
    fn dependence(&self, key: Tunable, program: &Program) -> Option<Duration> {
        let value = key.configured?;
        let slopes = |change| self.slopes(&self.program(&key, value + change)?, change);
        let matters = |slopes: &Vec<Fraction>| slopes.iter().any(|it| *it != 0.into());
        let (unit, slopes) = match self.program(&key, value + SMALL_CHANGE) {
            Some(changed) if changed.timing == program.timing => {
                let mut units = UNITS.into_iter().map(|it| it * MILLISECOND);
                units.find_map(|unit| {
                    let changed = self
                        .program(&key, value + unit)
                        .filter(|it| it.timing != program.timing)?;
                    let first = self.slopes(&changed, unit).filter(matters)?;
                    (slopes(2 * unit)? == first).then_some((unit, first))
                })?
            }
            changed => {
                let above = changed.and_then(|it| self.slopes(&it, SMALL_CHANGE));
                (1, above.or_else(|| slopes(-SMALL_CHANGE)).filter(matters)?)
            }
        };
        Some(Duration {
            key: Some(key),
            value: value - value % unit,
            unit,
            slopes,
        })
    }

    /// `None` unless the changed program has corresponding constraints.
    fn slopes(&self, changed: &Arc<Program>, change: i64) -> Option<Vec<Fraction>> {
        let others = self.sketch.constraints(changed)?;
        let shape = |it: &Constraint| (it.earlier, it.later, it.is_strict, it.rate);
        if !others
            .iter()
            .map(shape)
            .eq(self.constraints.iter().map(shape))
        {
            return None;
        }
        let pairs = others.iter().zip(&self.constraints);
        pairs
            .map(|(new, old)| Fraction::from(new.local - old.local).over(change.into()))
            .collect()
    }

    /// The parts of the distances that no key explains.
    fn constants(&self) -> Option<Vec<Duration>> {
        let mut constants = BTreeMap::new();
        for (at, constraint) in self.constraints.iter().enumerate() {
            let mut explained = Fraction::from(0);
            for it in self.durations.iter().filter(|it| it.slopes[at] != 0.into()) {
                explained = explained.plus(it.slopes[at].times(it.value.into())?)?;
            }
            let (numerator, denominator) =
                Fraction::from(constraint.local).minus(explained)?.terms();
            let rest = numerator / denominator;
            if rest != 0 {
                let zeros = || vec![Fraction::from(0); self.constraints.len()];
                constants.entry(rest.abs()).or_insert_with(zeros)[at] = rest.signum().into();
            }
        }
        let constant = |(value, slopes)| Duration {
            key: None,
            value,
            unit: 1,
            slopes,
        };
        Some(constants.into_iter().map(constant).collect())
    }

    /// The inequality that ends the schedule when the margin's key moves in a direction, 1 or -1. If there is none,
    /// the one that comes closest to the violation and spans the most time.
    pub(super) fn reason(&self, direction: i64) -> Option<Reason> {
        let confirmed = |(duration, cycle): (&Duration, Cycle)| {
            self.replays_at_limit(duration, &cycle)
                .then(|| self.sum(&cycle))?
        };
        let own = self.named(&self.plan.tunable.key);
        let own = own.and_then(|it| Some((it, self.limit(it, direction)?)));
        if let Some(inequality) = own.and_then(confirmed) {
            return Some(Reason::Timing(inequality));
        }
        let changes = self.durations.iter().flat_map(|it| [(it, -1), (it, 1)]);
        let mut all =
            Vec::from_iter(changes.filter_map(|it| Some((it.0, self.limit(it.0, it.1)?))));
        if all.is_empty() {
            return Some(Reason::Order(self.sketch.property));
        }
        all.sort_by_cached_key(|(duration, cycle)| {
            let members = cycle.members.iter().map(|it| self.constraints[*it]);
            let last = members.clone().map(|it| it.later).max();
            let distances = members.map(|it| i128::from(it.distance));
            let span: i128 = distances.clone().filter(|it| *it > 0).sum();
            (
                last,
                span,
                distances.sum::<i128>(),
                duration.key.is_some(),
                -cycle.room.abs(),
            )
        });
        all.into_iter()
            .rev()
            .find_map(confirmed)
            .map(Reason::Timing)
    }

    /// The last value of a key, in a direction, at which the constraints have a solution.
    pub(super) fn last_value(&self, key: &str, direction: i64) -> Option<i64> {
        let duration = self.named(key)?;
        Some(duration.value + self.limit(duration, direction)?.room)
    }

    fn named(&self, key: &str) -> Option<&Duration> {
        let mut durations = self.durations.iter();
        durations.find(|it| it.key.as_ref().is_some_and(|it| it.key == key))
    }

    /// `None` also if the limit is only that no duration is negative, and no range empty.
    fn limit(&self, duration: &Duration, direction: i64) -> Option<Cycle> {
        let end = if direction < 0 { 1 } else { MAX_DURATION };
        let cycle = cycle::limiting(&self.constraints, &duration.slopes, end - duration.value)?;
        // The two bounds of a timer are neighbours.
        let is_range = matches!(cycle.members[..], [least, most] if least + 1 == most);
        let waits = cycle
            .members
            .iter()
            .any(|it| self.constraints[*it].distance > 0);
        (waits && !is_range).then_some(cycle)
    }

    /// The constraints leave out the rounds of busy loops, which must fit at the limit too.
    fn replays_at_limit(&self, duration: &Duration, cycle: &Cycle) -> bool {
        let change = cycle.room - cycle.room % duration.unit.max(MILLISECOND);
        let key = duration.key.as_ref().filter(|_| change != 0);
        key.is_none_or(|key| {
            let program = self.program(key, duration.value + change);
            program.is_some_and(|it| self.sketch.replays(&it))
        })
    }

    /// The times of the events cancel out in the sum of a cycle.
    fn sum(&self, cycle: &Cycle) -> Option<Inequality> {
        let term = |duration: &Duration| {
            let mut by_rate = BTreeMap::new();
            for at in &cycle.members {
                let rate = self.constraints[*at].rate;
                let part = by_rate
                    .entry((rate.own, rate.of))
                    .or_insert(Fraction::from(0));
                *part = part.minus(duration.slopes[*at])?;
            }
            Some(Term {
                key: duration.key.as_ref().map(|it| it.key.clone()),
                coefficient: by_rate
                    .values()
                    .copied()
                    .try_fold(Fraction::from(0), Fraction::plus)?,
                by_rate: by_rate.into_values().collect(),
                value: duration.value,
                unit: duration.unit,
            })
        };
        let terms = self.durations.iter().map(term).collect::<Option<_>>()?;
        let is_strict = cycle
            .members
            .iter()
            .any(|it| self.constraints[*it].is_strict);
        Some(Inequality::new(self.sketch.property, terms, is_strict))
    }
}
