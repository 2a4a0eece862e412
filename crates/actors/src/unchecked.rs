//! Which built-in properties are not checked, because no step has their events.

use crate::event::Kind;
use crate::plan::{Plan, Property};
use crate::semantics::property::BuiltIn;

impl Plan {
    /// Whether nothing asks for the property: neither the user nor any step so far.
    pub(crate) fn is_unasked(&self, property: &Property) -> bool {
        let Property::BuiltIn(property) = property else {
            return false;
        };
        let has = |is_wanted| self.machine.handlers.has_event(is_wanted);
        let has_events = match property {
            BuiltIn::BeliefOverlap => has(Kind::is_work),
            // A mapping that never gives an event is a mistake, which a vacuous property shows.
            _ if !has(|_| true) => true,
            BuiltIn::GrantOverlap | BuiltIn::DoubleGrant => has(Kind::is_lease),
            BuiltIn::TokenOrder => has(|kind| matches!(kind, Kind::Token(_))),
            BuiltIn::StaleOverwrite => has(Kind::is_write),
            // So are reads that no write ever follows.
            BuiltIn::LostUpdate => {
                has(|kind| matches!(kind, Kind::Write(_)))
                    || (has(|kind| matches!(kind, Kind::Read(_))) && !has(Kind::is_write))
            }
        };
        !has_events && !self.has_named_properties
    }
}
