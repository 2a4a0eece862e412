//! The acceptance conditions that are checked on an automaton, with and without client symmetry.
//!
//! An *acceptance condition* describes the cycles that violate a liveness property.
//!
//! The *automaton* is the graph that is searched for a model with real durations, and a *location*
//! is one of its nodes. *Facts* are the bits of a location that the conditions test. With *client
//! symmetry*, states that differ only in the names of clients are stored once, so a condition
//! cannot refer to one particular client. The *product* is the model together with the *monitors*
//! that detect violations.

use fencepost_semantics::interpreter::Product;
use fencepost_semantics::next_state::AcceptanceCondition;
use fencepost_semantics::property::CheckId;

use super::automaton::Automaton;
use crate::family::Family;

/// An acceptance condition, or the union of a [`Family`].
pub(super) struct Condition {
    /// The acceptance condition. Its field `with` is ignored, because `withs` replaces it.
    pub(super) rest: AcceptanceCondition,
    /// An allowed location has all facts of one of these masks.
    withs: Vec<u64>,
}

impl Condition {
    /// The conditions that can be checked on an automaton.
    pub(super) fn of(automaton: &Automaton, property: CheckId) -> Option<Vec<Condition>> {
        if automaton.renames_clients() {
            Condition::symmetric(&automaton.product, property)
        } else {
            Some(Condition::exact(&automaton.product, property))
        }
    }

    /// The conditions for a search without client symmetry. An execution violates the property if
    /// and only if it meets one of these conditions.
    pub(super) fn exact(product: &Product, property: CheckId) -> Vec<Condition> {
        let own = product
            .acceptance()
            .into_iter()
            .filter(|it| it.property == property);
        own.map(|rest| Condition {
            withs: vec![rest.with],
            rest,
        })
        .collect()
    }

    /// Returns conditions that do not distinguish between clients, such that each violation meets
    /// at least one of them. Returns `None` if the property does not have such conditions.
    pub(super) fn symmetric(product: &Product, property: CheckId) -> Option<Vec<Condition>> {
        let monitors = product.monitors();
        // A thread at any pace can be arbitrarily slow. Each such thread has a fairness condition
        // of its own.
        let has_fairness = product.world.program.kinds.iter().any(|it| it.any_pace);
        if property.is_user() || monitors.names_clients() || has_fairness {
            return None;
        }
        // The relaxed conditions are weaker versions that do not distinguish between clients.
        let [relaxed, exact] = [monitors.relaxed_acceptance(), monitors.acceptance()]
            .map(|all| Vec::from_iter(all.into_iter().filter(|it| it.property == property)));
        let members = if relaxed.is_empty() {
            // A renaming may swap two entries of one condition, which a union does not cover.
            exact.iter().all(|it| it.fair.len() <= 1).then_some(exact)?
        } else {
            relaxed
        };
        let union = |family: &Family<'_>| Condition {
            rest: family.union(),
            withs: family.0.iter().map(|it| it.with).collect(),
        };
        Some(Family::all(&members).iter().map(union).collect())
    }

    /// Whether a cycle may pass a location with these facts.
    pub(super) fn allows(&self, facts: u64) -> bool {
        facts & self.rest.without == 0 && self.withs.iter().any(|it| it & !facts == 0)
    }
}
