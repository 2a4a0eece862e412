//! Vacuous proofs: properties that hold only because the event they constrain never happens.

use crate::property::Property;
use crate::search::coverage::Deed;
use crate::search::{Outcome, Verdict};
use crate::spec::Model;

/// Why the verdict is a vacuous proof, if it is one.
pub(super) fn reason(
    model: &Model,
    outcome: &Outcome,
    property: Property,
    verdict: &Verdict,
) -> Option<String> {
    if !matches!(verdict, Verdict::Proved | Verdict::ProvedWithin(_)) {
        return None;
    }
    let (deed, never) = about(property);
    let coverage = outcome.coverage.as_ref()?;
    if coverage.deeds.contains(&deed) {
        return None;
    }
    // Executions that need more messages at once may be those in which it does.
    Some(match model.program.network.leaves_out() {
        true => format!("{never} in the schedules that `under-way` leaves"),
        false => format!("{never} in this model"),
    })
}

/// The event that a violation needs, and the phrase for its absence.
fn about(property: Property) -> (Deed, &'static str) {
    match property {
        Property::GrantOverlap | Property::DoubleGrant => (Deed::Grant, "no lock is ever granted"),
        Property::TokenOrder => (Deed::Token, "no token is ever shown"),
        Property::ForeignRelease => (Deed::Release, "no lock is ever given back"),
        Property::BeliefOverlap | Property::BeliefWithoutEnd => {
            (Deed::Hold, "no client ever acts as holder")
        }
        Property::StaleOverwrite
        | Property::LostUpdate
        | Property::FalseRejection
        | Property::UnlockedWrite => (Deed::Write, "no write is ever accepted"),
        Property::StaleRead => (Deed::Serve, "no `serve` is ever reached"),
        Property::DuplicateEffect => (Deed::Effect, "no `effect` is ever reached"),
        Property::StuckLock | Property::WorkDone => (Deed::Want, "no client ever wants the lock"),
    }
}
