//! Why a fencing rule allows a violation that does not fail the check.

use fencepost_check::PropertyResult;
use fencepost_loader::Fencing;
use fencepost_semantics::property::Property;

pub(crate) fn of_finding(row: &PropertyResult) -> Option<&'static str> {
    advice(row.id.built_in()?, row.plan.model.fencing()?).filter(|_| row.is_tolerated())
}

pub fn advice(property: Property, fencing: Fencing) -> Option<&'static str> {
    match (property, fencing) {
        (Property::LostUpdate, Fencing::On | Fencing::Strict) => Some(
            "A rule that checks only writes does not promise more: the older holder's write passes as \
             long as the newer one has not written. `--fencing reads` checks reads too.",
        ),
        (Property::StaleOverwrite, Fencing::Cas) => Some(
            "Comparing versions does not promise an order of grants. An older holder that read after \
             the newer one's write loses nothing on this one object, but a critical section over \
             several objects would be broken.",
        ),
        (Property::FalseRejection, Fencing::Cas) => Some(
            "Comparing versions does not promise that the holder's write succeeds: somebody else's \
             write came between its read and its write. The holder has to read again and retry.",
        ),
        (Property::BeliefOverlap | Property::UnlockedWrite, _) => Some(
            "No lease stops a paused client. The other properties show whether that harms the data.",
        ),
        _ => None,
    }
}
