//! [`Options`] holds the options of `fencepost check`, and turns them and the model files into
//! plans.
//!
//! A *plan* describes the check of one *configuration*, which is a model with a variant and
//! overrides. A *variant* is a named set of settings in the file, and its *expectations* are the
//! verdicts that the file says it has. An *override* is a setting from the command line. The
//! *origin* of a model is its path, as messages show it.

use std::sync::Arc;

use fencepost_document::SpecError;
use fencepost_loader::{IgnoredOption, ModelFile, Override, Properties, jobs};
use fencepost_semantics::property::PropertyId;
use serde::{Deserialize, Serialize};

use crate::job::plan::JobPlan;
use crate::plan::check_plan::CheckPlan;
use crate::plan::error::RequestError;
use crate::plan::named_properties::{self, Subjects};
use crate::plan::request::Request;

/// The options of `fencepost check` that say what to check.
#[derive(Clone, Debug, Default)]
pub struct Options {
    pub mode: Mode,
    pub variant: Option<String>,
    pub set: Vec<Override>,
    pub property: Vec<PropertyId>,
    pub accept: Vec<PropertyId>,
    pub compare: Option<String>,
    pub deny_warnings: bool,
    pub try_faults: bool,
    pub fixes: WantedFixes,
    /// Whether a check that has failed may leave its expensive properties unknown.
    pub ends_after_failure: bool,
}

/// Which configurations of a model are checked.
#[derive(Clone, Copy, Debug, Default)]
pub enum Mode {
    /// Checks one configuration if there is a variant or an override, and otherwise every variant against its expectations.
    #[default]
    Automatic,
    /// Works like `Automatic`, but also checks a named variant against its expectations.
    Expectations,
    /// Always checks one configuration.
    Configuration,
    /// Always checks one configuration, with the configured number of clients even if its variant asks for any number.
    FixedClients,
}

/// The fixes that the reports will print.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum WantedFixes {
    /// No report has a fix.
    None,
    /// A fix is printed only in a check of one configuration.
    #[default]
    OfConfiguration,
    /// A fix is also printed for variants that are all as expected, unless several models are checked.
    OfOneModel,
    /// Fixes are printed as for `OfOneModel`, but for any number of models.
    All,
}

/// The result of [`Options::plan`].
pub struct Plans {
    /// One plan for each configuration, model by model.
    pub all: Vec<Arc<CheckPlan>>,
    /// One plan for each configuration of jobs, file by file.
    pub jobs: Vec<JobPlan>,
    /// The variant of `--compare`.
    pub compared: Option<CheckPlan>,
    /// A note for each property from `--property` that a model skips.
    pub notes: Vec<String>,
}

impl Options {
    /// Plans the checks of `files`, which must not be empty. An error comes with the origin of the
    /// model that the options do not fit.
    pub fn plan(&self, files: &[&ModelFile]) -> Result<Plans, (String, RequestError)> {
        assert!(!files.is_empty(), "a check needs a model");
        let in_file = |file: &ModelFile, error| (file.origin.clone(), error);
        if files.len() > 1 && self.set.iter().any(|set| set.key() == jobs::JOBS) {
            let title = format!(
                "--job takes one lock or file at a time, and there are {}",
                files.len()
            );
            return Err(in_file(files[0], SpecError::new(title).into()));
        }
        let (mut all, mut jobs, mut notes) = (Vec::new(), Vec::new(), Vec::new());
        let mut named = vec![self.property.clone(); files.len()];
        if files.len() > 1 && !self.property.is_empty() {
            let subjects = |file: &&ModelFile| self.subjects(file).map_err(|it| in_file(file, it));
            let models: Vec<_> = files.iter().map(subjects).collect::<Result<_, _>>()?;
            named = named_properties::by_model(&models, &self.property, &mut notes)
                .map_err(|it| in_file(files[0], it.into()))?;
        }
        for (file, named) in files.iter().zip(named) {
            // None of the properties from `--property` applies to this file.
            if named.is_empty() && !self.property.is_empty() {
                continue;
            }
            if let Some(plans) = self
                .job_plans(file, &named)
                .map_err(|it| in_file(file, it))?
            {
                jobs.extend(plans.into_iter().map(|plan| JobPlan {
                    position: all.len(),
                    ..plan
                }));
            } else {
                let plans = self.plans(file, &named).map_err(|it| in_file(file, it))?;
                all.extend(plans.into_iter().map(Arc::new));
            }
        }
        let compared = self
            .compare
            .as_ref()
            .map(|variant| match (files, &all[..]) {
                ([file], [plan, ..]) => plan.compared(file, variant),
                _ => Err(RequestError::from(SpecError::new(format!(
                    "--compare takes one model at a time, and there are {}; name one file",
                    files.len()
                )))),
            });
        let compared = compared.transpose().map_err(|it| in_file(files[0], it))?;
        self.check_effects(&mut all, compared.as_ref().map(|plan| (files[0], plan)))?;
        Ok(Plans {
            all,
            jobs,
            compared,
            notes,
        })
    }

