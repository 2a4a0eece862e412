//! Explains the violation that `margin` has found in a *timed* model, which is a model with real durations.
//!
//! A *margin* is the range of values of one setting, the *key*, in which the model is safe. A *schedule* is a counterexample without
//! its times. A *threshold* is the last value of a duration, in one direction, at which that schedule is still possible. The
//! explanation has up to four parts:
//!
//! - The *inequality* between durations under which the violation happens.
//! - The faults that are enough to cause the violation.
//! - The *remedies*, which are changes of other settings that remove the violation.
//! - The margin of the *data*, which counts only the properties about stored data.
//!
//! The *effort* of each further check is limited to a number of *zones*, which are the states of a timed search.

use fencepost_check::{CheckResult, is_progress};
use fencepost_language::program::faults::FaultKind::{ClockDrift, ClockJump, ClockOffset};
use fencepost_loader::{Model, Tunable};
use fencepost_search::Limit;
use fencepost_semantics::property::{Property, PropertyId};

use super::faults::Fault;
use super::inequality::{Inequality, Reason, Threshold};
use super::remedy::{Goal, Remedies};
use super::schedule::Schedule;
use super::trials::{Searcher, Trials};
use super::verdict::{Probe, Verdict};
use super::{Margin, Plan, effort, first_failure};

/// Why no checked value of the key is safe.
#[derive(Debug)]
pub(super) struct Cause {
    /// The value of the key to which the other fields apply.
    pub(super) value: i64,
    pub(super) property: PropertyId,
    /// The faults that are enough to cause the violation.
    pub(super) faults: Vec<Fault>,
    /// The remedies, or `None` if they were not looked for, because `--tolerate` or the margin of the data has its own remedies.
    pub(super) remedies: Option<Remedies>,
}

impl<'a> Margin<'a> {
    /// Returns the reason for the violation if it needs no further check. That is the case if a value just beyond the counterexample's
    /// threshold is already proved safe, or if no duration affects the counterexample.
    pub(super) fn reason_at_edge(&self) -> Option<Reason> {
        let schedule = Schedule::of(&self.plan, self.shown_check()?)?;
        let Some(own) = self.own_threshold(&schedule) else {
            return schedule.plain_order();
        };
        let is_next =
            |safe: i64| (0..=self.range.resolution).contains(&((safe - own.last) * own.direction));
        (self.values(Probe::Passed).any(is_next) && schedule.reaches(&own))
            .then_some(Reason::Timing(own.inequality))
    }

    /// Returns the threshold at which the schedule becomes impossible as the margin's key moves towards the nearest safe value. The
    /// direction is 1 for larger values and -1 for smaller values.
    fn own_threshold(&self, schedule: &Schedule) -> Option<Threshold> {
        let value = self.shown()?;
        let safe = self
            .values(Probe::Passed)
            .min_by_key(|it| it.abs_diff(value));
        schedule.threshold(
            &self.plan.tunable.key,
            if safe > Some(value) { 1 } else { -1 },
        )
    }

    fn explain_violation<E>(&mut self, search: &mut Searcher<E>) -> Result<(), E> {
        let is_complete = self.cut_off().is_none() && !self.has_model_error();
        let is_timed_failure = |it: &&CheckResult| {
            it.plan.model.program.timing.is_some() && first_failure(it).is_some()
        };
        let Some(check) = self
            .shown_check()
            .filter(is_timed_failure)
            .filter(|_| is_complete)
        else {
            return Ok(());
        };
        let data = self.margin_of_data(check, search)?;
        let mut inequality = self.inequality_of_key(check, search)?;
        let mut cause = None;
        if !self.has_passing_value() && inequality.is_none() {
            cause = self.cause(check, data.is_none() && self.tolerance.is_none(), search)?;
            let crossed = self.threshold_of_remedy(check, cause.as_ref());
            inequality =
                self.plan
                    .confirm(check, crossed, &mut Trials::new(search, effort::INEQUALITY))?;
        }
        self.reason = inequality.map(Reason::Timing).or(self.reason.take());
        (self.cause, self.data) = (cause, data.map(Box::new));
        Ok(())
    }

    /// A threshold of the duration that has removed the violation.
    fn threshold_of_remedy(&self, check: &CheckResult, cause: Option<&Cause>) -> Option<Threshold> {
        // An attempt's `duration` is the pair of the new value and the threshold that this value has crossed.
        let crossed = |all: &Remedies| all.proved().find_map(|it| Some(it.duration.clone()?.1));
        let Some(tolerance) = &self.tolerance else {
            return crossed(cause?.remedies.as_ref()?);
        };
        // The threshold from `--tolerate` belongs to another value of the margin's key, so it is computed again for this check.
        let other = crossed(&tolerance.remedies)?;
        Schedule::of(&self.plan, check)?.threshold(&other.key, other.direction)
    }

    fn has_passing_value(&self) -> bool {
        self.values(Probe::Passed).next().is_some()
    }

