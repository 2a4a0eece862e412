//! Expands a model file and command-line options into jobs: configuration, properties and pass criterion.

use std::collections::BTreeMap;
use std::fmt;

use fencepost_language::document::{Override, SpecError};
use fencepost_loader::{Expected, Model, ModelFile, Settings, Variant};
use fencepost_semantics::property::{Property, PropertyId, PropertySet, carrier};

/// One search of a model configuration: for its built-in properties, or for one [selected](Job::selected) property.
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
    /// The user property, or `starvation`, that the job checks. `asked` then holds only its [`carrier`].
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

    pub(crate) fn checks_expectations(&self) -> bool {
        matches!(self.judge, PassCriterion::Expectations(_))
    }
}

/// The condition under which a check passes.
#[derive(Clone, Debug)]
pub enum PassCriterion {
    /// Every verdict matches the model file's expectation.
    Expectations(BTreeMap<Property, Expected>),
    /// No deciding property is violated.
    Properties {
        /// The deciding properties: those selected by name, otherwise the fencing rule's guarantees.
        deciding: PropertySet,
    },
}

/// Why jobs could not be planned.
#[derive(Debug)]
pub enum PlanError {
    /// One or more errors in the model file or overrides.
    Spec(Vec<SpecError>),
    /// A property selected by name does not apply to the model.
    Vacuous {
        /// The name of the model.
        model: String,
        /// The selected property.
        property: Property,
        /// Why the property cannot be violated.
        reason: String,
    },
}

impl From<SpecError> for PlanError {
    fn from(error: SpecError) -> PlanError {
        PlanError::Spec(vec![error])
    }
}

impl From<Vec<SpecError>> for PlanError {
    fn from(errors: Vec<SpecError>) -> PlanError {
        PlanError::Spec(errors)
    }
}

impl PlanError {
    /// Renders the error, optionally in colour.
    #[must_use]
    pub fn render(&self, color: bool) -> String {
        match self {
            PlanError::Spec(errors) => rendered(errors, color),
            PlanError::Vacuous { .. } => self.to_string(),
        }
    }
}

/// Renders errors, separated by blank lines.
#[must_use]
pub fn rendered(errors: &[SpecError], color: bool) -> String {
    let errors: Vec<_> = errors.iter().map(|error| error.render(color)).collect();
    errors.join("\n\n")
}

impl fmt::Display for PlanError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            PlanError::Spec(errors) => f.write_str(&rendered(errors, false)),
            PlanError::Vacuous {
                model,
                property,
                reason,
            } => write!(
                f,
                "error: {}",
                inapplicable(model, (*property).into(), reason)
            ),
        }
    }
}

impl std::error::Error for PlanError {}

fn inapplicable(model: &str, property: PropertyId, reason: &str) -> String {
    format!(
        "`--property {property}` cannot be checked in `{model}`: {reason}, so nothing could violate it; omit it, \
         or choose a configuration in which it can fail"
    )
}

/// Why a [`Request`] cannot be planned.
#[derive(Debug)]
#[non_exhaustive]
pub enum RequestError {
    /// An error in the model, the overrides or a property's name.
    Spec(Vec<SpecError>),
    /// The name of the model, a requested property that does not apply to it, and the reason.
    NotApplicable(String, PropertyId, String),
}

impl From<SpecError> for RequestError {
    fn from(error: SpecError) -> RequestError {
        RequestError::Spec(vec![error])
    }
}

impl From<Vec<SpecError>> for RequestError {
    fn from(errors: Vec<SpecError>) -> RequestError {
        RequestError::Spec(errors)
    }
}

impl From<RequestError> for PlanError {
    fn from(error: RequestError) -> PlanError {
        match error {
            RequestError::Spec(errors) => PlanError::Spec(errors),
            RequestError::NotApplicable(model, id, reason) => match id.built_in() {
                Some(property) => PlanError::Vacuous {
                    model,
                    property,
                    reason,
                },
                None => SpecError::new(inapplicable(&model, id, &reason)).into(),
            },
        }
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

/// What to check in one model file.
#[derive(Debug)]
pub struct Request<'a> {
    file: &'a ModelFile,
    overrides: &'a [Override],
    by_name: &'a [PropertyId],
}

impl<'a> Request<'a> {
    /// Without `by_name`, every applicable property is checked, but `starvation` only where it is expected.
    #[must_use]
    pub fn new(
        file: &'a ModelFile,
        overrides: &'a [Override],
        by_name: &'a [PropertyId],
    ) -> Request<'a> {
        Request {
            file,
            overrides,
            by_name,
        }
    }

