//! The released methods of a query.

use fencepost_search::Task;
use fencepost_semantics::property::{Property, PropertyId, carrier};

use crate::search::{Query, QueryExt};

impl Query {
    /// The name of a property in the released types.
    #[must_use]
    pub fn carrier(&self, id: PropertyId) -> Property {
        carrier::of(self.check(id)).expect("every released property has a carrier")
    }

    /// What to ask of a released engine.
    #[must_use]
    pub fn task(&self) -> Task {
        let Task { program, asked } = self.keyed_task();
        Task {
            program,
            asked: asked.iter().collect(),
        }
    }
}
