//! Looks for *remedies*: changes of settings that make a violated configuration safe. Counterexamples suggest the changes, and an
//! ordinary check of each change, an *attempt*, decides whether it works.
//!
//! - A *threshold* is the last value of a duration, in one direction, at which a counterexample is still possible. A remedy moves the
//!   duration past the threshold. If that gives a new counterexample, the search continues with its threshold.
//! - A *switch* is a change that is not a duration: a flag, a choice or a variant of the model.
//! - A *limit* is a restriction of the real system on its settings. If a new value breaks a limit, a *partner* is a change of another
//!   duration that satisfies the limit again.
//! - The *effort* is the budget of the search. `Trials` runs the checks within that budget.

use std::collections::VecDeque;

use fencepost_check::advice::fix::promising_variants;
use fencepost_check::{CheckPlan, CheckResult, is_harm};
use fencepost_document::duration;
use fencepost_loader::{BrokenLimit, Model, Override, Tunable};

use super::adjustment::{Adjustment, round_values};
use super::inequality::Threshold;
use super::plan::with_setting;
use super::schedule::{Schedule, sketch_of};
use super::trials::Trials;
use super::verdict::Verdict;
use super::{Plan, first_failure};

/// The number of round values that are tried for a partner, in each direction. They span at least a factor of 10.
const PARTNER_VALUES: usize = 100;

/// The changes that were tried on one violated check.
#[derive(Debug, Default)]
pub(super) struct Remedies {
    /// The attempts. For a duration that was moved several times, only the attempt with its last value is kept.
    pub(super) attempts: Vec<Attempt>,
    /// Each setting that a counterexample suggests but that the real system does not accept, with the limit that it breaks.
    pub(super) forbidden: Vec<(String, BrokenLimit)>,
    /// Whether the effort was used up with changes left to check.
    pub(super) is_incomplete: bool,
}

#[derive(Debug)]
pub(super) struct Attempt {
    /// The variant of the model, if the attempt uses another variant than the margin does.
    pub(super) variant: Option<String>,
    /// The changed settings, in the form `key=value` that `--set` takes.
    pub(super) settings: Vec<String>,
    /// If the only change is to one duration: its value, and the last threshold on the way there.
    pub(super) duration: Option<(i64, Threshold)>,
    pub(super) check: CheckResult,
    /// Whether changing this setting further cannot help, so that it is worth trying together with a second setting.
    needs_second: bool,
}

impl Attempt {
    pub(super) fn is_proved(&self) -> bool {
        Verdict::of(&self.check) == Verdict::Safe
    }
}

impl Remedies {
    pub(super) fn proved(&self) -> impl Iterator<Item = &Attempt> {
        self.attempts.iter().filter(|it| it.is_proved())
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Goal {
    /// Every duration that is enough for all required properties, or else another change.
    Tolerate,
    /// One duration and one other change that are enough for the properties of the margin.
    Explain,
}

struct Search<'a, 't, E> {
    plan: &'a Plan<'a>,
    goal: Goal,
    trials: &'a mut Trials<'t, E>,
    found: Remedies,
    /// Whether a duration may pass a limit, together with another parameter of that limit.
    moves_limits: bool,
}

impl Plan<'_> {
    /// Tries single durations, then flags, choices and variants, then pairs of settings, and finally durations with a partner. `likely`
    /// has the thresholds to start from. If it is empty, they are taken from the counterexample.
    pub(super) fn remedies<E>(
        &self,
        violated: &CheckResult,
        likely: Vec<Threshold>,
        goal: Goal,
        trials: &mut Trials<E>,
    ) -> Result<Remedies, E> {
        let mut search = Search {
            plan: self,
            goal,
            trials,
            found: Remedies::default(),
            moves_limits: false,
        };
        search.durations(violated, likely.clone(), None)?;
        let has_setting = search
            .found
            .proved()
            .any(|it| self.not_configurable(it).is_empty());
        if goal == Goal::Explain || !has_setting {
            search.trials.begin_question();
            search.switches(violated)?;
        }
        if !search.has_proof() {
            search.trials.begin_question();
            search.pairs()?;
        }
        if !search.has_proof() {
            search.trials.begin_question();
            search.moves_limits = true;
            search.durations(violated, likely, None)?;
        }
        search.found.is_incomplete = search.trials.is_incomplete;
        Ok(search.found)
    }

    /// The parameters that an attempt changes, but that the model marks as no settings of the real system.
    pub(super) fn not_configurable<'k>(&self, attempt: &'k Attempt) -> Vec<&'k str> {
        let settings = self.file.settings(self.variant, &[]).unwrap_or_default();
        let keys = attempt.settings.iter().map(|it| key_of(it));
        keys.filter(|it| !settings.is_configurable(it)).collect()
    }

    /// A round value of another duration in a limit, with which both it and `key` are within their limits.
    fn partner(&self, overrides: &[Override], key: &str, limit: &BrokenLimit) -> Option<Override> {
        let mut others = limit
            .parameters
            .iter()
            .filter(|it| *it != key && self.is_setting(it));
        others.find_map(|name| {
            let other = Tunable::new(self.file, self.variant, overrides, name).ok()?;
            let start = other.configured.filter(|_| other.is_duration)?;
            let is_allowed = |value: &i64| {
                let model = self.file.model(self.variant, &other.overrides(*value));
                model.is_ok_and(|it| broken_limit(&it, key).or(broken_limit(&it, name)).is_none())
            };
            let mut values = [1, -1]
                .into_iter()
                .flat_map(|it| round_values(start, it, 1).take(PARTNER_VALUES));
            Some(Override::new(
                name,
                &duration::literal(values.find(is_allowed)?),
            ))
        })
    }
}

