//! In format 8, the proof of one property can turn the violation of another into a note, unless the
//! model or the command asks for that property.

use fencepost_semantics::property::blind_writes::has_blind_write;
use fencepost_semantics::property::{Property, PropertyId};

use crate::plan::CheckPlan;
use crate::result::{CheckResult, CheckResultExt, PropertyResult};
use crate::status::{Status, Waiver};

impl CheckPlan {
    /// The property whose proof excuses a violation of this one.
    pub(crate) fn harmless_if(&self, id: PropertyId) -> Option<PropertyId> {
        let applies = self.model.format.number == 8
            && !self.asked_by_name
            && self.model.listed_requirements().is_empty();
        match id.built_in().filter(|_| applies)? {
            Property::StaleOverwrite if !has_blind_write(&self.model.program) => {
                Some(Property::LostUpdate.into())
            }
            Property::FalseRejection => Some(Property::WorkDone.into()),
            _ => None,
        }
    }
}

/// Whether the property that would make this one's violation harmless is proved, by the rules of format 8.
pub fn is_harmless(check: &CheckResult, id: PropertyId) -> bool {
    let other = check
        .plan
        .harmless_if(id)
        .and_then(|other| check.properties.get(&other));
    other.is_some_and(|row| {
        row.verdict.is_proof() && row.vacuity().is_none() && row.status.passes()
            || row.waiver == Some(Waiver::EachValue)
    })
}

pub(crate) fn turn_into_notes(check: &mut CheckResult) {
    let notes = check
        .rows()
        .filter(|row| row.status == Status::Violated && is_harmless(check, row.id));
    for id in Vec::from_iter(notes.map(|row| row.id)) {
        check.properties[&id].status = Status::Note;
    }
}

/// Whether the warning about a row only repeats a refusal that format 8 excuses. That must not
/// change the exit code, even with `--deny-warnings`.
pub(crate) fn repeats_excused_refusal(check: &CheckResult, row: &PropertyResult) -> bool {
    let refusal = check
        .properties
        .get(&PropertyId::from(Property::FalseRejection));
    row.waiver == Some(Waiver::EachValue)
        && refusal.is_some_and(|other| other.status == Status::Note && is_harmless(check, other.id))
}