    /// Plans the check of every variant against its expectations, skipping those to which no named property
    /// applies. With a variant or overrides, or if the file has no variants, plans one
    /// [`configuration`](Request::configuration).
    ///
    /// # Errors
    /// If an override is invalid, the variant does not exist, or a named property is unknown or applies nowhere.
    pub fn jobs(&self, variant: Option<&str>) -> Result<Vec<Job>, RequestError> {
        if variant.is_some() || !self.overrides.is_empty() || self.file.variants.is_empty() {
            return self.configuration(variant);
        }
        let variants = self.file.variants.iter();
        let models: Vec<_> = variants
            .clone()
            .map(|it| self.file.model(Some(&it.name), &[]))
            .collect::<Result<_, _>>()?;
        for id in self.by_name {
            if models
                .iter()
                .all(|model| id.declaration(&model.program).is_none())
            {
                self.check_name(&models[0], *id)?;
            }
        }
        let mut jobs = Vec::new();
        for (variant, model) in variants.zip(&models) {
            let settings = self.file.settings(Some(&variant.name), &[])?;
            for job in self.searches(Some(variant), model) {
                let expected = match job.selected() {
                    None => variant.expect.clone(),
                    Some(id) => job
                        .asked
                        .iter()
                        .copied()
                        .zip(variant.expectations.get(&id).and_then(|it| it.expected))
                        .collect(),
                };
                jobs.push(Job {
                    settings: settings.clone(),
                    judge: PassCriterion::Expectations(expected),
                    ..job
                });
            }
        }
        if jobs.is_empty() {
            models
                .iter()
                .rev()
                .try_for_each(|model| self.check_applicable(model))?;
        }
        Ok(jobs)
    }

    /// Plans a single configuration, which passes if no deciding property is violated. There is at least one job.
    ///
    /// # Errors
    /// As [`Request::jobs`]. Every named property must apply.
    pub fn configuration(&self, variant: Option<&str>) -> Result<Vec<Job>, RequestError> {
        let model = self.file.model(variant, self.overrides)?;
        self.check_applicable(&model)?;
        let variant = variant.map(|name| self.file.variant(name)).transpose()?;
        Ok(self.searches(variant, &model))
    }

    fn check_name(&self, model: &Model, id: PropertyId) -> Result<(), SpecError> {
        model.check_name(id, |title| SpecError::new(title).in_file(&self.file.origin))
    }

    fn check_applicable(&self, model: &Model) -> Result<(), RequestError> {
        for id in self.by_name {
            self.check_name(model, *id)?;
            if let Some(reason) = model.why_inapplicable(*id) {
                return Err(RequestError::NotApplicable(
                    self.file.name.clone(),
                    *id,
                    reason,
                ));
            }
        }
        Ok(())
    }

    /// One job for the built-in properties, then one for each other property.
    fn searches(&self, variant: Option<&Variant>, model: &Model) -> Vec<Job> {
        let expectation = |id| variant.and_then(|variant| variant.expectations.get(&id));
        let is_checked = |id: PropertyId| {
            let is_wanted = match self.by_name {
                [] => id != PropertyId::Starvation || expectation(id).is_some(),
                named => named.contains(&id),
            };
            is_wanted && model.why_inapplicable(id).is_none()
        };
        let own_search = |id| {
            let mut model = model.select(id)?;
            let asked = carrier::asked(&model.program);
            match expectation(id).filter(|_| self.overrides.is_empty()) {
                Some(it) if it.expected.is_some() => model.expected = asked,
                Some(_) => model.expected_unknown = asked,
                None => {}
            }
            Some(self.job(variant, model, asked.iter().collect()))
        };
        let others = [PropertyId::Starvation]
            .into_iter()
            .chain(PropertyId::stated_in(&model.program));
        let mut jobs: Vec<_> = others
            .filter(|id| is_checked(*id))
            .filter_map(own_search)
            .collect();
        let mut built_in = match self.by_name {
            [] => Property::ALL.to_vec(),
            named => named.iter().filter_map(|id| id.built_in()).collect(),
        };
        built_in.retain(|it| is_checked((*it).into()));
        // A job without properties is reported as an empty check.
        if !built_in.is_empty() || (jobs.is_empty() && self.by_name.is_empty()) {
            jobs.insert(0, self.job(variant, model.clone(), built_in));
        }
        jobs
    }

    fn job(&self, variant: Option<&Variant>, model: Model, asked: Vec<Property>) -> Job {
        let all_decide = !self.by_name.is_empty() || model.program.properties.selected.is_some();
        let decides = |it: &Property| !it.is_note() && (all_decide || model.decides(*it));
        let deciding = asked.iter().copied().filter(decides).collect();
        let (line, column) = variant.map_or((1, 1), |variant| (variant.line, variant.column));
        Job {
            name: self.file.name.clone(),
            summary: self.file.summary.clone(),
            origin: self.file.origin.clone(),
            argument: self.file.argument().to_string(),
            variant: variant.map(|it| it.name.clone()),
            line,
            column,
            overrides: self.overrides.to_vec(),
            settings: Settings::default(),
            model,
            asked,
            asked_by_name: !self.by_name.is_empty(),
            judge: PassCriterion::Properties { deciding },
        }
    }
}
