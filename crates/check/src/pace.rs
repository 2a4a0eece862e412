//! Checks the proofs again with steps that take less than a tick.
//!
//! A model in ticks is first searched in lockstep, which only finds counterexamples. A second
//! check, of the [program without lockstep](pace::without_lockstep), decides all that is left.

use fencepost_language::pace;
use fencepost_search::Verdict;
use fencepost_semantics::property::Property;
use fencepost_semantics::property::blind_writes::{Unfenced, has_blind_write};

use crate::older_files::lockstep;
use crate::plan::CheckPlan;
use crate::result::{CheckResult, CheckResultExt, PropertyResult};

/// The plan of the second check, unless it has nothing to decide.
pub(super) fn second_plan(first: &CheckResult) -> Option<CheckPlan> {
    let open = first.rows().filter(|row| is_open(row));
    let properties = Vec::from_iter(open.map(|row| row.id));
    (first.plan.needs_second_search() && !properties.is_empty()).then(|| {
        first
            .plan
            .rewritten(fencepost_loader::without_lockstep, properties)
    })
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
    let is_older = first.plan.has_older_format();
    let open = || first.rows().filter(|row| is_open(row));
    if second.error.is_some() && !(is_older && open().all(lockstep::was_enough)) {
        *first = second;
        return;
    }
    for row in first.properties.values_mut().filter(|it| is_open(it)) {
        let mut fast = match second.properties.get(&row.id) {
            Some(fast) => fast.clone(),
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
