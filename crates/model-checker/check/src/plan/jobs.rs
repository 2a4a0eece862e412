//! Makes a [`JobPlan`] for each configuration of a file of jobs.
//!
//! A *configuration* is the file with at most one variant and the `--set` overrides applied. A *variant* is a named set of settings in
//! a model file, with the verdicts that are expected for those settings. A *named lock* is a lock model that the user names beside the
//! jobs, and that is checked separately.

use std::collections::BTreeMap;
use std::sync::Arc;

use fencepost_document::SpecError;
use fencepost_job_line::Harm;
use fencepost_loader::{ModelFile, Properties, Variant, jobs};
use fencepost_semantics::property::PropertyId;

use crate::job::plan::JobPlan;
use crate::plan::error::RequestError;
use crate::plan::named_lock;
use crate::plan::options::{Mode, Options};
use crate::plan::request::overridden_text;

impl Options {
    /// Returns the plans for a file of jobs, or for `--job` beside a named lock. Returns `None` for any other model. `named` has the
    /// properties that `--property` selects.
    pub(crate) fn job_plans(
        &self,
        file: &ModelFile,
        named: &[PropertyId],
    ) -> Result<Option<Vec<JobPlan>>, RequestError> {
        let Some(named_lock::Split { jobs, lock }) =
            named_lock::split(file, self.variant.as_deref(), &self.set)?
        else {
            return file
                .has_jobs()
                .then(|| self.plans_without_lock(file, named))
                .transpose();
        };
        let of_jobs = Options {
            variant: jobs.variant,
            set: jobs.set,
            ..self.clone()
        };
        let mut plans = of_jobs.plans_without_lock(&jobs.file, named)?;
        for plan in &plans {
            named_lock::check_jobs(&lock.file, &plan.jobs.design)?;
        }
        let of_lock = Options {
            mode: Mode::FixedClients,
            variant: lock.variant,
            set: lock.set,
            ..Options::default()
        };
        let lock = of_lock
            .plan(&[&lock.file])
            .map_err(|(_, error)| error)?
            .all
            .remove(0);
        for plan in &mut plans {
            plan.named_lock = Some(Arc::clone(&lock));
        }
        Ok(Some(plans))
    }

    fn plans_without_lock(
        &self,
        file: &ModelFile,
        named: &[PropertyId],
    ) -> Result<Vec<JobPlan>, RequestError> {
        if self.try_faults || self.compare.is_some() {
            let title = "--try-faults and --compare cannot be used with jobs";
            let help = "the report on jobs already shows each fault, with and without the fix";
            return Err(SpecError::new(title).help([help]).into());
        }
        let file = &Arc::new(file.clone());
        let chosen = self
            .variant
            .as_deref()
            .map(|name| file.variant(name))
            .transpose()?;
        let has_all_variants = chosen.is_none() && self.set.is_empty() && !file.variants.is_empty();
        let plans = match self.mode {
            Mode::Expectations if chosen.is_some() => vec![self.job_plan(file, chosen, true)?],
            Mode::Automatic | Mode::Expectations if has_all_variants => {
                self.plans_of_variants(file)?
            }
            _ => vec![self.job_plan(file, chosen, false)?],
        };
        self.select(plans, named)
    }

    /// Plans each variant. As for a model, it also plans the file's own settings, unless some variant has the same settings or is
    /// expected to be safe.
    fn plans_of_variants(&self, file: &Arc<ModelFile>) -> Result<Vec<JobPlan>, RequestError> {
        let each = file
            .variants
            .iter()
            .map(|variant| self.job_plan(file, Some(variant), true));
        let (mut plans, own) = (
            each.collect::<Result<Vec<_>, _>>()?,
            self.job_plan(file, None, true)?,
        );
        let is_enough = |(variant, plan): (&Variant, &JobPlan)| {
            let violated = variant
                .expectations
                .iter()
                .filter(|(_, expectation)| !expectation.holds());
            (jobs::harms(violated.map(|(id, _)| id)) & plan.required()).is_empty()
                || file.settings(Some(&variant.name), &[]).ok() == file.settings(None, &[]).ok()
        };
        if !file.variants.iter().zip(&plans).any(is_enough) {
            plans.push(own);
        }
        Ok(plans)
    }

    /// Plans one configuration. If `checks_expectations` is true, its verdicts are compared with the variant's expectations.
    fn job_plan(
        &self,
        file: &Arc<ModelFile>,
        variant: Option<&Variant>,
        checks_expectations: bool,
    ) -> Result<JobPlan, RequestError> {
        let mut jobs = file.jobs(variant.map(|variant| &*variant.name), &self.set)?;
        let mut expectations = BTreeMap::new();
        if let Some(variant) = variant.filter(|_| checks_expectations) {
            jobs.omissions
                .extend_from_slice(&variant.impossible_expectations);
            let all = variant.expectations.iter();
            expectations
                .extend(all.filter_map(|(id, own)| Some((Harm::named(id.name())?, own.expected))));
        }
        let name = if file.argument() == jobs::IDEAL_LOCK {
            "job"
        } else {
            &file.name
        };
        let start = if jobs.place.text().origin == file.origin {
            jobs.place.line_and_column()
        } else {
            (1, 1)
        };
        Ok(JobPlan {
            name: overridden_text(&self.set, "name", name),
            summary: overridden_text(&self.set, "summary", &file.summary),
            file: Arc::clone(file),
            variant: variant.map(|variant| variant.name.clone()),
            line_and_column: variant.map_or(start, |variant| (variant.line, variant.column)),
            overrides: self.set.clone(),
            properties: jobs.design.harms(),
            jobs,
            asked_by_name: false,
            accepted: jobs::harms(&self.accept),
            expectations: checks_expectations.then_some(expectations),
            is_recorded: matches!(self.mode, Mode::Expectations),
            denies_warnings: self.deny_warnings,
            named_lock: None,
            position: 0,
        })
    }

    /// Checks the names of `--property` and `--accept`, and leaves out the variants to which no named property applies.
    fn select(
        &self,
        mut plans: Vec<JobPlan>,
        named: &[PropertyId],
    ) -> Result<Vec<JobPlan>, RequestError> {
        let first = &plans[0];
        let error = |title: String| SpecError::new(title).in_file(&first.file.origin);
        if first.checks_expectations() && !self.accept.is_empty() {
            return Err(Options::cannot_accept(&first.file.origin).into());
        }
        for id in named.iter().chain(&self.accept) {
            first.jobs.design.check_known(*id, &error)?;
        }
        for id in named {
            let reasons = plans
                .iter()
                .map(|plan| plan.jobs.design.reason_to_skip(*id));
            if let Some(mut reasons) = reasons.collect::<Option<Vec<_>>>() {
                return Err(RequestError::NotApplicable(
                    first.name.clone(),
                    *id,
                    reasons.remove(0),
                ));
            }
        }
        if !named.is_empty() {
            for plan in &mut plans {
                (plan.properties, plan.asked_by_name) =
                    (plan.properties & jobs::harms(named), true);
            }
            plans.retain(|plan| !plan.properties.is_empty());
        }
        Ok(plans)
    }
}
