//! What the verdicts of a check say about the protected data.

use fencepost_search::Verdict;
use fencepost_semantics::property::{Property, PropertyId};

use crate::check::{CheckResult, PropertyResult};

/// What each violation does to the data, the worst first.
const HARMS: [(Property, &str); 4] = [
    (Property::LostUpdate, "lost updates"),
    (Property::DuplicateEffect, "duplicate effects"),
    (Property::StaleOverwrite, "stale writes"),
    (Property::StaleRead, "stale reads"),
];

fn rows(check: &CheckResult) -> impl Iterator<Item = (&PropertyResult, &'static str)> {
    HARMS.into_iter().filter_map(|(property, words)| {
        Some((check.properties.get(&PropertyId::from(property))?, words))
    })
}

/// The harms that can happen, the worst first.
pub(super) fn found(check: &CheckResult) -> impl Iterator<Item = (PropertyId, &'static str)> {
    let violated = rows(check).filter(|(row, _)| matches!(row.verdict, Verdict::Violated(_)));
    violated.map(|(row, words)| (row.id, words))
}

/// The harms that have a proof which is not vacuous.
pub(super) fn ruled_out(check: &CheckResult) -> Vec<&'static str> {
    let proved = rows(check).filter(|(row, _)| row.verdict.is_proof() && row.vacuity().is_none());
    proved.map(|(_, words)| words).collect()
}

/// "LOST UPDATES", or "safe" if every harm that applies to the model has a proof.
pub(super) fn in_words(check: &CheckResult) -> String {
    if let Some((_, words)) = found(check).next() {
        return words.to_uppercase();
    }
    let applicable = HARMS
        .iter()
        .filter(|(it, _)| check.plan.model.why_inapplicable((*it).into()).is_none());
    let words = if rows(check).any(|(row, _)| !row.verdict.is_proof()) {
        "unknown"
    } else if ruled_out(check).is_empty() {
        "not checked"
    } else if rows(check).count() < applicable.count() {
        "partly checked"
    } else if check.bounds().is_empty() {
        "safe"
    } else {
        "safe (bounded)"
    };
    words.to_owned()
}
