//! Derives fixes from the verdicts that the variants of a model expect, without any search. These
//! fixes are valid if a check has confirmed the expectations.
//!
//! A *variant* is a named set of settings in a model file. If two variants differ in one setting
//! and only the first has a violation, that setting is a fix. The *price* of a fix is the list of
//! properties that it breaks. A *goal* is a property whose situation must be reachable, and a
//! *note* is a property whose situation is only reported.

use std::collections::BTreeMap;

use fencepost_loader::{Change, ExpectedVerdict, Settings, Variant};
use fencepost_semantics::property::PropertyId;

/// A setting that fixes a violation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Fix {
    /// Properties that hold before the change and are violated after it.
    pub price: Vec<PropertyId>,
    pub change: Change,
}

/// A variant's settings and verdicts.
pub struct Verdicts<'a> {
    pub(crate) settings: &'a Settings,
    /// Whether each applicable property holds; `None` if it is unknown or a reached note.
    pub(crate) holds: BTreeMap<PropertyId, Option<bool>>,
}

impl<'a> Verdicts<'a> {
    pub fn expected(variant: &Variant, settings: &'a Settings) -> Verdicts<'a> {
        let holds = variant.expectations.iter().map(|(id, it)| {
            let holds = match it.expected.verdict {
                // For a goal, a proof means that the goal is never reached.
                ExpectedVerdict::Proved | ExpectedVerdict::ProvedWithinBounds => Some(!it.is_goal),
                ExpectedVerdict::Violated => Some(false),
                ExpectedVerdict::Reached => it.is_goal.then_some(true),
                ExpectedVerdict::Unknown => None,
            };
            (*id, holds)
        });
        Verdicts {
            settings,
            holds: holds.collect(),
        }
    }

    pub fn holds(&self, id: PropertyId) -> Option<bool> {
        *self.holds.get(&id)?
    }

    pub(crate) fn violated(&self) -> impl Iterator<Item = PropertyId> {
        self.holds
            .keys()
            .copied()
            .filter(|id| self.holds(*id) == Some(false))
    }

    /// Single-setting changes that lead to a variant with the same faults and without the violation.
    /// Only changes that break the fewest other properties are returned.
    pub fn fixes(&self, id: PropertyId, others: &[Verdicts]) -> Vec<Fix> {
        let is_fixed = |other: &&Verdicts| match other.holds.get(&id) {
            Some(holds) => *holds == Some(true),
            // A built-in property is missing only if nothing can violate it. Any other missing
            // property was just not checked.
            None => id.built_in().is_some(),
        };
        let fix = |other: &Verdicts| {
            let mut changes = self.settings.changes_to(other.settings);
            let change = changes.pop_if(|change| !change.is_of_faults())?;
            let price = other
                .violated()
                .filter(|it| self.holds(*it) == Some(true))
                .collect();
            changes.is_empty().then_some(Fix { price, change })
        };
        let mut fixes: Vec<_> = others.iter().filter(is_fixed).filter_map(fix).collect();
        fixes.sort();
        fixes.dedup();
        let prices = fixes.iter().map(|fix| &fix.price);
        let lowest = prices.min_by_key(|price| price.len()).cloned();
        fixes.retain(|fix| Some(&fix.price) == lowest.as_ref());
        fixes
    }
}
