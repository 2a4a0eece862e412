//! Which findings a page shows in red, as failures, and which in amber, as notes.
//!
//! A *row* is the result for one property. A *goal* is a property whose situation must be
//! reachable, so an execution that reaches it is an example and not a failure.

use fencepost_check::{CheckResult, PropertyResult, Status};
use fencepost_output::colour::Tone;
use fencepost_semantics::property::PropertyId;

use crate::closing::harm;

/// The properties whose violation is only a note. A failure that the model file expects is still a failure of the lock.
pub fn notes(check: &CheckResult) -> Vec<PropertyId> {
    // `harm::found` lists the violations that damage data, each with its property first.
    let is_harmless = |id| harm::found(check).all(|it| it.0 != id);
    let is_note = |row: &&PropertyResult| match row.status {
        Status::Note | Status::Finding => true,
        Status::Good | Status::Unknown => {
            row.model().is_note(row.id) && !row.is_defect() && is_harmless(row.id)
        }
        _ => false,
    };
    check.properties().filter(is_note).map(|it| it.id).collect()
}

/// Whether the row's counterexample shows a failure, rather than a note or a goal.
pub(super) fn is_failure(check: &CheckResult, row: &PropertyResult) -> bool {
    !row.info().has_examples() && !notes(check).contains(&row.id)
}

/// The CSS classes of a row's verdict.
pub(super) fn class(check: &CheckResult, row: &PropertyResult) -> String {
    match row.word().split(' ').next().unwrap_or_default() {
        "violated" | "unreachable" if notes(check).contains(&row.id) => "verdict note".to_owned(),
        word => format!("verdict {word}"),
    }
}

pub(super) fn class_of_tone(tone: Tone) -> &'static str {
    match tone {
        Tone::Good => "holds",
        Tone::Caution => "caution",
        Tone::Bad => "fails",
    }
}
