//! Why a fencing rule allows a violation that does not fail the check.
//!
//! A *fencing rule* is how the storage checks requests: `On` and `Strict` compare the tokens of
//! writes, and `Cas` compares version numbers.

use fencepost_check::PropertyResult;
use fencepost_loader::Fencing;
use fencepost_semantics::property::Property;

/// The explanation for a property's result, if its violation is tolerated.
pub(crate) fn of_finding(row: &PropertyResult) -> Option<&'static str> {
    advice(row.id.built_in()?, row.plan.model.fencing()?).filter(|_| row.is_tolerated())
}

pub fn advice(property: Property, fencing: Fencing) -> Option<&'static str> {
    match (property, fencing) {
        (Property::LostUpdate, Fencing::On | Fencing::Strict) => Some(
            "A store that checks only the tokens of writes cannot prevent this: it accepts the \
             old holder's write as long as the new holder has not written yet. `--fencing reads` \
             checks the tokens of reads too.",
        ),
        (Property::StaleOverwrite, Fencing::Cas) => Some(
            "Comparing versions does not guarantee that holders write in the order in which they \
             got the lock. If an old holder reads after the new holder's write, no update of this \
             one object is lost. But a critical section that changes several objects would not be \
             protected.",
        ),
        (Property::FalseRejection, Fencing::Cas) => Some(
            "Comparing versions does not guarantee that the holder's write succeeds. Here, \
             another client wrote between the holder's read and its write, so the holder has to \
             read again and retry.",
        ),
        (Property::BeliefOverlap | Property::UnlockedWrite, _) => Some(
            "A lease cannot stop a client that was paused from continuing its work. The other \
             properties show whether that damages the data.",
        ),
        _ => None,
    }
}