impl<E> Search<'_, '_, E> {
    fn has_proof(&self) -> bool {
        self.found.proved().next().is_some()
    }

    fn check_plan(&self, plan: &Plan, overrides: &[Override]) -> Option<CheckPlan> {
        match self.goal {
            Goal::Tolerate => plan.check_of_all(overrides).ok(),
            Goal::Explain => plan.check_with(overrides).ok()?,
        }
    }

    /// Moves the durations of a counterexample in turns, so that a duration that does not matter cannot use up the effort. When pairs
    /// are tried, `first` is the first setting of the pair, which the violated check already has.
    fn durations(
        &mut self,
        violated: &CheckResult,
        mut thresholds: Vec<Threshold>,
        first: Option<&str>,
    ) -> Result<(), E> {
        if thresholds.is_empty()
            && let Some(schedule) = Schedule::of(self.plan, violated)
        {
            thresholds = schedule.promising_thresholds();
        }
        // Each entry is a duration to move, and the index of its previous attempt, which its next attempt replaces.
        let mut queue = VecDeque::<(Adjustment, Option<usize>)>::new();
        for it in thresholds {
            let is_new = queue.iter().all(|known| !known.0.threshold.moves_like(&it));
            // The round with partners only retries a duration that was stopped by a limit on several parameters.
            let is_blocked = self
                .found
                .forbidden
                .iter()
                .any(|(set, limit)| key_of(set) == it.key && limit.parameters.len() > 1);
            if is_new
                && (is_blocked || !self.moves_limits)
                && self.plan.is_setting(&it.key)
                && first.map(key_of) != Some(&it.key)
            {
                queue.push_back((Adjustment::new(it), None));
            }
        }
        while let Some((mut adjustment, previous)) = queue.pop_front() {
            let Some(mut attempt) = self.adjust(violated, &mut adjustment, first)? else {
                continue;
            };
            let position = previous.unwrap_or(self.found.attempts.len());
            let Threshold {
                key,
                direction,
                inequality,
                ..
            } = &adjustment.threshold;
            if attempt.is_proved() {
                // The inequality that was crossed names the other durations that matter.
                let wants_more = first.is_none()
                    && (self.goal == Goal::Tolerate
                        || !self.plan.not_configurable(&attempt).is_empty());
                let others = inequality.thresholds();
                let matters = |setting: &str| {
                    first.is_some() || others.iter().any(|it| it.key == key_of(setting))
                };
                self.found.forbidden.retain(|it| matters(&it.0));
                queue.retain(|it| {
                    wants_more && others.iter().any(|other| other.moves_like(&it.0.threshold))
                });
            } else if !attempt.needs_second {
                match Schedule::of(self.plan, &attempt.check)
                    .and_then(|it| it.threshold(key, *direction))
                {
                    Some(next) => {
                        adjustment.threshold = next;
                        queue.push_back((adjustment, Some(position)));
                    }
                    None => attempt.needs_second = true,
                }
            }
            match previous {
                Some(_) => self.found.attempts[position] = attempt,
                None => self.found.attempts.push(attempt),
            }
        }
        Ok(())
    }

