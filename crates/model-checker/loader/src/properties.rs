//! Decides which properties apply to a model or to a set of jobs. A *property* is a requirement that the checker proves or refutes,
//! such as `lost-update`. A property that does not apply is called *not asked*.

use fencepost_document::SpecError;
use fencepost_document::wording::{did_you_mean, listed, quoted};
use fencepost_job_line::{Design, Harm};
use fencepost_semantics::property::{Property, PropertyId, PropertyInfo};

use crate::{Fencing, Model};

/// The properties of a model, or of jobs.
pub trait Properties {
    /// The property that a name means here.
    fn resolve(&self, id: PropertyId) -> PropertyId;

    /// The names that are valid in addition to the names of the predefined properties.
    fn declared_names(&self) -> Vec<&str>;

    /// Why nothing could violate the property, if that is so.
    fn reason_to_skip(&self, id: PropertyId) -> Option<String>;

    /// Describes the property if it is a goal, which asks whether a situation can be reached. Returns `None` otherwise.
    fn goal(&self, id: PropertyId) -> Option<PropertyInfo<'_>>;

    /// Checks that a property is predefined or declared.
    ///
    /// # Errors
    /// If not, returns what `error` makes of the title, with the valid names.
    fn check_known(
        &self,
        id: PropertyId,
        error: &dyn Fn(String) -> SpecError,
    ) -> Result<(), SpecError> {
        check_name(id, self.declared_names().into_iter(), error)
    }
}

impl Properties for Model {
    fn resolve(&self, id: PropertyId) -> PropertyId {
        id.in_program(&self.program)
    }

    fn declared_names(&self) -> Vec<&str> {
        self.program
            .properties
            .named
            .iter()
            .map(|table| &*table.name)
            .collect()
    }

    fn reason_to_skip(&self, id: PropertyId) -> Option<String> {
        self.why_inapplicable(id)
    }

    fn goal(&self, id: PropertyId) -> Option<PropertyInfo<'_>> {
        Some(PropertyInfo::new(&self.program, id)).filter(|info| info.is_goal())
    }
}

impl Properties for Design {
    fn resolve(&self, id: PropertyId) -> PropertyId {
        id
    }

    fn declared_names(&self) -> Vec<&str> {
        Harm::ALL.map(Harm::name).into()
    }

    fn reason_to_skip(&self, id: PropertyId) -> Option<String> {
        let Some(harm) = Harm::named(id.name()) else {
            return Some("this property does not apply to jobs".to_owned());
        };
        self.why_inapplicable(harm).map(String::from)
    }

    fn goal(&self, _: PropertyId) -> Option<PropertyInfo<'_>> {
        None
    }
}

impl Model {
    /// Why the property does not apply to this model, if so.
    ///
    /// A property that nothing could violate is skipped instead of being proved vacuously.
    #[must_use]
    pub fn not_asked(&self, property: Property) -> Option<String> {
        let reason = property.not_asked(&self.program)?;
        let is_off = property == Property::FalseRejection && self.fencing() == Some(Fencing::Off);
        Some(if is_off {
            "with fencing `off`, the resource never rejects a request".to_string()
        } else {
            reason
        })
    }

    /// [`Model::not_asked`] for any property.
    #[must_use]
    pub fn why_inapplicable(&self, id: PropertyId) -> Option<String> {
        let id = id.in_program(&self.program);
        match id.built_in() {
            Some(property) => self.not_asked(property),
            None => id.not_asked(&self.program),
        }
    }

    /// The model that checks one user property or `starvation`.
    #[must_use]
    pub fn select(&self, id: PropertyId) -> Option<Model> {
        Some(Model {
            program: id.select(&self.program)?,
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
        check_name(id, self.declared_names().into_iter(), error)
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
