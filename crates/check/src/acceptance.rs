//! The violations that a report may propose to accept, and what an accepted one covers beyond the harmless cases of a conditional write.
//!
//! A check has only the cheapest counterexample, which may be such a case. A further search then looks for the others.

use std::collections::BTreeSet;
use std::sync::Arc;

use fencepost_language::analysis::constants::accesses;
use fencepost_language::program::{Basis, DataId, Instruction};
use fencepost_loader::CLIENT_COUNT;
use fencepost_oracle::Witness;
use fencepost_search::Verdict;
use fencepost_search::meter::Purpose;
use fencepost_semantics::interpreter::runs_action;
use fencepost_semantics::interpreter::{Event, Observation};
use fencepost_semantics::property::has_blind_write;
use fencepost_semantics::property::{Property, PropertyId};

use crate::derived::limits;
use crate::plan::check_plan::CheckPlan;
use crate::run::search::Method;
use crate::run::session::{SearchError, Session};
use crate::verdict::result::{BlindWrite, CheckResult, PropertyResult, is_harm};
use crate::verdict::status::Conclusion;

/// The defects of a check, if a correct design has them too.
///
/// A conditional write loses no update, but an earlier holder can write first, and the current one is then refused.
/// Behind a fence, an idle holder need never learn that it has been replaced.
pub fn acceptable(check: &CheckResult) -> Vec<PropertyId> {
    let excluded = check.excluded_harms();
    let keeps_updates = excluded.contains(&Property::LostUpdate.into());
    // A stale write is a defect of its own below, unless the model accepts it.
    let is_harmless = |row: &PropertyResult| {
        !is_harm(row.id)
            || row.verdict.is_proof()
            || keeps_updates && row.id == Property::StaleOverwrite.into()
    };
    let is_safe = !excluded.is_empty() && check.rows().all(is_harmless);
    let is_acceptable = |row: &PropertyResult| match row.id.built_in() {
        Some(Property::StaleOverwrite) => {
            keeps_updates && !has_blind_write(&check.plan.model.program)
        }
        Some(Property::FalseRejection) => (keeps_updates || is_safe) && !is_lone_refusal(row),
        Some(Property::BeliefWithoutEnd) => is_safe,
        _ => false,
    };
    let is_failure = |row: &&PropertyResult| row.is_defect() && row.plan.model.requires(row.id);
    let defects = check.rows().filter(is_failure);
    let applies = !check.plan.asked_by_name && defects.clone().all(is_acceptable);
    defects.filter(|_| applies).map(|row| row.id).collect()
}

/// Whether one client alone is refused without a fault, judged by the cheapest counterexample.
fn is_lone_refusal(row: &PropertyResult) -> bool {
    let needs_fault_or_rival = row.trace().is_some_and(|trace| {
        let program = trace.program();
        let seen = trace.steps.iter().flat_map(|step| &step.seen);
        let clients = BTreeSet::from_iter(seen.filter_map(|seen| match *seen {
            Observation::Granted { client, .. } => Some(client),
            Observation::Wrote { thread, .. } => Some(program.client_of(thread)),
            _ => None,
        }));
        // An `action` stands for the world outside the model, such as another writer.
        let has_action = trace.steps.iter().any(|step| match step.event {
            Event::Serve { .. } => runs_action(program, &step.event),
            _ => false,
        });
        trace.faults().total() > 0 || clients.len() > 1 || has_action
    });
    row.id == Property::FalseRejection.into() && !needs_fault_or_rival
}

/// Adds the lone refusal and the blind writes to a check that has not failed. That changes no verdict, but may add a warning.
pub(crate) fn examine_acceptance(
    check: &mut CheckResult,
    session: &mut Session,
) -> Result<(), SearchError> {
    if check.conclusion_without_warnings() < Conclusion::Fails {
        check.lone_refusal = lone_refusal(check, session)?.map(Box::new);
        check.blind_writes = blind_writes(check, session)?;
    }
    Ok(())
}

