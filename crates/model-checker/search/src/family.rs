//! A [`Family`] is a group of acceptance conditions whose union can be checked under client
//! symmetry.
//!
//! An *acceptance condition* describes the cycles, or *loops*, that violate a liveness property. It
//! tests *facts*, which are bits of a state, and *marks*, which are bits of a transition. With
//! *client symmetry*, states that differ only in the names of clients are stored once, so the
//! search cannot test a condition about one particular client. It tests the union of the
//! corresponding conditions of all clients instead.

use fencepost_document::collections::OrderBy;
use fencepost_semantics::next_state::AcceptanceCondition;
use fencepost_semantics::property::CheckId;

/// Conditions that differ only in `with`, the facts that every state of the loop must have, and in
/// the contents of their `fair` entries. A family is never empty.
#[derive(Debug)]
pub(crate) struct Family<'a>(pub(crate) Vec<&'a AcceptanceCondition>);

impl<'a> Family<'a> {
    /// Groups conditions into families. The families that allow every state come first, because
    /// they take longest.
    pub(crate) fn all(loops: &'a [AcceptanceCondition]) -> Vec<Family<'a>> {
        let key = |it: &'a AcceptanceCondition| {
            (it.property, it.without, it.never, &it.each, it.fair.len())
        };
        let mut families: Vec<Family<'a>> = Vec::new();
        for condition in loops {
            let is_like = |family: &&mut Family<'a>| key(family.0[0]) == key(condition);
            match families.iter_mut().find(is_like) {
                Some(family) => family.0.push(condition),
                None => families.push(Family(vec![condition])),
            }
        }
        families.order_by(|family| family.0[0].needs_facts());
        families
    }

    pub(crate) fn property(&self) -> CheckId {
        self.0[0].property
    }

    /// The first member, with each `fair` entry widened to the union over all members.
    pub(crate) fn union(&self) -> AcceptanceCondition {
        let mut union = self.0[0].clone();
        for member in &self.0 {
            // Each entry is a pair of a mask of marks and a mask of facts.
            for (all, (marks, facts)) in union.fair.iter_mut().zip(&member.fair) {
                *all = (all.0 | marks, all.1 | facts);
            }
        }
        union
    }
}
