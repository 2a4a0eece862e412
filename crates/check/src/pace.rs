//! Checks the proofs of safety again with steps that take less than a tick.
//!
//! A model in ticks is first searched in lockstep, which has fewer states and decides progress. A second check, of the
//! [program without lockstep](pace::without_lockstep), then has the last word on each safety property that is left.

use std::sync::Arc;

use fencepost_language::pace;
use fencepost_search::{Undecided, Verdict};
use fencepost_semantics::coverage::UncoveredKind;
use fencepost_semantics::property::Property;
use fencepost_semantics::property::blind_writes::{Unfenced, has_blind_write};

use crate::older_files::lockstep;
use crate::plan::CheckPlan;
use crate::result::{CheckResult, CheckResultExt, PropertyResult};
use crate::search::{Method, Search};
use crate::status::Status;

/// The plan of the second check, unless it has nothing to decide.
pub(super) fn second_plan(first: &CheckResult) -> Option<CheckPlan> {
    let plan = Some(&*first.plan)
        .filter(|it| it.needs_second_search() || has_one_sided_time_test(first))?;
    let open = first.rows().filter(|it| is_open(it));
    let properties = Vec::from_iter(open.map(|it| it.id));
    (!properties.is_empty()).then(|| CheckPlan {
        model: fencepost_loader::without_lockstep(&plan.model),
        any_clients: plan.any_clients.as_ref().map(|it| it.without_lockstep()),
        method: Method::Local,
        properties,
        ..plan.clone()
    })
}

/// Pauses only make a client slower. If a test of the time always has the same result despite them, a faster client may
/// get the other.
fn has_one_sided_time_test(first: &CheckResult) -> bool {
    let has_one = |search: &Arc<Search>| {
        let mut never = search.found.coverage.iter().flat_map(|it| &it.never);
        never.any(|it| {
            matches!(it.what, UncoveredKind::NeverSo | UncoveredKind::AlwaysSo)
                && pace::speed_can_give(
                    &search.query.model.program,
                    it.code,
                    it.pc,
                    it.what == UncoveredKind::NeverSo,
                )
        })
    };
    !first.plan.assumes_lockstep
        && pace::could_be_faster(&first.plan.model.program)
        && first.searches.iter().any(has_one)
}

/// Whether a complete search has found no violation of a safety property, or two holders whose harm depends on the
/// [blind writes](PropertyResult::unfenced) that it has seen.
fn is_open(row: &PropertyResult) -> bool {
    !row.check().is_liveness()
        && match row.verdict {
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
    let model = &first.plan.model;
    if second.error.is_some() && !lockstep::was_enough(model) {
        *first = second;
        return;
    }
    for row in first.properties.values_mut().filter(|it| is_open(it)) {
        let mut fast = match second.properties.get(&row.id) {
            Some(fast) => fast.clone(),
            None => after_model_error(row),
        };
        if !changes(row, &fast) {
            continue;
        }
        fast.waive_faster_steps(row, second.was_interrupted());
        *row = fast;
    }
    first.with_fast_steps = Some(Box::new(second));
}

fn after_model_error(row: &PropertyResult) -> PropertyResult {
    PropertyResult {
        verdict: Verdict::Unknown(Undecided::NotSearched),
        status: Status::Unknown,
        waiver: None,
        clients: None,
        ..row.clone()
    }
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
