//! Decides which built-in properties do not apply to a system of actors.
//!
//! The user writes a *mapping* from the steps of the actors to *events*, which say what a step means for the lock, such as a
//! grant or a write. A built-in property is not checked if no step has the events that it needs. A property that is checked, but
//! whose situation never arises, is reported as *vacuous*.

use crate::event::Kind;
use crate::plan::{Plan, Property};
use crate::semantics::property::BuiltIn;

impl Plan {
    /// Whether the property is not applicable: the user has not named it, and no step so far has produced its events.
    pub(crate) fn is_unasked(&self, property: &Property) -> bool {
        let Property::BuiltIn(property) = property else {
            return false;
        };
        let has = |is_wanted| self.machine.handlers.has_event(is_wanted);
        let has_events = match property {
            BuiltIn::BeliefOverlap => has(Kind::is_work),
            // A mapping that never produces an event is a mistake. The properties stay checked, so that their vacuous verdicts
            // reveal it.
            _ if !has(|_| true) => true,
            BuiltIn::GrantOverlap | BuiltIn::DoubleGrant => has(Kind::is_lease),
            BuiltIn::TokenOrder => has(|kind| matches!(kind, Kind::Token(_))),
            BuiltIn::StaleOverwrite => has(Kind::is_write),
            // Reads without any write are a mistake too, so `lost-update` stays checked in that case.
            BuiltIn::LostUpdate => {
                has(|kind| matches!(kind, Kind::Write(_)))
                    || (has(|kind| matches!(kind, Kind::Read(_))) && !has(Kind::is_write))
            }
        };
        !has_events && !self.has_named_properties
    }
}
