//! What is asked of a model, and what decides a check of it.

use fencepost_semantics::property::Property;

use crate::{Fencing, Model};

impl Model {
    /// Why the property says nothing about this model, or `None` if it does.
    ///
    /// A property that nothing in the model could violate is not "proved"; it is not asked.
    #[must_use]
    pub fn not_asked(&self, property: Property) -> Option<String> {
        let reason = property.not_asked(&self.program)?;
        let is_off = property == Property::FalseRejection && self.fencing() == Some(Fencing::Off);
        Some(match is_off {
            true => "with fencing `off` the resource refuses nothing".to_string(),
            false => reason,
        })
    }

    /// Whether what violates the property is a note in this model: worth knowing, and no failure.
    ///
    /// That two clients believe at the same instant is a note under every fencing rule: with leases and
    /// pauses it cannot be avoided, and what it does at the resource is judged there.
    #[must_use]
    pub fn notes(&self, property: Property) -> bool {
        let is_unavoidable = property == Property::BeliefOverlap && self.fencing().is_some();
        property.is_note() || is_unavoidable
    }

    /// Whether a violation fails a check in which no property was asked for by name.
    ///
    /// The lock service has to keep its own promises, and the resource those of its rule. Without
    /// fencing, and with the wrong fence `ask`, the lock alone is relied on to protect the resource
    /// from both kinds of corruption. `on` and `strict` promise that no stale write lands on top of a
    /// newer one, and nothing about lost updates. `cas` promises that no update is lost, and neither
    /// an order of grants nor that a live holder's write succeeds. `reads` and `owner` promise
    /// everything at the resource. A model without a fencing rule has to keep everything that is asked
    /// of it. What the model [notes](Model::notes) never fails it.
    #[must_use]
    pub fn decides(&self, property: Property) -> bool {
        if self.notes(property) {
            return false;
        }
        let Some(fencing) = self.fencing() else {
            return true;
        };
        match property {
            Property::StaleOverwrite | Property::FalseRejection => fencing != Fencing::Cas,
            Property::LostUpdate => !matches!(fencing, Fencing::On | Fencing::Strict),
            _ => true,
        }
    }
}
