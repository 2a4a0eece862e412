//! Where the notes of older formats differ from today's.

use fencepost_semantics::property::{Property, PropertyId};

use crate::model::Required;
use crate::{Fencing, Model};

impl Model {
    /// `on` and `strict` allow lost updates, and `cas` allows stale overwrites and false rejections.
    pub(super) fn is_beyond_rule(&self, id: PropertyId) -> bool {
        matches!(
            (&self.required, id.built_in()),
            (
                Required::Default(Some(Fencing::On | Fencing::Strict)),
                Some(Property::LostUpdate)
            ) | (
                Required::Default(Some(Fencing::Cas)),
                Some(Property::StaleOverwrite | Property::FalseRejection)
            )
        )
    }

    /// Whether the property is a note by default; `None` if the format follows today's rule.
    pub(super) fn is_note_in_older_format(
        &self,
        id: PropertyId,
        rule: Option<Fencing>,
    ) -> Option<bool> {
        match (self.format.number, id.built_in()) {
            (..=3, Some(Property::BeliefOverlap)) => Some(rule.is_some()),
            (4, Some(Property::BeliefOverlap)) => Some(self.checks_harm()),
            (..=4, _) if id.is_leak(&self.program) => Some(true),
            _ => None,
        }
    }

    /// Whether the property is required only because the file is older than format 4.
    #[must_use]
    pub fn requires_by_older_format(&self, id: PropertyId) -> bool {
        id == Property::BeliefOverlap.into()
            && self.format.predates_require()
            && self.requires(id)
            && self.checks_harm()
    }
}
