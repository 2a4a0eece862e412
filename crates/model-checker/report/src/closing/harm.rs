//! What the verdicts of a check say about the protected data.
//!
//! A *harm* is a violation that damages the data, such as a lost update. A proof is *vacuous* if the situation that the property is
//! about never occurs. A *blind write* stores a value that does not depend on an earlier read. A *grant* is one period in which a
//! client has the lock. A *tolerated* violation is reported, but does not fail the check. A `row` is the result of one property.

use fencepost_check::{CheckResult, PropertyResult, Status};
use fencepost_search::Verdict;
use fencepost_semantics::property::{Property, PropertyId, has_blind_write};

/// What each violation does to the data, the worst first.
const HARMS: [(Property, &str); 5] = [
    (Property::LostUpdate, "lost updates"),
    (Property::DuplicateEffect, "duplicate effects"),
    (Property::StaleDecision, "stale decisions"),
    (Property::StaleOverwrite, "stale writes"),
    (Property::StaleRead, "stale reads"),
];

/// Returns the result of each harm that was checked, with the words for that harm.
fn rows(check: &CheckResult) -> impl Iterator<Item = (&PropertyResult, &'static str)> {
    HARMS.into_iter().filter_map(|(property, words)| {
        Some((check.properties.get(&PropertyId::from(property))?, words))
    })
}

/// The harms that can happen, the worst first.
pub(crate) fn found(check: &CheckResult) -> impl Iterator<Item = (PropertyId, &'static str)> {
    let violated = rows(check).filter(|(row, _)| matches!(row.verdict, Verdict::Violated(_)));
    violated.map(|(row, words)| (row.id, words))
}

/// Returns the words for a harm, such as "lost updates". For any other property, it returns the property's name.
pub(crate) fn in_words(id: PropertyId) -> &'static str {
    let known = HARMS.into_iter().find(|(harm, _)| id == (*harm).into());
    known.map_or(id.name(), |(_, words)| words)
}

/// Like [`found`], without stale writes that are tolerated and lose no update.
pub(crate) fn unwanted(check: &CheckResult) -> impl Iterator<Item = (PropertyId, &'static str)> {
    found(check).filter(|(id, _)| {
        !(*id == Property::StaleOverwrite.into()
            && check.properties[id].is_accepted()
            && loses_no_update(check))
    })
}

/// The harms that have a proof which is not vacuous.
pub(crate) fn ruled_out(check: &CheckResult) -> Vec<&'static str> {
    let proved = rows(check).filter(|(row, _)| row.is_evidence());
    let claim = |(row, words): (&PropertyResult, _)| match row.id.built_in() {
        Some(Property::StaleOverwrite) if has_blind_write(&check.plan.model.program) => {
            "stale writes under an older lease"
        }
        _ => words,
    };
    proved.map(claim).collect()
}

pub(crate) fn loses_no_update(check: &CheckResult) -> bool {
    excludes(check, Property::LostUpdate)
}

pub(crate) fn has_no_stale_write(check: &CheckResult) -> bool {
    excludes(check, Property::StaleOverwrite)
}

/// Whether the harm has a proof that is not vacuous, and no write is blind.
fn excludes(check: &CheckResult, harm: Property) -> bool {
    let row = check.properties.get(&PropertyId::from(harm));
    row.is_some_and(PropertyResult::is_evidence) && !has_blind_write(&check.plan.model.program)
}

/// Names what the claims of [`ruled_out`] do not cover. A blind write never counts as losing an update, and only its grant decides
/// whether it is stale.
pub(crate) fn unchecked(check: &CheckResult) -> Option<&'static str> {
    (!ruled_out(check).is_empty() && has_blind_write(&check.plan.model.program))
        .then_some("the order of a holder's own blind writes")
}

/// Explains why a property that is often tolerated fails this check, and how the user can accept the violation.
pub(crate) fn why_required(check: &CheckResult) -> impl Iterator<Item = String> {
    let (plan, model) = (&check.plan, &check.plan.model);
    let is_default = !plan.asked_by_name && model.listed_requirements().is_empty();
    let failures = check
        .properties()
        .filter(move |row| is_default && row.status == Status::Violated);
    failures.filter_map(|row| {
        let reason = match row.id.built_in()? {
            Property::BeliefOverlap if model.lacks_shared_data() => {
                "The checks of the data cannot show that it is harmless if two clients hold the \
                 lock, because no two holders in this model write the same value or do the same \
                 job. If you know that it is harmless"
            }
            Property::UnlockedWrite => {
                "The store accepts a blind write (a write that does not depend on a read) from a \
                 client without the lock, while another client holds the lock. If that is harmless"
            }
            _ => return None,
        };
        Some(format!("{reason}, use --accept {}.", row.id))
    })
}
