//! The first words of the closing block: whether the lock works, and whether the data is safe.
//!
//! The *closing block* is the summary at the end of a report. A *row* is the result for one property. A *harm* is a property about
//! the data, such as `lost-update`. A *tolerated* violation is reported but does not fail the check. A proof is *vacuous* if the
//! situation that it is about never occurs, and holds *within the bounds* if the model limits its faults.

use fencepost_check::{CheckResult, Conclusion, DataClaim, PropertyResult, is_harm};
use fencepost_document::wording::joined;
use fencepost_search::Verdict;
use fencepost_semantics::property::{Property, PropertyId};

use crate::closing::harm;
use crate::tables::property_table::{EXCLUSION, exclusion, promise_in_brief, violation_in_brief};

/// What the verdicts say about the lock or the data.
struct Clause {
    text: String,
    is_good: bool,
}

impl Clause {
    fn good(text: impl Into<String>) -> Clause {
        Clause {
            text: text.into(),
            is_good: true,
        }
    }

    fn bad(text: impl Into<String>) -> Clause {
        Clause {
            text: text.into(),
            is_good: false,
        }
    }

    fn with_bounds(&self, check: &CheckResult) -> String {
        if self.is_good && !check.bounds().is_empty() {
            format!("{} within the bounds", self.text)
        } else {
            self.text.clone()
        }
    }
}

/// Returns a sentence such as "the lock works, but the data is not safe: lost updates can happen", or `None` if the check is about
/// neither the lock nor the data.
pub(crate) fn lock_and_data(check: &CheckResult) -> Option<String> {
    let (lock, data) = (lock(check), data(check));
    let (Some(lock), Some(data)) = (&lock, &data) else {
        return Some(lock.or(data)?.with_bounds(check));
    };
    let [of_lock, of_data] = [lock, data].map(|clause| clause.with_bounds(check));
    Some(match (lock.is_good, data.is_good) {
        (true, true) if check.bounds().is_empty() => format!("{of_lock}, and {of_data}"),
        (true, true) => format!("within the bounds, {}, and {}", lock.text, data.text),
        (true, false) => format!("{of_lock}, but {of_data}"),
        (false, _) => format!("{of_lock}. {}", fencepost_trace::capital(&of_data)),
    })
}

/// The properties that fail the check, and are about neither the lock nor the harms.
pub(crate) fn other_failures(check: &CheckResult) -> impl Iterator<Item = &PropertyResult> {
    let rows = check.properties_by_weight();
    rows.filter(|row| row.status.is_failure() && !is_of_lock(row) && !is_harm(row.id))
}

pub(crate) fn is_of_lock(row: &PropertyResult) -> bool {
    match row.id.built_in() {
        Some(Property::TokenOrder | Property::ForeignRelease) => true,
        Some(Property::StuckLock | Property::BeliefWithoutEnd) => true,
        Some(property) => EXCLUSION.contains(&property),
        None => row.id == PropertyId::Starvation || row.id.is_leak(&row.model().program),
    }
}

/// Whether the row is a `belief-overlap` that does not count against the lock. A lease cannot stop a paused holder from believing
/// that it still holds the lock. An overlap after a fault is therefore not a defect of the lock, provided that the data is checked.
fn is_fenced_overlap(check: &CheckResult, row: &PropertyResult) -> bool {
    row.id == Property::BeliefOverlap.into()
        && row.status.conclusion() == Conclusion::Holds
        && exclusion(check).is_some_and(|exclusion| exclusion.id != row.id)
        && check.properties().any(|other| is_harm(other.id))
        && row.trace().is_none_or(|trace| trace.faults().total() > 0)
}

fn lock(check: &CheckResult) -> Option<Clause> {
    let exclusion = exclusion(check);
    let mut rows = Vec::from_iter(check.properties_by_weight().filter(|row| is_of_lock(row)));
    rows.retain(|row| !is_fenced_overlap(check, row));
    let is_violated = |row: &&&PropertyResult| matches!(row.verdict, Verdict::Violated(_));
    if let Some(row) = rows.iter().find(is_violated) {
        let verb = if row.status.is_failure() {
            "fails"
        } else {
            "has a tolerated defect"
        };
        let violation = violation_in_brief(row);
        return Some(Clause::bad(format!("the lock {verb}: {violation}")));
    }
    // If the check fails although no two clients compete for a lock, the lock is beside the point.
    let has_failed = check.conclusion() == Conclusion::Fails;
    let exclusion = exclusion.filter(|row| !has_failed || row.vacuity().is_none())?;
    let is_proved = |row: &&PropertyResult| row.is_sufficient_proof();
    let is_complete = !check.plan.asked_by_name && rows.iter().all(is_proved);
    let excludes = |row: &&PropertyResult| {
        is_proved(row) || !row.id.built_in().is_some_and(|id| EXCLUSION.contains(&id))
    };
    Some(
        if exclusion.vacuity().is_some() || !rows.iter().all(excludes) {
            Clause::bad("it is not known whether the lock works")
        } else if is_complete {
            Clause::good("the lock works")
        } else {
            Clause::good(promise_in_brief(exclusion))
        },
    )
}

fn data(check: &CheckResult) -> Option<Clause> {
    let words = |harms: Vec<&str>| joined(harms.into_iter().map(String::from).collect(), "and");
    let claim = || format!("{} cannot happen", words(harm::ruled_out(check)));
    match check.data_claim() {
        DataClaim::Harmed => {
            let failing =
                harm::found(check).filter(|(id, _)| check.properties[id].status.is_failure());
            let harms = words(failing.map(|(_, words)| words).collect());
            Some(Clause::bad(format!(
                "the data is not safe: {harms} can happen"
            )))
        }
        DataClaim::Unchecked => {
            let has_lock = exclusion(check).is_some() && !check.plan.asked_by_name;
            has_lock.then(|| Clause::bad("no data is checked"))
        }
        // A sentence of its own names each tolerated harm.
        DataClaim::Tolerated => None,
        DataClaim::Undecided => Some(Clause::bad("it is not known whether the data is safe")),
        DataClaim::PartlySafe | DataClaim::NoKnownHarm => Some(Clause::good(claim())),
        DataClaim::Safe => Some(Clause::good(format!("the data is safe: {}", claim()))),
    }
}
