//! The `margin` command finds the values of one setting, the *key*, at which a configuration's verdict changes. For example, it finds
//! the longest pause that a lock survives. Each value gets an ordinary check, unless the proof for a shorter pause can be *extended* to
//! cover it.
//!
//! A *point* is a value with its verdict, and an *edge* lies between two points with different verdicts. A key is *monotone* if a
//! violation at one value implies a violation at every larger value. A proof is *vacuous* if the situation that its property is about
//! never arises. An *omission* is something that the model must still state before it can pass. A *broken limit* is a restriction of
//! the real system on its settings that the configuration does not meet.

mod adjustment;
mod advice;
mod bisect;
mod checks;
mod cycle;
mod effort;
mod explain;
mod extension;
mod faults;
mod inequality;
mod json;
mod notation;
mod plan;
mod remedy;
mod schedule;
mod switches;
mod text;
mod tolerate;
mod trials;
mod verdict;

use std::collections::{BTreeMap, BTreeSet};

use fencepost_check::{CheckPlan, CheckResult, Conclusion, PropertyResult};
use fencepost_document::wording::counted;
use fencepost_loader::BrokenLimit;
use fencepost_search::Limit;
use fencepost_search::meter::Meter;
use indexmap::IndexSet;

use bisect::Bisection;
use checks::Checks;
use explain::Cause;
use inequality::Reason;
use tolerate::Tolerance;
use verdict::{Probe, Verdict, is_optional_violation};

pub use bisect::Range;
pub use json::json;
pub use plan::{Plan, Target};
pub use text::text;

/// The result of a margin search.
#[derive(Debug)]
pub struct Margin<'a> {
    plan: Plan<'a>,
    range: Range,
    points: BTreeMap<i64, Probe>,
    /// The check at each valid point at which some property applies. Points that an extended proof covers have no check.
    checks: BTreeMap<i64, CheckResult>,
    /// The points that the proof for a shorter pause covers. Such a proof is not vacuous.
    extended: BTreeSet<i64>,
    /// The check of the unchanged configuration, if its value of the key is not one of the points. That value can be absent, unbounded
    /// or out of range.
    as_configured: Option<CheckResult>,
    /// What makes the reported counterexample possible.
    reason: Option<Reason>,
    /// The faults and remedies of the violation, if no checked value is safe.
    cause: Option<Cause>,
    /// The margin for harm to the data alone, if the reported violation says nothing about that.
    data: Option<Box<Margin<'a>>>,
    /// The result of `--tolerate`, which asks how to make one given value safe.
    tolerance: Option<Tolerance>,
    /// The limit of the command that has stopped a check for `reason`, `cause` or `data`.
    explanation_cut_off: Option<Limit>,
    /// Lists the searches of all checks.
    meter: Meter,
}

/// Consecutive checked values with the same verdict.
struct Interval {
    verdict: Verdict,
    from: i64,
    to: i64,
    count: usize,
}

impl<'a> Plan<'a> {
    /// Checks values until the edges are found, a limit is reached or the model has a runtime error.
    ///
    /// # Errors
    /// The first error of `search`, which checks one configuration.
    pub fn bisect<E>(
        self,
        range: Range,
        mut search: impl FnMut(CheckPlan) -> Result<Option<CheckResult>, E>,
    ) -> Result<Margin<'a>, E> {
        let meter = Meter::default();
        let mut search = |plan: CheckPlan| search(plan.metered(&meter, None));
        let mut checks = Checks::new(&self, range, &mut search);
        let mut bisection = Bisection {
            range,
            is_monotone: self.is_monotone,
            checker: &mut checks,
            points: BTreeMap::new(),
        };
        // `Err(None)` only stops the search early, and the points so far are still reported.
        if let Err(Some(error)) = bisection.run() {
            return Err(error);
        }
        let points = bisection.points;
        let is_point = self
            .tunable
            .configured
            .is_some_and(|it| points.contains_key(&it));
        let plan = self.check_as_configured().ok().flatten();
        let plan = plan.filter(|_| !is_point && !checks.is_stopped);
        let mut margin = Margin {
            as_configured: plan
                .map(|it| checks.search(it, None))
                .transpose()?
                .flatten(),
            points,
            checks: checks.results,
            extended: checks.extended,
            plan: self,
            range,
            reason: None,
            cause: None,
            data: None,
            tolerance: None,
            explanation_cut_off: None,
            meter: meter.clone(),
        };
        margin.reason = margin.reason_at_edge();
        Ok(margin)
    }
}

