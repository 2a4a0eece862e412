//! Violations that another proof shows to be harmless. Since format 8 they are notes, unless the
//! model or the command asks for their property.

use fencepost_semantics::property::PropertyId;

use crate::result::{CheckResult, CheckResultExt};
use crate::status::Status;

/// Whether the property that would make this one's violation harmless is proved.
pub fn is_harmless(check: &CheckResult, id: PropertyId) -> bool {
    let other = check
        .plan
        .harmless_if(id)
        .and_then(|other| check.properties.get(&other));
    other
        .is_some_and(|row| row.verdict.is_proof() && row.vacuity().is_none() && row.status.passes())
}

pub(crate) fn turn_into_notes(check: &mut CheckResult) {
    let notes = check.rows().filter(|row| {
        row.status == Status::Violated
            && check.plan.has_default_requirements()
            && is_harmless(check, row.id)
    });
    for id in Vec::from_iter(notes.map(|row| row.id)) {
        check.properties[&id].status = Status::Note;
    }
}
