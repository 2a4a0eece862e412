//! A [`DerivedCheck`] asks whether a property holds in a changed version of the user's model.
//!
//! The tables of faults, the search for a fix and `--try-faults` only list the changes to try, and word the results.
//! [`Session::check_derived`] limits the search, counts its work on a *meter*, and remembers its result.
//!
//! An *omission* is something that a model must still state before it can pass. *Progress* properties say that the clients' work
//! finishes. A model *in ticks* has no real durations.

pub(crate) mod limits;
mod side_by_side;

use std::sync::Arc;

use fencepost_document::SpecError;
use fencepost_loader::{IgnoredOption, ModelFile, Override, Settings};
use fencepost_search::Fast;
use fencepost_search::meter::Purpose;
use fencepost_semantics::property::PropertyId;

use crate::plan::check_plan::{CheckPlan, EarlyEnd};
use crate::plan::request::Request;
use crate::run::budget::limited;
use crate::run::search::is_progress;
use crate::run::session::{Backend, Session, answer};
use crate::verdict::assessment::Assessment;
use crate::verdict::searched::Searched;
use limits::StateLimit;

pub(crate) use side_by_side::Task;

/// Why a derived check has no result, if its search has failed.
pub(crate) const FAILED_SEARCH: &str = "the search had an internal error";

pub(crate) struct DerivedCheck<'a> {
    /// The changed model and its properties, with the meter of the check that it serves.
    pub plan: CheckPlan,
    /// The properties whose violation ends the check early.
    pub decisive: Vec<PropertyId>,
    /// The label of the work.
    pub purpose: Purpose,
    /// The limit of the check. If it is a shared total, the states that the check spends are subtracted from it.
    pub limit: &'a mut StateLimit,
}

impl CheckPlan {
    /// This check with further settings, for the configured number of clients.
    pub(crate) fn with_settings(
        &self,
        file: &ModelFile,
        settings: &[String],
    ) -> Result<CheckPlan, SpecError> {
        let plan = self.with_settings_despite_omissions(file, settings)?;
        let omission = plan.model.omissions_beyond(&self.model).next().cloned();
        omission.map_or(Ok(plan), Err)
    }

    /// Plans this check with further settings, even if the settings leave something in the model without effect.
    pub(crate) fn with_settings_despite_omissions(
        &self,
        file: &ModelFile,
        settings: &[String],
    ) -> Result<CheckPlan, SpecError> {
        let mut overrides = match &self.any_clients {
            Some(family) => family
                .member(self.model.program.clients.len())
                .map(|(_, own)| own)?,
            None => self.overrides.clone(),
        };
        for setting in settings {
            let setting = Override::parse(setting)?;
            overrides.retain(|own| own.key() != setting.key());
            overrides.push(setting);
        }
        let (variant, named) = (self.variant.as_deref(), self.named_properties());
        // A command that repeats this check would be refused with an option that the settings overrule.
        for option in IgnoredOption::overruled(file, variant, &overrides) {
            overrides.retain(|own| own.key() != option.key);
        }
        let model = file
            .model(variant, &overrides)
            .map_err(fencepost_loader::first)?;
        let variant = variant.and_then(|name| file.variant(name).ok());
        let mut plan = Request::new(file, &overrides, named).plan_for(variant, model);
        plan.extent = self.extent;
        Ok(plan.metered(&self.meter, None))
    }
}

impl Session {
    /// The result for the plan's properties, or the reason why there is none.
    ///
    /// The limit on states always stops a search at the same point, so a single process gives a model in ticks one thread.
    pub(crate) fn check_derived(
        &mut self,
        derived: DerivedCheck<'_>,
    ) -> Result<Searched, &'static str> {
        if let Some(known) = self.recall(&derived.plan, &derived.decisive) {
            return Ok(known);
        }
        let (mut plan, limit) = (derived.plan, derived.limit);
        // A derived check takes nothing that a later verdict may need.
        if self.budget.is_reserved() || limit.states == 0 {
            return Err("the limit on states has been used up");
        }
        plan.meter = plan.meter.part(Some(derived.purpose));
        plan.early_end = Some(EarlyEnd {
            decisive: derived.decisive,
            states: 0,
        });
        let mut engine = match self.backend {
            Backend::Fast(engine) => engine,
            Backend::Interpreted(_) | Backend::Cluster(..) => Fast::default(),
        };
        if plan.model.program.timing.is_none() {
            engine.threads = 1;
        }
        let (weight, mut spent) = (limits::weight(&plan), 0);
        let for_progress = limit.for_progress.take();
        // `users` holds the limits that the user has set.
        let check = self.budget.run_one(plan, |query, users| {
            let states = match users.states.zip(limit.shares) {
                Some((most, shares)) => most.saturating_sub(users.spent.states) / shares,
                None if limit.is_total => (limit.states / weight).saturating_sub(spent),
                None => limit.states,
            };
            let is_about_progress = !query.properties.is_empty()
                && (query.properties.iter()).all(|id| id.built_in().is_some() && is_progress(*id));
            let states = for_progress
                .filter(|_| is_about_progress)
                .map_or(states, |most| most.min(states));
            let (mut query, limits) = (query.clone(), limited(users, states));
            query.hints.demand.total_states =
                (limit.per_check).and_then(|states| limited(users, states).states);
            (query.hints.finishes_levels, query.hints.counts_comparisons) = (true, true);
            // No report shows the counterexample of a derived check.
            query.hints.revisits_last = true;
            let found = match &self.backend {
                Backend::Cluster(..) => self.backend.answer(&query, &limits, self.show_progress),
                _ => answer(&engine, &query, &limits, self.show_progress),
            };
            if let Ok(Ok(search)) = &found {
                spent += search.found.statistics.states;
            }
            found
        });
        let check = check.map_err(|_| FAILED_SEARCH)?;
        if limit.is_total {
            let spent = check.statistics().states.saturating_mul(weight);
            limit.states = check
                .cut_off()
                .map_or(limit.states.saturating_sub(spent), |_| 0);
        }
        self.remember(&check);
        Ok(check)
    }

    /// Lets derived checks reuse this result.
    pub(crate) fn remember(&mut self, check: &Searched) {
        self.remembered
            .push(Arc::new(check.only(&check.plan.properties)));
    }

    /// The result for the plan's properties, if one that is remembered answers it.
    pub(crate) fn recall(&self, plan: &CheckPlan, decisive: &[PropertyId]) -> Option<Searched> {
        let known = (self.remembered.iter()).find(|known| known.answers(plan, decisive))?;
        Some(known.only(&plan.properties))
    }
}

impl Searched {
    /// Whether these verdicts come from a check of the plan's model that has finished each property, or has violated a decisive property.
    fn answers(&self, plan: &CheckPlan, decisive: &[PropertyId]) -> bool {
        let other = &self.plan;
        let of = |id| {
            Some(Assessment::of(
                self.properties.get(id)?,
                self.cut_off().is_some(),
            ))
        };
        let is_finished = |id| of(id).is_some_and(|found| found != Assessment::Unfinished);
        let is_violated = |id| of(id) == Some(Assessment::Violated);
        // Equal programs are not enough for a variant, which has its own rules for passing, or for any number of clients.
        let is_same = || {
            if other.checks_expectations() || other.has_any_clients() {
                other.settings == plan.settings && plan.settings != Settings::default()
            } else {
                other.model.program == plan.model.program
            }
        };
        (&other.origin, other.has_any_clients()) == (&plan.origin, plan.has_any_clients())
            && (decisive.iter().any(is_violated) || plan.properties.iter().all(is_finished))
            && is_same()
    }
}
