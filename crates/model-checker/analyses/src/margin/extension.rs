//! Extends the proof for one pause length to longer pauses, so that `margin` does not have to check
//! each of them.
//!
//! A check that passes can also report the longest pause that its proofs still cover. If `margin`
//! later tries a pause up to that length, it does not search for those properties again.

use fencepost_check::{CheckPlan, CheckResult, Conclusion};
use fencepost_search::{LongestPause, pause_length};

use super::verdict::Probe;

/// What a safe check has found out about longer pauses.
pub(super) struct Extension {
    longest: LongestPause,
    /// Whether the check passes, and its proofs do not depend on any bound of the search.
    is_conclusive: bool,
}

/// Whether a value is the length of all pauses in its check.
pub(super) fn is_pause_length(plan: &CheckPlan, value: i64) -> bool {
    pause_length(&plan.model.program) == Some(value)
}

impl Extension {
    /// Returns `None` unless the check has passed without any violation, even a tolerated
    /// violation, and has found a longest pause.
    pub(super) fn of(check: &CheckResult) -> Option<Extension> {
        let mut searches = check.searches.iter();
        let longest = searches.clone().find_map(|it| it.found.longest_pause)?;
        // A violation can be tolerated because other properties are proved. Those proofs may not
        // hold with a longer pause.
        let has_violation = check
            .properties()
            .any(|row| row.verdict.counterexample().is_some());
        (Probe::of(check) == Probe::Passed && !has_violation).then(|| Extension {
            longest,
            is_conclusive: check.conclusion() == Conclusion::Holds
                && searches.all(|it| it.found.bounds.is_empty()),
        })
    }

    /// Returns the longest pause that seems safe, and a slightly longer pause with which a property
    /// is probably violated.
    pub(super) fn edge(&self) -> (i64, i64) {
        (self.longest.length, self.longest.next)
    }

    /// Removes the properties that this extension already proves from `plan`, which is the check of
    /// `value`. Returns whether any property was removed.
    pub(super) fn remove_proved(&self, plan: &mut CheckPlan, value: i64) -> bool {
        let LongestPause { length, proved, .. } = self.longest;
        let before = plan.properties.len();
        if self.is_conclusive && value <= length && is_pause_length(plan, value) {
            plan.properties
                .retain(|id| !id.built_in().is_some_and(|it| proved.contains(it)));
        }
        plan.properties.len() < before
    }
}

/// Keeps only the properties whose proofs can be extended, which are the built-in properties other
/// than liveness. Returns `None` if no property is left.
pub(super) fn extensible(mut plan: CheckPlan) -> Option<CheckPlan> {
    plan.properties
        .retain(|id| id.built_in().is_some_and(|it| !it.is_about_loops()));
    (!plan.properties.is_empty()).then_some(plan)
}
