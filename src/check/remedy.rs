//! Derives fixes for a violation from variants that differ in exactly one setting, faults excluded.

use std::collections::BTreeMap;

use fencepost_loader::{Change, Settings, Variant};
use fencepost_semantics::property::{Property, PropertyId, PropertySet};

use super::{Configuration, Run};

/// A setting that fixes a violation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Fix {
    /// Properties that hold before the change and are violated after it.
    pub price: Vec<PropertyId>,
    pub change: Change,
}

/// A variant's settings and verdicts.
pub(crate) struct Verdicts<'a> {
    settings: &'a Settings,
    /// Whether each applicable property holds; `None` if it is unknown or a reached note.
    holds: BTreeMap<PropertyId, Option<bool>>,
}

fn holds(word: &str, is_goal: bool) -> Option<bool> {
    match word {
        "unknown" => None,
        "reached" => is_goal.then_some(true),
        word => Some(word.starts_with("proved")),
    }
}

impl<'a> Verdicts<'a> {
    pub(crate) fn found(configuration: Configuration<'a>) -> Verdicts<'a> {
        let holds = configuration.rows().map(|(run, row)| {
            let info = run.info(row);
            (info.id, holds(run.word(row), info.is_goal()))
        });
        Verdicts {
            settings: &configuration.job().settings,
            holds: holds.collect(),
        }
    }

    pub(crate) fn expected(variant: &Variant, settings: &'a Settings) -> Verdicts<'a> {
        let holds = variant
            .expectations
            .iter()
            .map(|(id, it)| (*id, holds(it.word, it.is_goal)));
        Verdicts {
            settings,
            holds: holds.collect(),
        }
    }

    pub(crate) fn holds(&self, id: PropertyId) -> Option<bool> {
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
    pub(crate) fn fixes(&self, id: PropertyId, others: &[Verdicts]) -> Vec<Fix> {
        let is_fixed = |other: &&Verdicts| match other.holds.get(&id) {
            Some(holds) => *holds == Some(true),
            // Nothing can violate a missing built-in property. Any other was just not checked.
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
        let least = prices.min_by_key(|price| price.len()).cloned();
        fixes.retain(|fix| Some(&fix.price) == least.as_ref());
        fixes
    }

    fn built_in(&self) -> VariantVerdicts<'a> {
        let asked: PropertySet = self.holds.keys().filter_map(|id| id.built_in()).collect();
        let those = |holds| {
            asked
                .iter()
                .filter(|it| self.holds((*it).into()) == Some(holds))
                .collect()
        };
        VariantVerdicts {
            settings: self.settings,
            asked,
            holds: those(true),
            violated: those(false),
        }
    }
}

/// A setting that fixes the violation of a built-in property.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Remedy {
    /// Properties that hold before the change and are violated after it.
    pub price: Vec<Property>,
    /// The setting to change.
    pub change: Change,
}

/// A variant's settings and its verdicts on the built-in properties.
#[derive(Clone, Debug)]
pub struct VariantVerdicts<'a> {
    /// The variant's settings.
    pub settings: &'a Settings,
    /// The applicable properties; the others cannot be violated.
    pub asked: PropertySet,
    /// The properties that hold in it.
    pub holds: PropertySet,
    /// The properties that are violated in it.
    pub violated: PropertySet,
}

impl<'a> VariantVerdicts<'a> {
    /// Takes the verdicts from a finished run.
    #[must_use]
    pub fn found(run: &'a Run) -> VariantVerdicts<'a> {
        Verdicts::found(Configuration::new(std::slice::from_ref(run))).built_in()
    }

    /// Takes the verdicts from the variant's expectations.
    #[must_use]
    pub fn expected(variant: &Variant, settings: &'a Settings) -> VariantVerdicts<'a> {
        Verdicts::expected(variant, settings).built_in()
    }

    /// The single-setting changes that fix the violation and break the fewest other properties.
    #[must_use]
    pub fn remedies(&self, property: Property, others: &[VariantVerdicts]) -> Vec<Remedy> {
        let others: Vec<_> = others.iter().map(VariantVerdicts::widened).collect();
        let remedy = |Fix { price, change }| Remedy {
            price: price.into_iter().filter_map(PropertyId::built_in).collect(),
            change,
        };
        self.widened()
            .fixes(property.into(), &others)
            .into_iter()
            .map(remedy)
            .collect()
    }

    fn widened(&self) -> Verdicts<'a> {
        let sets = [
            (self.asked, None),
            (self.holds, Some(true)),
            (self.violated, Some(false)),
        ];
        let holds = sets
            .into_iter()
            .flat_map(|(set, holds)| set.iter().map(move |it| (it.into(), holds)));
        Verdicts {
            settings: self.settings,
            holds: holds.collect(),
        }
    }
}
