//! Computes how far each duration of a model can change before a counterexample becomes impossible.
//!
//! A *sketch* is a counterexample's events without their times. Each *constraint* bounds the distance in time between two of these
//! events. This module expresses the constraints as linear functions of the model's durations. A compiled program has only the values
//! of its durations, and not their names. So the same events are followed again with one *key* (a setting) changed a little, which
//! gives the *slope* of each constraint: how much it changes per unit of that key.
//!
//! The events become impossible when the constraints along a *cycle* contradict each other. The sum of that cycle is an *inequality*
//! between durations, such as "the pause is longer than the lease". A *threshold* is the last value of one duration at which the
//! inequality holds. Its *direction* is 1 if the duration grows, and -1 if it shrinks. Durations are in nanoseconds.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use fencepost_check::CheckResult;
use fencepost_document::collections::OrderBy;
use fencepost_document::duration::MAX_DURATION;
use fencepost_document::fraction::Fraction;
use fencepost_language::program::Program;
use fencepost_language::resolve::declaration::Constant;
use fencepost_loader::Tunable;
use fencepost_search::{Constraint, Sketch};

use super::cycle::{self, Cycle};
use super::inequality::{Inequality, MILLISECOND, Reason, Term, Threshold};
use super::{Plan, first_failure};

/// The change, in nanoseconds, with which slopes are measured. Its thirds, percents and other common fractions are whole nanoseconds.
const SMALL_CHANGE: i64 = 630_000;

/// The units, in milliseconds, that are tried for a key which the model rounds down.
const UNITS: [i64; 5] = [1, 10, 100, 1_000, 60_000];

/// A threshold that needs a duration this many times shorter comes from the order of unrelated events.
const IMPLAUSIBLE_REDUCTION: i64 = 20;

/// Returns the sketch (the events without their times) of the first counterexample in the check's report.
/// Returns `None` unless that counterexample is timed and violates a built-in safety property.
pub(super) fn sketch_of(check: &CheckResult) -> Option<&Arc<Sketch>> {
    let row = first_failure(check)?;
    let mut sketches = row.search.found.sketches.iter();
    sketches.find(|it| row.id == it.property.into())
}

/// A timed counterexample without its times.
pub(super) struct Schedule<'a> {
    plan: &'a Plan<'a>,
    sketch: Arc<Sketch>,
    constraints: Vec<Constraint>,
    durations: Vec<Duration>,
}

/// A duration on which some constraints depend.
struct Duration {
    /// The key that sets the duration, or `None` for a constant.
    key: Option<Tunable>,
    value: i64,
    /// The model rounds the key down to a multiple of this.
    unit: i64,
    /// The coefficient of this duration in each constraint.
    slopes: Vec<Fraction>,
}

impl<'a> Schedule<'a> {
    /// Collects the constraints of the check's first counterexample. Returns `None` without a [sketch](sketch_of).
    pub(super) fn of(plan: &'a Plan<'a>, check: &CheckResult) -> Option<Schedule<'a>> {
        let sketch = Arc::clone(sketch_of(check)?);
        let program = &check.plan.model.program;
        let mut schedule = Schedule {
            plan,
            constraints: sketch.constraints(program)?,
            sketch,
            durations: Vec::new(),
        };
        let (overrides, parameters) = (&check.plan.overrides, check.plan.model.parameters.iter());
        let zeros = parameters
            .filter(|it| it.value == Constant::Number(0) || it.value.duration() == Some(0));
        let zeros = zeros.flat_map(|it| Tunable::new(plan.file, plan.variant, overrides, &it.name));
        let positive = Tunable::durations(plan.file, plan.variant, overrides).ok()?;
        for key in positive
            .into_iter()
            .chain(zeros.filter(|it| it.is_duration))
        {
            schedule.durations.extend(schedule.dependence(key, program));
        }
        schedule.durations.extend(schedule.constants()?);
        // So far, the slopes are in the local time of each timer's clock, which may drift. Convert them to real time.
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

