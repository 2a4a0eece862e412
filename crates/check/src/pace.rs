//! Checks the proofs again with steps that take less than a tick.
//!
//! A model in ticks is first searched in lockstep, which only finds counterexamples. A second
//! check, of the [program without lockstep](pace::without_lockstep), decides all that is left.
//! A large first search has tried that program itself, so little is left.

use std::sync::Arc;

use fencepost_language::pace;
use fencepost_search::Verdict;
use fencepost_search::meter::Purpose;
use fencepost_semantics::property::Property;
use fencepost_semantics::property::blind_writes::{Unfenced, has_blind_write};

use crate::older_files::lockstep;
use crate::plan::{CheckPlan, CheckPlanExt};
use crate::result::{CheckResult, CheckResultExt, PropertyResult};
use crate::search::Query;

/// The plan of the second check, unless it has nothing to decide.
pub(super) fn second_plan(first: &CheckResult) -> Option<CheckPlan> {
    let open = first.rows().filter(|row| is_open(row));
    let mut properties = Vec::from_iter(open.clone().map(|row| row.id));
    // The status of a safety property can depend on the other verdicts of its search.
    let unsettled = open.filter(|row| !is_settled(row));
    let is_safety =
        |row: &PropertyResult| row.id.built_in().is_some() && !row.check().is_liveness();
    if !unsettled.clone().any(is_safety) {
        properties = unsettled.map(|row| row.id).collect();
    }
    (first.plan.needs_second_search() && !properties.is_empty()).then(|| {
        first
            .plan
            .rewritten(fencepost_loader::without_lockstep, properties)
            .metered(&first.plan.meter, Some(Purpose::FasterSteps))
    })
}

/// Whether the first check has searched the faster steps for it already.
fn is_settled(row: &PropertyResult) -> bool {
    let check = match row.verdict {
        Verdict::Violated(_) => Property::StaleOverwrite.into(),
        _ => row.check(),
    };
    row.search.found.with_fast_steps.contains(check)
}

/// Whether a query of the plan's first check may settle its properties.
pub(super) fn may_settle(plan: &CheckPlan, query: &Query) -> bool {
    let is_built_in = query.model.program.properties.selected.is_none();
    plan.needs_second_search()
        && plan.any_clients.is_none()
        && (is_built_in || !plan.predates_format_8())
}

/// Records the pace of the proofs, if the first check has left nothing for a second.
pub(super) fn note_settled(first: &mut CheckResult) {
    if first.with_fast_steps.is_none() && first.rows().any(is_settled) {
        let plan = first
            .plan
            .rewritten(fencepost_loader::without_lockstep, Vec::new());
        first.with_fast_steps = Some(Box::new(CheckResult::new(&Arc::new(plan), Vec::new())));
    }
}

/// Whether a complete search has found no violation, or two holders whose harm depends on the
/// [blind writes](PropertyResult::unfenced) that it has seen.
fn is_open(row: &PropertyResult) -> bool {
    match row.verdict {
        Verdict::Unknown(why) => !why.is_limit(),
        Verdict::Violated(_) => {
            row.id == Property::BeliefOverlap.into()
                && has_blind_write(&row.model().program)
                && row.unfenced() != Some(Unfenced::WithoutGrant)
        }
        _ => row.verdict.is_proof(),
    }
}

/// Replaces each verdict that the second check changes.
pub(super) fn merge(first: &mut CheckResult, second: CheckResult) {
    let is_older = first.plan.predates_format_8();
    let open = || first.rows().filter(|row| is_open(row));
    if second.error.is_some() && !(is_older && open().all(lockstep::was_enough)) {
        first.replace_by(second);
        return;
    }
    for row in first.properties.values_mut().filter(|it| is_open(it)) {
        let mut fast = match second.properties.get(&row.id) {
            Some(fast) => fast.clone(),
            None if is_settled(row) => continue,
            None => row.after_model_error(),
        };
        if !changes(row, &fast) {
            continue;
        }
        if is_older {
            lockstep::waive(row, &mut fast, second.was_interrupted());
        }
        *row = fast;
    }
    first.with_fast_steps = Some(Box::new(second));
}

fn changes(lockstep: &PropertyResult, fast: &PropertyResult) -> bool {
    let is_refuted = fast.verdict.counterexample().is_some();
    match lockstep.verdict {
        Verdict::Unknown(_) => is_refuted,
        Verdict::Violated(_) | Verdict::Reached(_) => {
            is_refuted && fast.unfenced() != lockstep.unfenced()
        }
        Verdict::Proved | Verdict::ProvedWithin(_) => {
            fast.verdict != lockstep.verdict
                || fast.relies_on_reset()
                || lockstep.vacuity().is_some()
                    && fast.vacuity().is_none()
                    && fast.search.found.coverage.is_some()
        }
    }
}

impl PropertyResult {
    /// Whether its counterexample or example comes from the second check.
    pub fn needs_fast_steps(&self) -> bool {
        self.verdict.counterexample().is_some() && pace::has_fast_steps(&self.model().program)
    }
}
