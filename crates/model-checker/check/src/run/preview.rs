//! A short search for a counterexample that a page can show while the whole check is still running.
//!
//! A *timed* model has real durations, and its search stores *zones*, which are sets of states that
//! differ only in their times. A *safety* property says that something bad never happens, and a
//! *liveness* property says that something good happens eventually.

use fencepost_search::meter::Meter;

use crate::decide::decided::Decided;
use crate::plan::check_plan::{CheckPlan, EarlyEnd};
use crate::run::session::Session;

/// The whole check waits for this search, so it is limited to about a second.
const MAX_ZONES: usize = 20_000;

/// The verdicts on the required safety properties, if a short search finds a violation that fails the check.
///
/// Only a timed model gets this search. Its whole check takes seconds, because of the liveness
/// properties and the properties that cannot fail the check. An error is left for the whole check
/// to report.
pub fn preview(plan: &CheckPlan, session: &mut Session) -> Option<Decided> {
    let program = &plan.model.program;
    let mut decisive = plan.properties.clone();
    decisive.retain(|id| plan.fails_by_violation(*id) && !id.is_liveness(program));
    if program.timing.is_none() || decisive.is_empty() || plan.properties.len() == 1 {
        return None;
    }
    let short = CheckPlan {
        properties: decisive.clone(),
        early_end: Some(EarlyEnd {
            decisive,
            // Stop at the first violation.
            states: 0,
        }),
        meter: Meter::default(),
        ..plan.clone()
    };
    Decided::of_failure(session.check_one(short, Some(MAX_ZONES)).ok()?)
}
