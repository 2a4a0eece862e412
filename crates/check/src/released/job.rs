//! [`Job`]: one query of a [`CheckPlan`], and the functions that plan jobs.
//!
//! A job names its properties by the released enum [`Property`], which has no variant for a user's property, `starvation`
//! or `leaked-lock`. Each of those gets a job of its own, whose program is specialised for it. There a built-in property,
//! its *carrier*, stands for it: `GrantOverlap` for a user's safety property, for example.

use std::collections::BTreeMap;

use fencepost_document::SpecError;
use fencepost_language::settings::Override;
use fencepost_loader::{Expected, Model, ModelFile, Settings};
use fencepost_semantics::property::{CheckId, Property, PropertyId, PropertyInfo, PropertySet};

use crate::plan::{CheckPlan, Criterion};
use crate::plan_error::{PlanError, RequestError};
use crate::request::Request;
use crate::search::{Method, Query, QueryExt};

/// One search of a model configuration: for its built-in properties, or for one [selected](Job::selected) property.
///
/// `leaked-lock` is no [`Property`], so `asked` lacks it. [`Run::of`](super::Run::of) checks it all the same.
#[derive(Clone, Debug)]
pub struct Job {
    /// The name of the model.
    pub name: String,
    /// The model's one-line summary.
    pub summary: String,
    /// Where the model was read from.
    pub origin: String,
    /// The command-line argument that selects the model.
    pub argument: String,
    /// The variant, if one was chosen.
    pub variant: Option<String>,
    /// The 1-based line of the variant in the model file, or 1 without a variant.
    pub line: usize,
    /// The 1-based column in that line.
    pub column: usize,
    /// Command-line overrides, in order.
    pub overrides: Vec<Override>,
    /// The variant's settings, for comparing variants. Empty unless expectations are checked.
    pub settings: Settings,
    /// The model with the variant and overrides applied.
    pub model: Model,
    /// The properties to check.
    pub asked: Vec<Property>,
    /// Whether the properties were selected by name.
    pub asked_by_name: bool,
    /// The condition for passing.
    pub judge: PassCriterion,
}

impl Job {
    /// The user property, or `starvation`, that the job checks. `asked` then holds only its carrier.
    #[must_use]
    pub fn selected(&self) -> Option<PropertyId> {
        PropertyId::selected_in(&self.model.program)
    }

    /// Whether `next` is a later search of the same configuration.
    #[must_use]
    pub fn is_continued_by(&self, next: &Job) -> bool {
        (&self.origin, &self.variant) == (&next.origin, &next.variant)
            && self
                .overrides
                .iter()
                .map(Override::argument)
                .eq(next.overrides.iter().map(Override::argument))
            && self.model.program.properties.selected < next.model.program.properties.selected
    }

    pub(crate) fn query(&self) -> Query {
        let properties = self.asked.iter().map(|it| self.id(*it));
        Query::new(self.model.clone(), properties.collect())
    }

    fn new(plan: &CheckPlan, query: &Query) -> Job {
        let selected = PropertyId::selected_in(&query.model.program);
        // `None` for the properties of other jobs.
        let released_name = |id: &PropertyId| match selected {
            Some(selected) => (*id == selected).then(|| query.carrier(selected)),
            None => id.built_in(),
        };
        let mut model = query.model.clone();
        model.expected = plan.expected.iter().filter_map(released_name).collect();
        model.expected_unknown = plan
            .expected_unknown
            .iter()
            .filter_map(released_name)
            .collect();
        model.must_not_leak = selected.is_none()
            && query.checks().contains(CheckId::LeakedLock)
            && plan.must_hold(PropertyId::LEAKED_LOCK);
        Job {
            name: plan.name.clone(),
            summary: plan.summary.clone(),
            origin: plan.origin.clone(),
            argument: plan.argument.clone(),
            variant: plan.variant.clone(),
            line: plan.line,
            column: plan.column,
            overrides: plan.overrides.clone(),
            settings: plan.settings.clone(),
            model,
            asked: query.properties.iter().filter_map(released_name).collect(),
            asked_by_name: plan.asked_by_name,
            judge: match &plan.criterion {
                Criterion::Expectations(all) => PassCriterion::Expectations(
                    all.iter()
                        .filter_map(|(id, it)| Some((released_name(id)?, *it)))
                        .collect(),
                ),
                Criterion::Deciding(all) => PassCriterion::Properties {
                    deciding: all.iter().filter_map(released_name).collect(),
                },
            },
        }
    }

