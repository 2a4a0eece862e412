//! The errors that keep a check from being planned, such as an input that does not load.
//!
//! *Planning* turns the model files and options into a list of configurations to search. An
//! *override* is a setting that the user changes on the command line.

use std::fmt;

use fencepost_document::SpecError;
use fencepost_semantics::property::{Property, PropertyId};

/// Why a check could not be planned.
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

/// Why a [`Request`](crate::Request) cannot be planned.
#[derive(Debug)]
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

/// An input that could not be loaded.
#[derive(Debug)]
pub struct LoadError {
    /// The path of the input, or the argument if it does not name any input.
    pub origin: String,
    /// The errors in the input, in source order.
    pub errors: Vec<SpecError>,
}
