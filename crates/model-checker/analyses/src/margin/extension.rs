//! The extension of a proof to longer pauses, which saves checking them.

use fencepost_check::{CheckPlan, CheckResult, Conclusion};
use fencepost_search::{LongestPause, pause_length};

use super::verdict::Probe;

/// What a safe check has found out about longer pauses.
pub(super) struct Extension {
    longest: LongestPause,
    /// Whether the check passes, and its proofs rest on no bound of the search.
    is_conclusive: bool,
}

/// Whether a value is the length of all pauses in its check.
pub(super) fn is_pause_length(plan: &CheckPlan, value: i64) -> bool {
    pause_length(&plan.model.program) == Some(value)
}

impl Extension {
    pub(super) fn of(check: &CheckResult) -> Option<Extension> {
        let mut searches = check.searches.iter();
        let longest = searches.clone().find_map(|it| it.found.longest_pause)?;
        // The proofs that excuse a violation with this pause need not excuse it with a longer one.
        let has_violation = check
            .properties()
            .any(|row| row.verdict.counterexample().is_some());
        (Probe::of(check) == Probe::Passed && !has_violation).then(|| Extension {
            longest,
            is_conclusive: check.conclusion() == Conclusion::Holds
                && searches.all(|it| it.found.bounds.is_empty()),
        })
    }

    /// The longest pause that seems safe, and a longer one that seems violated.
    pub(super) fn edge(&self) -> (i64, i64) {
        (self.longest.length, self.longest.next)
    }

    /// Removes the properties that it proves from the check of another value, and returns whether there are any.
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

/// The part of a check whose proofs can be extended.
pub(super) fn extensible(mut plan: CheckPlan) -> Option<CheckPlan> {
    plan.properties
        .retain(|id| id.built_in().is_some_and(|it| !it.is_about_loops()));
    (!plan.properties.is_empty()).then_some(plan)
}