    /// Rejects an option that another key overrules, and warns about an option that nothing reads
    /// in any configuration. It is enough that an option affects the variant of `--compare`.
    fn check_effects(
        &self,
        plans: &mut [Arc<CheckPlan>],
        compared: Option<(&ModelFile, &CheckPlan)>,
    ) -> Result<(), (String, RequestError)> {
        let own = plans
            .iter()
            .filter_map(|plan| Some((plan.file.as_deref()?, &**plan)));
        let ignored = |(file, plan): (_, &CheckPlan)| {
            IgnoredOption::all(file, plan.variant.as_deref(), &plan.overrides)
        };
        // For each plan, and then for the variant of `--compare`, the options that have no effect
        // there.
        let each = Vec::from_iter(own.chain(compared).map(ignored));
        for (plan, options) in plans.iter_mut().zip(&each) {
            for option in options {
                let affects_none = each
                    .iter()
                    .all(|others| others.iter().any(|other| other.key == option.key));
                if option.is_overruled() && (affects_none || compared.is_none()) {
                    return Err((
                        plan.origin.clone(),
                        option.error().in_file(&plan.origin).into(),
                    ));
                }
                if affects_none {
                    let plan = Arc::make_mut(plan);
                    option.warn(&plan.origin, &mut plan.model);
                    plan.ignored_options.push(option.clone());
                }
            }
        }
        Ok(())
    }

    /// The configurations of a file, before any property is selected.
    fn subjects(&self, file: &ModelFile) -> Result<Subjects, RequestError> {
        let configurations = match self.job_plans(file, &[])? {
            Some(plans) => Vec::from_iter(
                plans
                    .into_iter()
                    .map(|plan| Box::new(plan.jobs.design) as Box<dyn Properties>),
            ),
            None => Vec::from_iter(
                self.plans(file, &[])?
                    .into_iter()
                    .map(|plan| Box::new(plan.model) as Box<dyn Properties>),
            ),
        };
        Ok(Subjects {
            origin: file.origin.clone(),
            configurations,
        })
    }

    fn plans(
        &self,
        file: &ModelFile,
        named: &[PropertyId],
    ) -> Result<Vec<CheckPlan>, RequestError> {
        let request = Request::new(file, &self.set, named);
        let mut plans = match (self.mode, self.variant.as_deref()) {
            (Mode::Expectations, Some(variant)) => request.expectations_of(variant)?,
            (Mode::Automatic | Mode::Expectations, variant) => request.plans(variant)?,
            (Mode::Configuration, variant) => {
                vec![request.with_any_clients(request.plan(variant)?)]
            }
            (Mode::FixedClients, variant) => vec![request.plan(variant)?],
        };
        let file = Arc::new(file.clone());
        for plan in &mut plans {
            plan.file = Some(Arc::clone(&file));
            plan.denies_warnings = self.deny_warnings;
            plan.compare.clone_from(&self.compare);
            self.check_accepted(plan)?;
            plan.accept(&self.accept);
            if self.ends_after_failure {
                plan.end_after_failure();
            }
        }
        Ok(plans)
    }

    /// The error for `--accept` in a check of all variants.
    pub(crate) fn cannot_accept(origin: &str) -> SpecError {
        let error = SpecError::new("--accept does not apply to a check of all variants");
        error
            .in_file(origin)
            .help(["choose a variant with --variant, or change the variant's `expect`"])
    }

    /// Checks that `--accept` can be used with this plan, and that the model knows each property
    /// that it names.
    fn check_accepted(&self, plan: &CheckPlan) -> Result<(), SpecError> {
        let error = |title: String| SpecError::new(title).in_file(&plan.origin);
        for id in &self.accept {
            if plan.checks_expectations() {
                return Err(Options::cannot_accept(&plan.origin));
            }
            plan.model.check_name(*id, error)?;
        }
        Ok(())
    }
}
