//! Advice for violations that do not fail a check: why the fencing rule allows them, and what to try.

use fencepost_check::{PropertyResult, Status};
use fencepost_loader::Fencing;
use fencepost_semantics::property::Property;

const OVERLAPPING_BELIEFS: &str = "This is a note, not a failure: it is unavoidable when leases expire and clients pause. \
     The other properties show whether it harms the resource.";

pub(super) fn of_finding(row: &PropertyResult) -> Option<&'static str> {
    let is_finding = matches!(row.status, Status::Finding | Status::Note);
    let model = &row.plan.model;
    if !is_finding || row.is_warning() {
        return None;
    }
    match (row.id.built_in(), model.fencing()) {
        _ if !model.listed_requirements().is_empty() => {
            Some("This is a note, not a failure: `require` does not list the property.")
        }
        (Some(Property::BeliefOverlap), _) => Some(OVERLAPPING_BELIEFS),
        (property, fencing) => advice(property?, fencing?),
    }
}

pub fn advice(property: Property, fencing: Fencing) -> Option<&'static str> {
    match (property, fencing) {
        (Property::LostUpdate, Fencing::On | Fencing::Strict) => Some(
            "A rule that checks only writes does not promise more: the older holder's write passes as \
             long as the newer one has not written. Try letting reads carry the token too \
             (--fencing reads), or letting the holder raise the bar before it reads (a `seal` step).",
        ),
        (Property::StaleOverwrite, Fencing::Cas) => Some(
            "Comparing versions does not promise an order of grants. An older holder that read after \
             the newer one's write loses nothing on this one object, but a critical section over \
             several objects would be broken. Try comparing tokens (--fencing reads), or checking \
             the lock in the same store (--fencing owner).",
        ),
        (Property::FalseRejection, Fencing::Cas) => Some(
            "Comparing versions does not promise that the holder's write succeeds: somebody else's \
             write came between its read and its write. The holder has to read again and retry.",
        ),
        (Property::BeliefOverlap, _) => Some(OVERLAPPING_BELIEFS),
        (Property::UnlockedWrite, _) => Some(
            "This is a note, not a failure: the other properties show whether it does harm. \
             To be rid of it, try a resource that checks the lock in the same step as the write \
             (--fencing owner).",
        ),
        _ => None,
    }
}
