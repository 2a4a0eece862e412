//! Released methods that take a `Property`. In a model that is specialised for another property, it stands for that one.

use fencepost_semantics::property::{Property, PropertyInfo};

use crate::Model;

impl Model {
    /// [`Model::is_note`] for a built-in property, or the carrier of a selected one.
    #[must_use]
    pub fn notes(&self, property: Property) -> bool {
        self.is_note(PropertyInfo::of(&self.program, property).id)
    }

    /// [`Model::requires`] for a built-in property, or the carrier of a selected one.
    #[must_use]
    pub fn decides(&self, property: Property) -> bool {
        self.requires(PropertyInfo::of(&self.program, property).id)
    }
}
