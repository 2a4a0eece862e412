//! Vacuous proofs: properties that hold only because the event they constrain never happens.

use crate::property::Property;
use crate::search::coverage::Deed;
use crate::search::{Outcome, Verdict};

/// Why the verdict is a vacuous proof, if it is one.
pub(super) fn reason(outcome: &Outcome, property: Property, verdict: &Verdict) -> Option<String> {
    if !matches!(verdict, Verdict::Proved | Verdict::ProvedWithin(_)) {
        return None;
    }
    let (deed, never) = Deed::needed_by(property);
    let coverage = outcome.coverage.as_ref()?;
    if coverage.deeds.contains(&deed) {
        return None;
    }
    Some(format!("{never} in this model"))
}
