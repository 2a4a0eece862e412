//! Decides when a violation of `belief-overlap` is *tolerated*, which means that it is reported but does not fail the check. The
//! rules are the same as for model files.
//!
//! `belief-overlap` is violated when two clients believe that they hold the lock at the same time. That matters if it damages the
//! data, which the *data properties* `stale-overwrite` and `lost-update` detect. The code calls these two properties `HARMS`. An
//! *event* says what a step of an actor means for the lock, such as a write. A property is *vacuous* if the situation that it is
//! about never arises.

use crate::plan::{Plan, Property};
use crate::report::Verdict;
use crate::semantics::property::BuiltIn;

impl Plan {
    pub(crate) fn checks(&self, property: BuiltIn) -> bool {
        self.checked().any(|checked| checked.is(property))
    }

    /// Whether the user has defined a property named `belief-overlap`, which replaces the built-in property.
    pub(crate) fn has_own_belief_overlap(&self) -> bool {
        let mut own = self
            .properties
            .iter()
            .filter(|property| !property.is_built_in());
        own.any(|property| property.name() == BuiltIn::BeliefOverlap.name())
    }

    /// Whether the check can still pass after a violation of the property with this name.
    pub(crate) fn may_tolerate(&self, name: &str) -> bool {
        name == BuiltIn::BeliefOverlap.name()
            && !self.has_named_properties
            && self.checks(BuiltIn::BeliefOverlap)
            && BuiltIn::HARMS.into_iter().any(|harm| self.checks(harm))
    }

    /// Whether any step so far has produced the events that one of the checked data properties needs.
    pub(crate) fn has_data(&self) -> bool {
        let is_harm = |property: &Property| BuiltIn::HARMS.iter().any(|harm| property.is(*harm));
        self.checked()
            .any(|property| is_harm(property) && !self.is_unasked(property))
    }

    /// Whether a data property would reveal the damage that two simultaneous holders cause. A proof of `stale-overwrite` alone
    /// shows nothing if no write is ever rejected, because both holders' writes may just arrive in order.
    pub(crate) fn shows_harm(&self, verdict: impl Fn(BuiltIn) -> Option<Verdict>) -> bool {
        BuiltIn::HARMS.into_iter().any(|harm| match verdict(harm) {
            None | Some(Verdict::Vacuous) => false,
            Some(Verdict::Proved) if harm == BuiltIn::StaleOverwrite => {
                self.machine.handlers.refuses_a_write()
            }
            Some(_) => true,
        })
    }
}

impl Property {
    pub(crate) fn is(&self, property: BuiltIn) -> bool {
        matches!(self, Property::BuiltIn(own) if *own == property)
    }
}
