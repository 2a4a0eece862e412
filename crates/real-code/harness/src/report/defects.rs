//! Groups the findings of `test` by defect. A *defect* is a named mistake of a lock library or a program, such as `unchecked-release`.
//!
//! A *schedule* is the work and the faults of one run, and an *example* is a violation of a property with the schedule that shows
//! it. The `rules` decide which findings fail the test. The *expectations file* (`--expect`) lists the findings that the user
//! expects.

use std::collections::{BTreeSet, HashSet};

use fencepost_document::collections::OrderBy;

use super::Report;
use super::rules::Standing;
use crate::defect::Defect;
use crate::findings::Example;

/// Everything that the search has found about one defect.
pub(super) struct Found<'a> {
    pub(super) defect: Defect,
    /// Whether the defect fails the test, is accepted or expected, or is only a note.
    pub(super) standing: Standing,
    /// The properties that it violates.
    pub(super) properties: Vec<&'static str>,
    /// The kinds of fault that show the defect, starting with the simplest.
    pub(super) kinds: Vec<String>,
    /// The violations that the defect causes in the schedule that shows it best. The list is never empty.
    pub(super) shown: Vec<&'a Example>,
}

impl Report {
    pub(super) fn defects(&self) -> Vec<Found<'_>> {
        let rules = self.rules();
        let found = |defect| {
            let mut examples = rules.examples(|it| it.defects.contains(&defect));
            let mut properties: Vec<_> = examples
                .iter()
                .map(|it| it.violation.property.name())
                .collect();
            properties.dedup();
            // Put the best example first. Prefer an example that fails the test, then an example with fewer other defects, then a
            // simpler schedule, and then a shorter run.
            examples.order_by(|it| {
                (
                    !rules.fails(it),
                    it.violation.defects().len(),
                    it.schedule.complexity(),
                    it.steps.len(),
                )
            });
            let mut seen = HashSet::new();
            let kinds = examples.iter().map(|it| it.schedule.kinds());
            let kinds = kinds.filter(|it| seen.insert(it.clone())).collect();
            let schedule = &examples[0].schedule;
            examples.retain(|it| it.schedule == *schedule);
            Found {
                defect,
                standing: rules.standing(defect),
                properties,
                kinds,
                shown: examples,
            }
        };
        rules.defects().into_iter().map(found).collect()
    }

    /// The defects that the expectations file lists, and that a complete search has not found. A defect that was seen once, but
    /// could not be confirmed by a second run, does not count as gone.
    pub(super) fn gone_defects(&self) -> BTreeSet<Defect> {
        let findings = &self.findings;
        let listed = self
            .options
            .expectations
            .defects
            .as_ref()
            .filter(|_| self.is_complete() && !self.options.is_part());
        let mut gone = listed
            .map(|it| &it.0 - &self.rules().defects())
            .unwrap_or_default();
        gone.retain(|defect| {
            !findings
                .unconfirmed
                .keys()
                .any(|it| it.defects.contains(defect))
        });
        gone
    }
}
