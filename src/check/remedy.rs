//! Derives fixes for a violation from variants that differ in exactly one setting, faults excluded.

use fencepost_loader::{Change, ExpectedVerdict, Settings, Variant};
use fencepost_search::Verdict;
use fencepost_semantics::property::{Property, PropertySet};

use super::Run;

/// A setting that fixes a violation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Remedy {
    /// Properties that hold before the change and are violated after it.
    pub price: Vec<Property>,
    /// The setting to change.
    pub change: Change,
}

/// A variant's settings and verdicts.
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
        let rows = || run.rows.iter();
        let holds = rows().filter(|row| {
            let verdict = &row.verdict;
            matches!(verdict, Verdict::Proved | Verdict::ProvedWithin(_))
        });
        let violated = rows().filter(|row| matches!(row.verdict, Verdict::Violated(_)));
        VariantVerdicts {
            settings: &run.job.settings,
            asked: rows().map(|row| row.property).collect(),
            holds: holds.map(|row| row.property).collect(),
            violated: violated.map(|row| row.property).collect(),
        }
    }

    /// Takes the verdicts from the variant's expectations.
    #[must_use]
    pub fn expected(variant: &Variant, settings: &'a Settings) -> VariantVerdicts<'a> {
        let of = |wanted: &[ExpectedVerdict]| {
            let expected = variant.expect.iter();
            let expected = expected.filter(|(_, expected)| wanted.contains(&expected.verdict));
            expected.map(|(property, _)| *property).collect()
        };
        VariantVerdicts {
            settings,
            asked: variant.expect.keys().copied().collect(),
            holds: of(&[ExpectedVerdict::Proved, ExpectedVerdict::ProvedWithinBounds]),
            violated: of(&[ExpectedVerdict::Violated]),
        }
    }

    /// Single-setting changes that lead to a variant with the same faults and without the violation.
    /// Only changes that break the fewest other properties are returned.
    #[must_use]
    pub fn remedies(&self, property: Property, others: &[VariantVerdicts]) -> Vec<Remedy> {
        let is_fixed = |other: &&VariantVerdicts| {
            other.holds.contains(property) || !other.asked.contains(property)
        };
        let remedy = |other: &VariantVerdicts| {
            let mut changes = self.settings.changes_to(other.settings);
            let change = changes.pop_if(|change| !change.is_of_faults())?;
            changes.is_empty().then(|| Remedy {
                price: self.newly_violated_in(other),
                change,
            })
        };
        let mut fixes: Vec<_> = others.iter().filter(is_fixed).filter_map(remedy).collect();
        fixes.sort();
        fixes.dedup();
        let prices = fixes.iter().map(|fix| &fix.price);
        let least = prices.min_by_key(|price| price.len()).cloned();
        fixes.retain(|fix| Some(&fix.price) == least.as_ref());
        fixes
    }

    fn newly_violated_in(&self, other: &VariantVerdicts) -> Vec<Property> {
        let lost = self.holds.iter();
        lost.filter(|it| other.violated.contains(*it)).collect()
    }
}