    /// The job for `leaked-lock`, if this one needs that to hold.
    pub(super) fn for_leaks(&self) -> Option<Job> {
        let plan = self.model.must_not_leak.then(|| CheckPlan {
            properties: vec![PropertyId::LEAKED_LOCK],
            criterion: Criterion::Deciding([PropertyId::LEAKED_LOCK].into()),
            ..self.plan()
        })?;
        Job::all_of(&plan).pop()
    }
}

#[easy_ext::ext(JobExt)]
pub impl Job {
    /// The property that a member of `asked` stands for.
    fn id(&self, property: Property) -> PropertyId {
        PropertyInfo::of(&self.model.program, property).id
    }

    fn all_of(plan: &CheckPlan) -> Vec<Job> {
        plan.queries().iter().map(|it| Job::new(plan, it)).collect()
    }

    /// The plan that consists of this job alone.
    fn plan(&self) -> CheckPlan {
        let ids = |set: PropertySet| set.iter().map(|it| self.id(it)).collect();
        CheckPlan {
            any_clients: None,
            file: None,
            compare: None,
            steps: fencepost_search::Steps::Faster,
            early_end: None,
            omits_overlap: false,
            ignored_options: Vec::new(),
            method: Method::Ordinary,
            meter: Default::default(),
            name: self.name.clone(),
            summary: self.summary.clone(),
            origin: self.origin.clone(),
            argument: self.argument.clone(),
            variant: self.variant.clone(),
            variant_summary: None,
            line: self.line,
            column: self.column,
            overrides: self.overrides.clone(),
            settings: self.settings.clone(),
            model: self.model.clone(),
            properties: self.query().properties,
            asked_by_name: self.asked_by_name,
            criterion: match &self.judge {
                PassCriterion::Expectations(all) => Criterion::Expectations(
                    all.iter().map(|(key, it)| (self.id(*key), *it)).collect(),
                ),
                PassCriterion::Properties { deciding } => Criterion::Deciding(ids(*deciding)),
            },
            expected: ids(self.model.expected),
            expected_unknown: ids(self.model.expected_unknown),
            expected_vacuous: std::collections::BTreeSet::new(),
            accepted: Vec::new(),
            denies_warnings: false,
        }
    }
}

/// The condition under which a check passes.
#[derive(Clone, Debug)]
pub enum PassCriterion {
    /// Every verdict matches the model file's expectation.
    Expectations(BTreeMap<Property, Expected>),
    /// No deciding property is violated.
    Properties {
        /// The deciding properties: those selected by name, otherwise those that the model requires.
        deciding: PropertySet,
    },
}

impl Request<'_> {
    /// The jobs of [`Request::plans`].
    ///
    /// # Errors
    /// As [`Request::plans`].
    pub fn jobs(&self, variant: Option<&str>) -> Result<Vec<Job>, RequestError> {
        Ok(self.plans(variant)?.iter().flat_map(Job::all_of).collect())
    }

    /// The jobs of [`Request::plan`]. There is at least one.
    ///
    /// # Errors
    /// As [`Request::plan`].
    pub fn configuration(&self, variant: Option<&str>) -> Result<Vec<Job>, RequestError> {
        Ok(Job::all_of(&self.plan(variant)?))
    }
}

/// [`Request::jobs`], where only built-in properties can be named.
///
/// # Errors
/// As [`Request::jobs`].
pub fn plan(
    file: &ModelFile,
    variant: Option<&str>,
    overrides: &[Override],
    by_name: &[Property],
) -> Result<Vec<Job>, PlanError> {
    let by_name: Vec<_> = by_name.iter().copied().map(PropertyId::from).collect();
    Ok(Request::new(file, overrides, &by_name).jobs(variant)?)
}

/// [`Request::configuration`], for built-in properties only.
///
/// # Errors
/// As [`plan`], and if the job would leave out a property that has a search of its own.
pub fn one_world(
    file: &ModelFile,
    variant: Option<&str>,
    overrides: &[Override],
    by_name: &[Property],
) -> Result<Job, PlanError> {
    let by_name: Vec<_> = by_name.iter().copied().map(PropertyId::from).collect();
    let mut jobs = Request::new(file, overrides, &by_name).configuration(variant)?;
    match jobs.iter().find_map(Job::selected) {
        None => Ok(jobs.remove(0)),
        Some(id) => Err(
            SpecError::new(format!("`one_world` cannot check the property `{id}`"))
                .in_file(&file.origin)
                .help(["use `fencepost::Checker`, or name the built-in properties to check"])
                .into(),
        ),
    }
}