    /// Checks the next value of a duration, or the nearest one within the limits.
    fn adjust(
        &mut self,
        violated: &CheckResult,
        adjustment: &mut Adjustment,
        first: Option<&str>,
    ) -> Result<Option<Attempt>, E> {
        let (plan, key) = (self.plan, adjustment.threshold.key.clone());
        let asked = &violated.as_asked().plan;
        let tunable = Tunable::new(plan.file, plan.variant, &asked.overrides, &key);
        let (Ok(tunable), Some(wanted)) = (tunable, adjustment.propose()) else {
            return Ok(None);
        };
        let setting = |value| format!("{key}={}", duration::literal(value));
        let limit_at = |value| {
            let model = plan.file.model(plan.variant, &tunable.overrides(value));
            broken_limit(&model.ok()?, &key).cloned()
        };
        let (mut value, mut partner) = (Some(wanted), None);
        match limit_at(wanted) {
            Some(limit) if self.moves_limits => {
                partner = plan.partner(&tunable.overrides(wanted), &key, &limit);
                value = value.filter(|_| partner.is_some());
            }
            Some(limit) => {
                self.found
                    .forbidden
                    .extend(first.is_none().then(|| (setting(wanted), limit)));
                value = adjustment.nearest_allowed(wanted, |it| limit_at(it).is_none());
            }
            None => {}
        }
        let overrides = |value| {
            partner
                .iter()
                .cloned()
                .fold(tunable.overrides(value), |all, it| with_setting(&all, it))
        };
        let Some((value, changed)) =
            value.and_then(|it| Some((it, self.check_plan(plan, &overrides(it))?)))
        else {
            return Ok(None);
        };
        let other = first.map(str::to_owned).or(partner.map(|it| it.argument()));
        let check = self.trials.refute(changed, sketch_of(violated))?;
        Ok(check.map(|check| Attempt {
            variant: None,
            duration: other
                .is_none()
                .then(|| (value, adjustment.threshold.clone())),
            settings: other.into_iter().chain([setting(value)]).collect(),
            check,
            needs_second: value != wanted,
        }))
    }

    /// Tries flags, choices and variants up to the first that is proved.
    fn switches(&mut self, violated: &CheckResult) -> Result<(), E> {
        let (plan, sketch) = (self.plan, sketch_of(violated));
        let Some(property) = first_failure(violated).map(|it| it.id) else {
            return Ok(());
        };
        // A change that takes a property out of the check proves nothing about it.
        let asked = &violated.as_asked().plan;
        let mut kept = asked.properties.clone();
        kept.retain(|id| *id == property || is_harm(*id) || plan.by_name.contains(id));
        let variants = promising_variants(violated, plan.file, &[property]);
        let switches = plan.switches(&violated.plan.model, &variants);
        let switches = switches.into_iter().map(|it| (None, it));
        let variants = variants.into_iter().filter(|it| plan.is_comparable(it));
        let variants = variants.map(|it| (Some(it.name.as_str()), Vec::new()));
        for (variant, settings) in switches.chain(variants) {
            let changes = settings.iter().flat_map(|it| Override::parse(it));
            let overrides = changes.fold(asked.overrides.clone(), |all, it| with_setting(&all, it));
            let changed = self.check_plan(&plan.of_variant(variant.or(plan.variant)), &overrides);
            // Skip a change that breaks a new limit, that drops one of the kept properties, or with which the same counterexample is
            // still possible.
            let Some(changed) = changed.filter(|it| {
                let known = &violated.plan.model.broken_limits;
                it.model
                    .broken_limits
                    .iter()
                    .all(|new| known.iter().any(|it| it.rule == new.rule))
                    && kept.iter().all(|id| it.properties.contains(id))
                    && !sketch.is_some_and(|sketch| sketch.replays(&it.model.program))
            }) else {
                continue;
            };
            let Some(check) = self.trials.refute(changed, None)? else {
                break;
            };
            let attempt = Attempt {
                variant: variant.map(str::to_owned),
                settings,
                duration: None,
                check,
                needs_second: true,
            };
            let is_proved = attempt.is_proved();
            self.found.attempts.push(attempt);
            if is_proved {
                break;
            }
        }
        Ok(())
    }

    /// Adds a duration to each single setting that has failed, until a change is proved.
    fn pairs(&mut self) -> Result<(), E> {
        let singles = std::mem::take(&mut self.found.attempts);
        for attempt in singles.iter().filter(|it| it.needs_second) {
            if let ([first], false) = (&attempt.settings[..], self.has_proof()) {
                self.durations(&attempt.check, Vec::new(), Some(first))?;
            }
        }
        self.found.attempts.splice(..0, singles);
        Ok(())
    }
}

fn key_of(setting: &str) -> &str {
    setting.split_once('=').map_or(setting, |it| it.0)
}

/// Returns a broken limit that involves this key. Other broken limits are ignored, because the user's own settings may break them.
fn broken_limit<'a>(model: &'a Model, key: &str) -> Option<&'a BrokenLimit> {
    let name = key.rsplit('.').next()?;
    model
        .broken_limits
        .iter()
        .find(|it| it.parameters.iter().any(|it| it == name))
}
