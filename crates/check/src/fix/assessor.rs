//! [`Assessor`]: the verdicts of candidates, without checking a configuration twice.

use fencepost_loader::Settings;
use fencepost_search::STATES_PER_ZONE;
use fencepost_search::meter::{Meter, Purpose};
use fencepost_semantics::property::PropertyId;

use super::effect::Assessments;
use super::trials::Trials;
use crate::plan::{CheckPlan, CheckPlanExt, EarlyEnd};
use crate::result::CheckResult;
use crate::session::SearchError;

pub(super) fn weight(plan: &CheckPlan) -> usize {
    plan.model
        .program
        .timing
        .as_ref()
        .map_or(1, |_| STATES_PER_ZONE)
}

pub(super) struct Assessor<'a> {
    /// By the settings, and whether any number of clients was asked for.
    done: Vec<((Settings, bool), Assessments)>,
    trials: Trials<'a, SearchError>,
    has_begun_pauses: bool,
    /// That of the check whose fix is sought.
    pub(super) meter: Meter,
}

impl<'a> Assessor<'a> {
    /// It reuses the results of the variants among `checks`.
    pub(super) fn new(checks: &[CheckResult], trials: Trials<'a, SearchError>) -> Self {
        let key = |plan: &CheckPlan| (plan.settings.clone(), plan.has_any_clients());
        let variants = checks.iter().filter(|it| it.plan.checks_expectations());
        let done = Vec::from_iter(variants.map(|it| (key(&it.plan), Assessments::of(it))));
        Assessor {
            done,
            trials,
            has_begun_pauses: false,
            meter: Meter::default(),
        }
    }

    /// Restores the whole effort, but only once.
    pub(super) fn begin_pauses(&mut self) {
        if !std::mem::replace(&mut self.has_begun_pauses, true) {
            self.trials.begin_question();
        }
    }

    /// The results for the plan's properties. `settings` are those of its configuration.
    /// After a violation among `decisive`, the others may be unfinished.
    pub(super) fn check(
        &mut self,
        plan: &CheckPlan,
        settings: &Settings,
        decisive: Vec<PropertyId>,
    ) -> Assessments {
        let key = (settings.clone(), plan.has_any_clients());
        let same = self.done.iter().filter(|(known, _)| *known == key);
        let mut same = same.filter_map(|(_, known)| known.only(&plan.properties));
        let is_refuted = |known: &Assessments| known.violated().any(|id| decisive.contains(&id));
        if let Some(known) = same.find(|known| !known.has_ended_early || is_refuted(known)) {
            return known;
        }
        let mut trial = plan.clone().metered(&self.meter, Some(Purpose::Fix));
        trial.early_end = Some(EarlyEnd {
            decisive,
            states: 0,
        });
        let assessments = match self.trials.check(trial, weight(plan)) {
            Ok(Some(check)) => Assessments::of(&check),
            _ => Assessments::unfinished(&plan.properties),
        };
        self.done.push((key, assessments.clone()));
        assessments
    }
}