    /// Finds how the constraints depend on a key. Returns `None` if no constraint does, or if the events need exactly the key's value.
    fn dependence(&self, key: Tunable, program: &Program) -> Option<Duration> {
        let value = key.configured?;
        let slopes = |change| self.slopes(&self.program(&key, value + change)?, change);
        let matters = |slopes: &Vec<Fraction>| slopes.iter().any(|it| *it != 0.into());
        let (unit, slopes) = match self.program(&key, value + SMALL_CHANGE) {
            Some(changed) if changed.timing == program.timing => {
                // The small change has had no effect, so the model may round the key down. Find the smallest unit that has an effect,
                // and the same slopes when it is doubled.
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

    /// Returns the change of each constraint per unit of `change`, or `None` unless the changed program has corresponding constraints.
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

    /// Returns the parts of the constraints' distances that no key explains, as durations without a key.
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

    /// Each duration in each direction, with the cycle that limits it.
    fn limits(&self) -> impl Iterator<Item = (&Duration, i64, Cycle)> {
        let changes = self.durations.iter().flat_map(|it| [(it, 1), (it, -1)]);
        changes.filter_map(|(it, direction)| Some((it, direction, self.limit(it, direction)?)))
    }

    /// Returns the reason `Order` if no change of any duration makes the events impossible, so that only their order matters.
    pub(super) fn plain_order(&self) -> Option<Reason> {
        self.limits()
            .next()
            .is_none()
            .then_some(Reason::Order(self.sketch.property))
    }

    pub(super) fn threshold(&self, key: &str, direction: i64) -> Option<Threshold> {
        let duration = self.named(key)?;
        self.threshold_of(duration, direction, &self.limit(duration, direction)?)
    }

    /// Returns the thresholds of all keys. The thresholds whose cycles come closest to the violation are first.
    pub(super) fn thresholds(&self) -> Vec<Threshold> {
        let mut all = Vec::from_iter(self.limits());
        all.order_by(|(_, direction, cycle)| {
            let last = cycle
                .members
                .iter()
                .map(|it| self.constraints[*it].later)
                .max();
            Reverse((last, *direction))
        });
        all.iter()
            .filter_map(|it| self.threshold_of(it.0, it.1, &it.2))
            .collect()
    }

    /// The thresholds that a remedy may have to cross. If the margin's key matters, they are those of its inequality.
    pub(super) fn promising_thresholds(&self) -> Vec<Threshold> {
        if let Some(own) = self
            .threshold(&self.plan.tunable.key, -1)
            .filter(|_| self.plan.is_monotone)
        {
            return own.inequality.thresholds();
        }
        let mut all = self.thresholds();
        all.retain(|it| it.last >= it.value / IMPLAUSIBLE_REDUCTION);
        all
    }

    fn threshold_of(
        &self,
        duration: &Duration,
        direction: i64,
        cycle: &Cycle,
    ) -> Option<Threshold> {
        let (key, mut inequality) = (duration.key.as_ref()?.key.clone(), self.sum(cycle)?);
        inequality
            .terms
            .retain(|it| it.value > 0 || it.key.as_ref() == Some(&key));
        Some(Threshold {
            key,
            value: duration.value,
            unit: duration.unit,
            direction,
            last: duration.value + cycle.room,
            inequality,
        })
    }

    fn named(&self, key: &str) -> Option<&Duration> {
        let mut durations = self.durations.iter();
        durations.find(|it| it.key.as_ref().is_some_and(|it| it.key == key))
    }

    /// Finds the cycle that limits how far the duration can move in this direction. Returns `None` if there is no limit, or if the
    /// only limit is that no duration may be negative and no range empty.
    fn limit(&self, duration: &Duration, direction: i64) -> Option<Cycle> {
        let end = if direction < 0 {
            duration.value.min(1)
        } else {
            MAX_DURATION
        };
        let cycle = cycle::limiting(&self.constraints, &duration.slopes, end - duration.value)?;
        // The lower and the upper bound of one timer are neighbours in the list of constraints. A cycle of only these two just says
        // that the timer's range must not be empty.
        let is_range = matches!(cycle.members[..], [least, most] if least + 1 == most);
        let waits = cycle
            .members
            .iter()
            .any(|it| self.constraints[*it].distance > 0);
        (waits && !is_range).then_some(cycle)
    }

    /// Whether the counterexample really still replays at the threshold. The constraints leave out the iterations of busy loops, which
    /// must fit at the threshold too.
    pub(super) fn reaches(&self, threshold: &Threshold) -> bool {
        let room = threshold.last - threshold.value;
        let change = room - room % threshold.unit.max(MILLISECOND);
        let key = self.named(&threshold.key).and_then(|it| it.key.as_ref());
        key.filter(|_| change != 0).is_none_or(|key| {
            let program = self.program(key, threshold.value + change);
            program.is_some_and(|it| self.sketch.replays(&it))
        })
    }

    /// Adds up the constraints of a cycle. The times of the events cancel out, which leaves an inequality between durations.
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
            let mut nominal = Fraction::from(0);
            for (&(own, of), part) in &by_rate {
                nominal = nominal.plus(
                    part.times(i64::from(own).into())?
                        .over(i64::from(of).into())?,
                )?;
            }
            Some(Term {
                key: duration.key.as_ref().map(|it| it.key.clone()),
                nominal,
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
        Inequality::new(self.sketch.property, terms, is_strict)
    }
}
