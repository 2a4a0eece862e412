//! Which properties a model requires: by its keys `require` and `accept`, or by default.
//!
//! A violation of a *required* property fails the check. A violation of a *note* is only reported. A *blind write* is a write whose
//! value does not depend on an earlier read, and a *grant* is a period in which the lock service has given the lock to one client.

pub(crate) mod accepted;
pub(crate) mod overlap;

use std::sync::Arc;

use fencepost_document::SpecError;
use fencepost_document::fields::Field;
use fencepost_document::node::Node;
use fencepost_language::program::mode::UnlockedWrites;
use fencepost_semantics::property::{Property, PropertyId, has_blind_write};

use crate::{Model, Properties};

impl Model {
    /// The properties whose violation means that data is corrupted or an effect is repeated.
    pub const HARM: [Property; 5] = [
        Property::StaleOverwrite,
        Property::LostUpdate,
        Property::StaleRead,
        Property::DuplicateEffect,
        Property::StaleDecision,
    ];

    /// Whether a violation, or an unreachable goal, fails a check in which no property is selected by name.
    ///
    /// That is so for all but [notes](Model::is_note) and what the model accepts.
    #[must_use]
    pub fn requires(&self, id: PropertyId) -> bool {
        !self.is_note(id) && !self.accepted.contains(&id)
    }

    /// Whether a violation is only informational in this model.
    ///
    /// With `require`, that is so for every property that it leaves out. Otherwise it is so for `unlocked-write`, and
    /// for `belief-overlap` where its harm is checked.
    #[must_use]
    pub fn is_note(&self, id: PropertyId) -> bool {
        match (&self.required, id.built_in()) {
            (Some(listed), _) => !listed.contains(&id),
            (None, Some(Property::BeliefOverlap)) => self.excuses_overlap(),
            (None, property) => property.is_some_and(Property::is_note),
        }
    }

    /// Returns the model in which only a blind write without a grant violates `unlocked-write`. The absence of these writes is
    /// required by default. Returns `None` if the model lists its requirements, accepts the property, or has no blind write.
    #[must_use]
    pub fn forbidding_writes_without_grant(&self) -> Option<Model> {
        self.forbids_writes_without_grant().then(|| {
            let mut model = self.clone();
            Arc::make_mut(&mut model.program).mode.unlocked_writes =
                UnlockedWrites::ForbiddenWithoutGrant;
            model
        })
    }

    /// Whether there is [such a model](Model::forbidding_writes_without_grant).
    #[must_use]
    pub fn forbids_writes_without_grant(&self) -> bool {
        self.required.is_none()
            && !self.accepted.contains(&Property::UnlockedWrite.into())
            && has_blind_write(&self.program)
    }

    /// The properties that `require` lists; empty without the key.
    #[must_use]
    pub fn listed_requirements(&self) -> &[PropertyId] {
        self.required.as_deref().unwrap_or_default()
    }

    /// The model with these requirements in place of its own.
    #[must_use]
    pub fn requiring(mut self, properties: &[PropertyId]) -> Model {
        let required = properties.iter().map(|id| id.in_program(&self.program));
        self.required = Some(required.collect());
        self.accepted.clear();
        self
    }

    /// The lists that keep the meaning of a short form when it is expanded.
    pub(super) fn requirements_when_expanded(&self) -> [(&'static str, Vec<PropertyId>); 2] {
        let required = self.listed_requirements().to_vec();
        [("require", required), ("accept", self.accepted.clone())]
    }

    /// Applies the `require` key of the document, if it has one.
    pub(super) fn with_requirements(mut self, root: &Node) -> Result<Model, SpecError> {
        let mut omissions = Vec::new();
        self.required = listed(root, &self, &mut omissions)?.or(self.required);
        self.omissions.append(&mut omissions);
        Ok(self)
    }

    /// Marks the model as incomplete if a required property cannot be checked, so that the check cannot pass.
    pub(crate) fn check_requirement(&mut self, id: PropertyId, node: &Node) {
        self.omissions.extend(unchecked(self, id, node));
    }
}

/// The properties of the key `require`, if the document has that key. Adds an omission for each property that cannot be checked.
pub(crate) fn listed(
    root: &Node,
    subject: &dyn Properties,
    omissions: &mut Vec<SpecError>,
) -> Result<Option<Vec<PropertyId>>, SpecError> {
    let Some(entry) = root.entry("require") else {
        return Ok(None);
    };
    let nodes = field(&entry.node).list("properties such as `\"lost-update\"`")?;
    let listed = nodes.iter().map(|node| named(subject, &field(node)));
    let listed: Vec<_> = listed.collect::<Result<_, _>>()?;
    let reason = |id: &PropertyId| Some(format!("`{id}`: {}", subject.reason_to_skip(*id)?));
    if let Some(reasons) = listed.iter().map(reason).collect::<Option<Vec<_>>>() {
        let title = "no required property applies to this model";
        let error = SpecError::at(&entry.node.place, title, "the check could never fail");
        let error = reasons.into_iter().fold(error, SpecError::note);
        return Err(error.help(["list a property that applies, or leave out `require`"]));
    }
    omissions.extend(
        listed
            .iter()
            .zip(nodes)
            .filter_map(|(id, node)| unchecked(subject, *id, node)),
    );
    Ok(Some(listed))
}

fn unchecked(subject: &dyn Properties, id: PropertyId, node: &Node) -> Option<SpecError> {
    let title = format!("`{id}` is required, but cannot be checked");
    Some(
        SpecError::at(&node.place, title, subject.reason_to_skip(id)?).help([
            "add to the model what this property needs, or remove the property from `require`",
            "to require different properties in one variant, put `require` in the `set` of that \
             variant",
        ]),
    )
}

/// The property that an entry of `require` or `accept` names.
fn named(subject: &dyn Properties, field: &Field<'_>) -> Result<PropertyId, SpecError> {
    let id = subject.resolve(PropertyId::from_name(field.text()?));
    subject.check_known(id, &|title| {
        SpecError::at(&field.node.place, title, "unknown property")
    })?;
    Ok(id)
}

fn field(node: &Node) -> Field<'_> {
    Field {
        path: "require".into(),
        node,
    }
}
