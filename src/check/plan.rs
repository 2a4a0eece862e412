//! Expands a model file and command-line options into jobs: configuration, properties and pass criterion.

use std::collections::BTreeMap;
use std::fmt;

use fencepost_language::document::{Override, SpecError};
use fencepost_loader::{Expected, Model, ModelFile, Settings};
use fencepost_semantics::property::{Property, PropertySet};

/// One configuration of a model, ready to check.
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
                "error: `--property {}` cannot be checked in `{model}`: {reason}, so nothing could \
                 violate it; omit it, or choose a configuration in which it can fail",
                property.name()
            ),
        }
    }
}

impl std::error::Error for PlanError {}

/// Plans the jobs for one model file.
///
/// By default, every variant is checked against its expectations. With a variant or overrides, or if the
/// file has no variants, there is one job, as in [`one_world`]. Properties selected by name are checked
/// in every variant to which they apply.
///
/// # Errors
/// If an override is invalid, the variant does not exist, or a selected property applies nowhere.
pub fn plan(
    file: &ModelFile,
    variant: Option<&str>,
    overrides: &[Override],
    by_name: &[Property],
) -> Result<Vec<Job>, PlanError> {
    if variant.is_some() || !overrides.is_empty() || file.variants.is_empty() {
        return Ok(vec![one_world(file, variant, overrides, by_name)?]);
    }
    Request {
        file,
        overrides,
        by_name,
        one_world: false,
    }
    .all_variants()
}

/// Plans a single configuration, which passes if no deciding property is violated.
///
/// # Errors
/// As [`plan`].
pub fn one_world(
    file: &ModelFile,
    variant: Option<&str>,
    overrides: &[Override],
    by_name: &[Property],
) -> Result<Job, PlanError> {
    Request {
        file,
        overrides,
        by_name,
        one_world: true,
    }
    .one_world(variant)
}

struct Request<'a> {
    file: &'a ModelFile,
    overrides: &'a [Override],
    by_name: &'a [Property],
    /// In a single configuration, every selected property must apply.
    one_world: bool,
}

impl Request<'_> {
    fn one_world(&self, variant: Option<&str>) -> Result<Job, PlanError> {
        let model = self.file.model(variant, self.overrides)?;
        let asked = self.applicable_properties(&model)?;
        let decides = |property: &Property| {
            !property.is_note() && (!self.by_name.is_empty() || model.decides(*property))
        };
        let deciding = asked.iter().copied().filter(decides).collect();
        Ok(self.job(
            variant,
            model,
            asked,
            PassCriterion::Properties { deciding },
        ))
    }

    fn all_variants(&self) -> Result<Vec<Job>, PlanError> {
        let mut jobs = Vec::new();
        let mut inapplicable = None;
        for variant in &self.file.variants {
            let model = self.file.model(Some(&variant.name), &[])?;
            match self.applicable_properties(&model) {
                Ok(asked) => {
                    let judge = PassCriterion::Expectations(variant.expect.clone());
                    jobs.push(Job {
                        settings: self.file.settings(Some(&variant.name), &[])?,
                        ..self.job(Some(&variant.name), model, asked, judge)
                    });
                }
                Err(vacuous) => inapplicable = Some(vacuous),
            }
        }
        match inapplicable {
            Some(vacuous) if jobs.is_empty() => Err(vacuous),
            _ => Ok(jobs),
        }
    }

    /// The applicable properties, restricted to the selected ones if there are any.
    fn applicable_properties(&self, model: &Model) -> Result<Vec<Property>, PlanError> {
        let applies = |property: &Property| model.not_asked(*property).is_none();
        let wanted = if self.by_name.is_empty() {
            &Property::ALL[..]
        } else {
            self.by_name
        };
        let asked: Vec<_> = wanted.iter().copied().filter(applies).collect();
        let with_reason = |property: &Property| Some((*property, model.not_asked(*property)?));
        match self.by_name.iter().find_map(with_reason) {
            Some((property, reason)) if asked.is_empty() || self.one_world => {
                let model = self.file.name.clone();
                Err(PlanError::Vacuous {
                    model,
                    property,
                    reason,
                })
            }
            _ => Ok(asked),
        }
    }

    fn job(
        &self,
        variant: Option<&str>,
        model: Model,
        asked: Vec<Property>,
        judge: PassCriterion,
    ) -> Job {
        let described = variant.and_then(|name| self.file.variant(name).ok());
        let (line, column) = described.map_or((1, 1), |variant| (variant.line, variant.column));
        Job {
            name: self.file.name.clone(),
            summary: self.file.summary.clone(),
            origin: self.file.origin.clone(),
            argument: self.file.argument().to_string(),
            variant: variant.map(str::to_string),
            line,
            column,
            overrides: self.overrides.to_vec(),
            settings: Settings::default(),
            model,
            asked,
            asked_by_name: !self.by_name.is_empty(),
            judge,
        }
    }
}
