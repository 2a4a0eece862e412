//! [`VariantVerdicts`]: the fixes for a violation, for built-in properties only.

use fencepost_document::collections::IntoTree;
use fencepost_loader::{Change, Settings, Variant};
use fencepost_semantics::property::{Property, PropertyId, PropertySet};

use super::run::Run;
use super::search::Verdict;
use crate::fix::{Fix, Verdicts};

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
        let holds = run.rows.iter().map(|row| {
            let holds = match row.verdict {
                Verdict::Proved | Verdict::ProvedWithin(_) => Some(true),
                Verdict::Violated(_) => Some(false),
                Verdict::Reached(_) | Verdict::Unknown(_) => None,
            };
            (run.info(row).id, holds)
        });
        let (settings, holds) = (&run.job.settings, holds.into_map());
        VariantVerdicts::of(&Verdicts { settings, holds }, settings)
    }

    /// Takes the verdicts from the variant's expectations.
    #[must_use]
    pub fn expected(variant: &Variant, settings: &'a Settings) -> VariantVerdicts<'a> {
        VariantVerdicts::of(&Verdicts::expected(variant, settings), settings)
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

    fn of(all: &Verdicts, settings: &'a Settings) -> VariantVerdicts<'a> {
        let asked: PropertySet = all.holds.keys().filter_map(|id| id.built_in()).collect();
        let those = |holds| {
            asked
                .iter()
                .filter(|it| all.holds((*it).into()) == Some(holds))
                .collect()
        };
        VariantVerdicts {
            settings,
            asked,
            holds: those(true),
            violated: those(false),
        }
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
