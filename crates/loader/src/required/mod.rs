//! Which properties a model requires: by its keys `require` and `accept`, or by default.

pub(crate) mod accepted;
mod older_files;
pub(crate) mod overlap;
mod released;

use fencepost_document::SpecError;
use fencepost_document::fields::Field;
use fencepost_document::help::{Change, Help};
use fencepost_document::node::{Entry, Node};
use fencepost_semantics::property::{Property, PropertyId};

use crate::Model;
use crate::model::Required;

impl Model {
    /// The properties that show whether data or effects come to harm.
    pub const HARM: [Property; 4] = [
        Property::StaleOverwrite,
        Property::LostUpdate,
        Property::StaleRead,
        Property::DuplicateEffect,
    ];

    /// Whether a violation, or an unreachable goal, fails a check in which no property is selected by name.
    ///
    /// That is so for all but [notes](Model::is_note) and what the model accepts. In an older file,
    /// a built-in fencing rule accepts what it does not guarantee.
    #[must_use]
    pub fn requires(&self, id: PropertyId) -> bool {
        !self.is_note(id) && !self.accepted.contains(&id) && !self.is_beyond_rule(id)
    }

    /// Whether a violation is only informational in this model.
    ///
    /// With `require`, that is so for every property that it leaves out. Otherwise it is so for `unlocked-write`, and
    /// for `belief-overlap` where its harm is checked.
    #[must_use]
    pub fn is_note(&self, id: PropertyId) -> bool {
        let by_default = || match id.built_in() {
            Some(Property::BeliefOverlap) => self.excuses_overlap(),
            property => property.is_some_and(Property::is_note),
        };
        match &self.required {
            Required::Listed(listed) => !listed.contains(&id),
            Required::Default(rule) => self
                .is_note_in_older_format(id, *rule)
                .unwrap_or_else(by_default),
        }
    }

    /// The properties that `require` lists; empty without the key.
    #[must_use]
    pub fn listed_requirements(&self) -> &[PropertyId] {
        match &self.required {
            Required::Listed(listed) => listed,
            Required::Default(_) => &[],
        }
    }

    /// The model with these requirements in place of its own. `unlocked-write` stays a note.
    #[must_use]
    pub fn requiring(mut self, properties: &[PropertyId]) -> Model {
        let can_decide = |id: &PropertyId| !id.built_in().is_some_and(Property::is_note);
        self.required = Required::Listed(properties.iter().copied().filter(can_decide).collect());
        self.accepted.clear();
        self
    }

    /// The lists that keep the meaning of a short form when it is expanded.
    pub(super) fn requirements_when_expanded(&self) -> [(&'static str, Vec<PropertyId>); 2] {
        let built_in = Property::ALL
            .map(PropertyId::from)
            .into_iter()
            .chain([PropertyId::LEAKED_LOCK]);
        let asked =
            built_in.filter(|id| self.why_inapplicable(*id).is_none() && !self.is_note(*id));
        let (required, tolerated): (Vec<_>, Vec<_>) =
            asked.partition(|id| !self.is_beyond_rule(*id));
        let is_listed = tolerated.is_empty() || self.format.predates_require();
        let required = if is_listed {
            self.listed_requirements().to_vec()
        } else {
            required
        };
        [("require", required), ("accept", self.accepted.clone())]
    }

    /// Applies the `require` key of the document, if it has one.
    pub(super) fn with_requirements(mut self, root: &Node) -> Result<Model, SpecError> {
        let Some(entry) = root.entry("require") else {
            return Ok(self);
        };
        self.needs_format(entry, 4)?;
        let nodes = field(&entry.node).list("properties such as `\"lost-update\"`")?;
        let listed = nodes.iter().map(|node| self.requirement(node));
        let listed: Vec<_> = listed.collect::<Result<_, _>>()?;
        let reason = |id: &PropertyId| Some(format!("`{id}`: {}", self.why_inapplicable(*id)?));
        if let Some(reasons) = listed.iter().map(reason).collect::<Option<Vec<_>>>() {
            let title = "no required property applies to this model";
            let error = SpecError::at(&entry.node.place, title, "every check would pass");
            let error = reasons.into_iter().fold(error, SpecError::note);
            return Err(error.help(["list a property that applies, or leave out `require`"]));
        }
        for (id, node) in listed.iter().zip(nodes) {
            self.check_requirement(*id, node)?;
        }
        self.required = Required::Listed(listed);
        Ok(self)
    }

    fn needs_format(&self, entry: &Entry, number: u16) -> Result<(), SpecError> {
        if self.format.number >= number {
            return Ok(());
        }
        let title = format!("`{}` needs format {number}", entry.key);
        let label = format!("this file has format {}", self.format.number);
        Err(
            SpecError::at(&entry.key_place, title, label).help([Help::new(
                Change::SetTopLevelKey,
                "put `{}` at the top of the file",
                &[&format!("format = {number}")],
            )]),
        )
    }

    fn requirement(&self, node: &Node) -> Result<PropertyId, SpecError> {
        let id = PropertyId::from_name(field(node).text()?);
        self.check_name(id, |title| {
            SpecError::at(&node.place, title, "unknown property")
        })?;
        if id.built_in().is_some_and(Property::is_note) {
            let error = SpecError::at(&node.place, format!("`{id}` cannot be required"), "a note");
            return Err(error.help([format!("expect `{id} = \"proved\"` in a variant instead")]));
        }
        Ok(id)
    }
}

fn field(node: &Node) -> Field<'_> {
    Field {
        path: "require".into(),
        node,
    }
}