fn accepted_violation(check: &CheckResult, property: Property) -> Option<&PropertyResult> {
    let row = check.properties.get(&PropertyId::from(property))?;
    (matches!(row.verdict, Verdict::Violated(_)) && check.plan.accepts(row.id)).then_some(row)
}

/// The property of `row` in a changed plan. `None` after a model error.
fn search_again(
    check: &CheckResult,
    row: &PropertyResult,
    changed: CheckPlan,
    session: &mut Session,
) -> Result<Option<PropertyResult>, SearchError> {
    let plan = CheckPlan {
        properties: vec![row.id],
        method: Method::Ordinary,
        any_clients: None,
        early_end: None,
        ..changed.metered(&check.plan.meter, Some(Purpose::Acceptance))
    };
    let mut result = session.check_one(plan, Some(limits::of_fault(check)))?;
    Ok(result.properties.swap_remove(&row.id))
}

fn lone_refusal(
    check: &CheckResult,
    session: &mut Session,
) -> Result<Option<PropertyResult>, SearchError> {
    let Some(row) = accepted_violation(check, Property::FalseRejection) else {
        return Ok(None);
    };
    if is_lone_refusal(row) {
        return Ok(Some(row.clone()));
    }
    // No counterexample has fewer faults than the cheapest.
    let needs_fault = row.trace().is_some_and(|trace| trace.faults().total() > 0);
    let Some(file) = check.plan.file.as_deref().filter(|_| !needs_fault) else {
        return Ok(None);
    };
    let with_one = |key| check.plan.with_settings(file, &[format!("{key}=1")]).ok();
    let Some(alone) = [CLIENT_COUNT, "client.*.copies"]
        .into_iter()
        .find_map(with_one)
    else {
        return Ok(None);
    };
    let found = search_again(check, row, alone, session)?;
    Ok(found.filter(|row| row.verdict.counterexample().is_some() && is_lone_refusal(row)))
}

fn blind_writes(
    check: &CheckResult,
    session: &mut Session,
) -> Result<Vec<BlindWrite>, SearchError> {
    let row = accepted_violation(check, Property::StaleOverwrite);
    let Some(row) = row.filter(|_| !check.plan.checks_expectations()) else {
        return Ok(Vec::new());
    };
    let (program, mut fields) = (&check.plan.model.program, Vec::<BlindWrite>::new());
    for access in accesses(program) {
        let values = access.values(program);
        if !matches!(access.line(program), Instruction::Write(_, Basis::Blind))
            || values
                .iter()
                .all(|data| program.data[usize::from(*data)].guard.is_none())
        {
            continue;
        }
        match fields.iter_mut().find(|field| field.values == values) {
            Some(field) => field.is_unconditional |= !access.can_be_refused,
            None => fields.push(BlindWrite {
                values,
                is_unconditional: !access.can_be_refused,
                is_certain: true,
            }),
        }
    }
    let mut hit = Vec::new();
    for mut field in fields {
        let witness = row.search.witness(row.id);
        if !matches!(witness, Some(Witness::StaleOverwrite(data, _)) if field.values.contains(data))
        {
            let alone = guarding_only(&check.plan, &field.values);
            // Only the wording depends on this search, so it takes nothing that a later verdict may need.
            let verdict = if session.budget.is_reserved() {
                None
            } else {
                search_again(check, row, alone, session)?.map(|row| row.verdict)
            };
            if verdict.as_ref().is_some_and(Verdict::is_proof) {
                continue;
            }
            field.is_certain = matches!(verdict, Some(Verdict::Violated(_)));
        }
        hit.push(field);
    }
    Ok(hit)
}

/// `stale-overwrite` ignores the values that no lock guards.
fn guarding_only(plan: &CheckPlan, values: &[DataId]) -> CheckPlan {
    let mut plan = plan.clone();
    for (data, field) in (0..).zip(&mut Arc::make_mut(&mut plan.model.program).data) {
        field.guard = field.guard.filter(|_| values.contains(&data));
    }
    plan
}
