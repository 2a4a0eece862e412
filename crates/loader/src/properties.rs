//! Which properties apply to a model.

use std::sync::Arc;

use fencepost_document::SpecError;
use fencepost_document::wording::{did_you_mean, listed, quoted};
use fencepost_job::Harm;
use fencepost_semantics::property::{Property, PropertyId};

use crate::jobs;
use crate::{Fencing, Model};

impl Model {
    /// Why the property does not apply to this model, if so.
    ///
    /// A property that nothing could violate is skipped instead of being proved vacuously.
    #[must_use]
    pub fn not_asked(&self, property: Property) -> Option<String> {
        let reason = property.not_asked(&self.program)?;
        let is_off = property == Property::FalseRejection && self.fencing() == Some(Fencing::Off);
        Some(match is_off {
            true => "with fencing `off` the resource refuses nothing".to_string(),
            false => reason,
        })
    }

    /// [`Model::not_asked`] for any property.
    #[must_use]
    pub fn why_inapplicable(&self, id: PropertyId) -> Option<String> {
        let id = id.in_program(&self.program);
        match (&self.jobs, id.built_in()) {
            (Some(translation), _) => {
                let reason = Harm::named(id.name())
                    .map_or(Some("jobs have no such harm"), |harm| {
                        harm.why_inapplicable(&translation.design.jobs)
                    });
                reason.map(String::from)
            }
            (None, Some(property)) => self.not_asked(property),
            (None, None) => id.not_asked(&self.program),
        }
    }

    /// The model that checks one user property or `starvation`.
    #[must_use]
    pub fn select(&self, id: PropertyId) -> Option<Model> {
        let mut program = id.select(&self.program)?;
        if let Some((translation, harm)) = self.jobs.as_ref().zip(Harm::named(id.name())) {
            jobs::omit_other_harms(Arc::make_mut(&mut program), translation, harm);
        }
        Some(Model {
            program,
            ..self.clone()
        })
    }

    /// Checks that a property is predefined or declared.
    ///
    /// # Errors
    /// If not, returns what `error` makes of the title, with the valid names.
    pub fn check_name(
        &self,
        id: PropertyId,
        error: impl FnOnce(String) -> SpecError,
    ) -> Result<(), SpecError> {
        let declared = self
            .program
            .properties
            .named
            .iter()
            .map(|table| &*table.name);
        let harms = self.jobs.iter().flat_map(|_| Harm::ALL.map(Harm::name));
        check_name(id, declared.chain(harms), error)
    }
}

/// See [`Model::check_name`].
pub(super) fn check_name<'a>(
    id: PropertyId,
    declared: impl Iterator<Item = &'a str>,
    error: impl FnOnce(String) -> SpecError,
) -> Result<(), SpecError> {
    let mut names: Vec<&str> = PropertyId::predefined().map(PropertyId::name).collect();
    names.extend(declared.filter(|name| PropertyId::from_name(name).built_in().is_none()));
    if names.contains(&id.name()) {
        return Ok(());
    }
    Err(error(format!("there is no property {}", quoted(id.name())))
        .note(format!("the properties are {}", listed(&names, "and")))
        .help(did_you_mean(id.name(), names)))
}