    /// Finds and confirms the inequality of the margin's key, if the checked values have not already given a reason. If the key has no
    /// threshold, as when it is not a duration, but has a safe value, the tightest threshold of any duration is used instead.
    fn inequality_of_key<E>(
        &self,
        check: &CheckResult,
        search: &mut Searcher<E>,
    ) -> Result<Option<Inequality>, E> {
        let schedule = self
            .reason
            .is_none()
            .then(|| Schedule::of(&self.plan, check));
        let threshold = schedule.flatten().and_then(|schedule| {
            let tightest = || {
                schedule
                    .thresholds()
                    .into_iter()
                    .min_by_key(|it| it.last.abs_diff(it.value))
            };
            let threshold = self
                .own_threshold(&schedule)
                .or_else(|| self.has_passing_value().then(tightest)?);
            threshold.filter(|it| schedule.reaches(it))
        });
        self.plan
            .confirm(check, threshold, &mut Trials::new(search, effort::EDGE))
    }

    fn cause<E>(
        &self,
        check: &CheckResult,
        wants_remedies: bool,
        search: &mut Searcher<E>,
    ) -> Result<Option<Cause>, E> {
        let (Some(value), Some(row), None) =
            (self.shown(), first_failure(check), self.unexplained_check())
        else {
            return Ok(None);
        };
        let faults =
            self.plan
                .sufficient_faults(check, row.id, &mut Trials::new(search, effort::FAULT))?;
        let mut trials = Trials::new(search, effort::REMEDY);
        let remedies = wants_remedies.then(|| {
            self.plan
                .remedies(check, Vec::new(), Goal::Explain, &mut trials)
        });
        Ok(Some(Cause {
            value,
            property: row.id,
            faults,
            remedies: remedies.transpose()?,
        }))
    }

    /// Measures a second margin for the properties about the data alone, if the violation says nothing about the data. That is the case
    /// for a lease that a fast clock ends early, and for a lack of progress.
    fn margin_of_data<E>(
        &self,
        check: &CheckResult,
        search: &mut Searcher<E>,
    ) -> Result<Option<Margin<'a>>, E> {
        let has_clock_fault = [ClockOffset, ClockDrift, ClockJump]
            .into_iter()
            .any(|kind| check.plan.model.program.allows(kind));
        let early_expiry = [Property::GrantOverlap, Property::DoubleGrant].map(PropertyId::from);
        let spares_data = |id| is_progress(id) || has_clock_fault && early_expiry.contains(&id);
        let mut harms = Model::HARM.map(PropertyId::from).to_vec();
        harms.retain(|id| {
            let mut plans = self.all_checks().map(|check| &check.plan);
            plans.any(|plan| plan.properties.contains(id) && plan.requires(*id))
        });
        if harms.is_empty()
            || check
                .properties()
                .any(|it| it.status.is_failure() && !spares_data(it.id))
        {
            return Ok(None);
        }
        let proofs = self
            .checks
            .values()
            .filter(|it| Probe::of(it) == Probe::Passed);
        let mut zones = match proofs.map(|it| it.statistics().states).max() {
            _ if !self.has_passing_value() => effort::DATA_ZONES,
            // A larger margin takes several searches of at least that size, so the effort would be wasted.
            Some(largest) if largest > effort::FURTHER_DATA_ZONES / 3 => 0,
            _ => effort::FURTHER_DATA_ZONES,
        };
        let mut data = self.plan.of_properties(harms).bisect(self.range, |plan| {
            let check = search(plan, zones)?;
            zones = zones.saturating_sub(check.statistics().states);
            Ok(Some(check))
        })?;
        data.explain_violation(search)?;
        Ok(Some(data))
    }
}

impl<'a> Margin<'a> {
    /// Adds the parts of the explanation that need further checks. These checks change no verdict and no exit code. `max_states` is the
    /// limit that the user has given to the command.
    pub fn explain<E>(
        &mut self,
        max_states: Option<usize>,
        search: &mut Searcher<E>,
    ) -> Result<(), E> {
        // Any other limit on states is the effort for one question.
        let is_of_command =
            |it: &Limit| !matches!(it, Limit::States(most) if Some(*most) != max_states);
        let (mut cut_off, meter) = (None, self.meter.clone());
        self.explain_violation(&mut |plan, zones| {
            let check = search(plan.metered(&meter, None), zones)?;
            cut_off = cut_off.or(check.cut_off().filter(is_of_command));
            Ok(check)
        })?;
        self.explanation_cut_off = cut_off;
        Ok(())
    }
}

impl Plan<'_> {
    /// The inequality of a threshold, if the violated property is proved just beyond it. A counterexample there gives the
    /// next threshold.
    fn confirm<E>(
        &self,
        violated: &CheckResult,
        mut threshold: Option<Threshold>,
        trials: &mut Trials<E>,
    ) -> Result<Option<Inequality>, E> {
        let property = Vec::from_iter(first_failure(violated).map(|it| it.id));
        let beyond = |it: &Threshold| {
            let key =
                Tunable::new(self.file, self.variant, &violated.plan.overrides, &it.key).ok()?;
            let plan = self
                .check_for(&key.overrides(it.just_beyond()), &property)
                .ok()??;
            Some((plan, it.inequality.with_value(&it.key, key.configured?)))
        };
        while let Some(crossed) = threshold
            && let Some((plan, inequality)) = beyond(&crossed)
            && let Some(check) = trials.refute(plan, None)?
        {
            if Verdict::of(&check) == Verdict::Safe {
                return Ok((property == [inequality.property.into()]).then_some(inequality));
            }
            threshold = Schedule::of(self, &check)
                .and_then(|it| it.threshold(&crossed.key, crossed.direction));
        }
        Ok(None)
    }
}