/// The failure that the check's report shows first.
fn first_failure(check: &CheckResult) -> Option<&PropertyResult> {
    check
        .properties_by_weight()
        .find(|it| it.status.is_failure())
}

fn limit_warning(limit: &BrokenLimit) -> String {
    format!("the settings break {limit}")
}

impl Margin<'_> {
    /// The overall result. A margin is a measurement, so violations do not fail it, but it needs evidence for every value.
    #[must_use]
    pub fn conclusion(&self) -> Conclusion {
        let target = self
            .tolerance
            .as_ref()
            .map(|tolerance| &tolerance.unchanged);
        let others = self.as_configured.iter().chain(target).map(Verdict::of);
        let verdicts = Vec::from_iter(
            self.points
                .keys()
                .map(|value| self.verdict(*value))
                .chain(others),
        );
        let is_gap = |verdict: &Verdict| matches!(verdict, Verdict::Vacuous | Verdict::Unknown);
        if self.has_model_error() {
            Conclusion::ModelError
        } else if self.cut_off().is_some()
            || !self.plan.omissions.is_empty()
            || verdicts.iter().any(is_gap)
            || verdicts.iter().all(|verdict| *verdict == Verdict::Invalid)
        {
            Conclusion::Unknown
        } else {
            Conclusion::Holds
        }
    }

    /// The verdict to report at a point. The point is safe only if a proof that is not vacuous covers it. For a monotone key, a proof
    /// at any larger value covers it too.
    fn verdict(&self, value: i64) -> Verdict {
        let covering = value..=if self.plan.is_monotone {
            i64::MAX
        } else {
            value
        };
        let mut checks = self.checks.range(covering.clone());
        let is_proved = self.extended.range(covering).next().is_some()
            || checks.any(|(_, check)| Verdict::of(check) == Verdict::Safe);
        match self.points[&value] {
            Probe::Passed if is_proved => Verdict::Safe,
            Probe::Passed => Verdict::Vacuous,
            Probe::Violated => Verdict::Violated,
            Probe::Unknown => Verdict::Unknown,
            Probe::Invalid => Verdict::Invalid,
        }
    }

    fn all_checks(&self) -> impl Iterator<Item = &CheckResult> {
        self.checks.values().chain(&self.as_configured)
    }

    /// The check of the configuration as it stands, unless the search ended early or no property applies.
    fn configured_check(&self) -> Option<&CheckResult> {
        let at_point = || self.checks.get(&self.plan.tunable.configured?);
        self.as_configured.as_ref().or_else(at_point)
    }

    /// The check of the configuration, if it is none of the points and has a worse result than all of them.
    fn unexplained_check(&self) -> Option<&CheckResult> {
        let check = self.as_configured.as_ref()?;
        // The tuples compare from left to right: a model error is worse than a violation, which is worse than an unknown.
        let severity = |it: &CheckResult| {
            (
                it.model_error().is_some(),
                Probe::of(it) == Probe::Violated,
                Probe::of(it) == Probe::Unknown,
            )
        };
        let is_worst = self
            .checks
            .values()
            .all(|it| severity(it) < severity(check));
        is_worst.then_some(check)
    }

    fn has_model_error(&self) -> bool {
        self.all_checks().any(|it| it.model_error().is_some())
    }

    fn cut_off(&self) -> Option<Limit> {
        let further = self.tolerance.iter().flat_map(Tolerance::checks);
        self.all_checks()
            .chain(further)
            .find_map(|check| check.cut_off())
    }

    /// The check that the text report shows.
    fn shown_check(&self) -> Option<&CheckResult> {
        self.unexplained_check()
            .or_else(|| self.checks.get(&self.shown()?))
    }

    fn values(&self, probe: Probe) -> impl Iterator<Item = i64> {
        self.points
            .iter()
            .filter(move |(_, it)| **it == probe)
            .map(|(value, _)| *value)
    }

    fn intervals(&self) -> Vec<Interval> {
        let points: Vec<_> = self
            .points
            .keys()
            .map(|&it| (it, self.verdict(it)))
            .collect();
        let groups = points.chunk_by(|one, next| one.1 == next.1);
        groups
            .map(|it| Interval {
                verdict: it[0].1,
                from: it[0].0,
                to: it[it.len() - 1].0,
                count: it.len(),
            })
            .collect()
    }

    /// The value whose check is shown: a model error, else the violation at the edge nearest to the start, else an
    /// unknown, else the largest safe value.
    fn shown(&self) -> Option<i64> {
        // A verdict that follows from monotonicity has no check to show.
        let is_direct = |value: &i64| {
            let check = self.checks.get(value);
            check.is_none_or(|it| Probe::of(it) == self.points[value])
        };
        let nearest = |verdict, to: i64| {
            let values = self.values(verdict).filter(is_direct);
            values.min_by_key(|it| it.abs_diff(to))
        };
        let safe = nearest(Probe::Passed, self.range.start).unwrap_or(self.range.start);
        self.checks
            .iter()
            .find_map(|(value, check)| check.model_error().is_some().then_some(*value))
            .or_else(|| nearest(Probe::Violated, safe))
            .or_else(|| nearest(Probe::Unknown, safe))
            .or_else(|| {
                self.values(Probe::Passed)
                    .filter(|it| !self.extended.contains(it))
                    .max()
            })
    }

    /// The properties that the margin is about. A tolerated property is included only if it fails the check at some value.
    fn properties(&self) -> Vec<&'static str> {
        let rows = || self.all_checks().flat_map(|check| check.properties());
        let is_omitted = |id| rows().any(|row| row.id == id && is_optional_violation(row));
        let counted = rows().filter(|row| row.status.is_failure() || !is_omitted(row.id));
        let names: IndexSet<_> = counted.map(PropertyResult::name).collect();
        names.into_iter().collect()
    }

    /// The warnings about broken limits, from all checks.
    fn warnings(&self) -> IndexSet<String> {
        let limits = self
            .all_checks()
            .flat_map(|check| &check.plan.model.broken_limits);
        limits.map(limit_warning).collect()
    }

    /// "safe up to 2.999 s; violated from 3 s; configured 50 ms".
    fn summary(&self) -> String {
        let key = &self.plan.tunable;
        let phrase = |it: Interval| {
            let (word, from, to) = (
                it.verdict.word(),
                key.describe(it.from),
                key.describe(it.to),
            );
            let has_every_value = !key.is_duration
                && !key.is_fraction
                && (it.from..=it.to).all(|value| self.points.contains_key(&value));
            match it.verdict {
                Verdict::Safe | Verdict::Vacuous if self.plan.is_monotone => {
                    format!("{word} up to {to}")
                }
                Verdict::Violated if self.plan.is_monotone => format!("violated from {from}"),
                _ if it.from == it.to => format!("{word} at {from}"),
                _ if has_every_value => format!("{word} from {from} to {to}"),
                _ if it.count == 2 => format!("{word} at {from} and {to}"),
                _ => {
                    let others = counted(it.count - 2, "checked value");
                    format!("{word} at {from}, {to} and {others} between")
                }
            }
        };
        let mut phrases = Vec::new();
        if self.has_model_error() {
            phrases.push("stopped by a model error".to_owned());
        }
        if let Some(check) = &self.as_configured {
            phrases.push(format!("{} as configured", Verdict::of(check).word()));
        }
        phrases.extend(self.intervals().into_iter().map(phrase));
        if let Some(value) = key.configured {
            phrases.push(format!("configured {}", key.describe(value)));
        }
        let fixed = key.overridden_by.iter();
        phrases.extend(fixed.map(|it| format!("not varied: {it}")));
        phrases.join("; ")
    }
}
