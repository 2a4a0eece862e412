//! A proof in lockstep was enough for safety before format 7, and for progress before format 8.

use fencepost_search::Verdict;

use crate::result::PropertyResult;
use crate::status::{Status, Waiver};

/// Whether the format of the file promised this property one step per tick.
fn was_promised(row: &PropertyResult) -> bool {
    row.plan.model.format.number < if row.check().is_liveness() { 8 } else { 7 }
}

/// Whether the release of the file's format made no search with faster steps for this property.
pub(crate) fn was_enough(row: &PropertyResult) -> bool {
    let model = &row.plan.model;
    was_promised(row) || model.format.number == 7 && model.program.has_unlimited_pauses()
}

/// Turns a failure that only faster steps cause into a warning, if the format allows that.
pub(crate) fn waive(lockstep: &PropertyResult, fast: &mut PropertyResult, was_interrupted: bool) {
    let only_warns = match fast.verdict {
        Verdict::Violated(_) | Verdict::Reached(_) => was_promised(lockstep),
        Verdict::Unknown(why) if why.is_limit() => was_promised(lockstep) && !was_interrupted,
        _ => was_enough(lockstep),
    };
    if only_warns && lockstep.status.passes() && !fast.status.passes() {
        (fast.status, fast.waiver) = (Status::Note, Some(Waiver::Lockstep));
    }
}
