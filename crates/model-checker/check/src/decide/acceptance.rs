//! Checks whether a violation that is accepted, or that seems harmless, hides a more serious case of the same property.
//!
//! A conditional write, as in optimistic locking, has harmless violations. But a check has only the shortest counterexample with the
//! fewest faults, which may be such a harmless case. Further searches therefore look for two other cases.
//!
//! A *lone refusal* is a `false-rejection` (the holder's write is rejected) that needs no other client and no fault. A *blind write*
//! does not depend on an earlier read, so a stale blind write can replace newer data without counting as a lost update. A *row* is
//! the result for one property.

use std::sync::Arc;

use fencepost_language::analysis::constants::accesses;
use fencepost_language::program::{Basis, DataId, Instruction};
use fencepost_loader::CLIENT_COUNT;
use fencepost_oracle::Witness;
use fencepost_search::Verdict;
use fencepost_search::meter::Purpose;
use fencepost_semantics::property::{Property, PropertyId};

use crate::derived::limits;
use crate::plan::check_plan::{CheckPlan, Extent};
use crate::run::search::Method;
use crate::run::session::{SearchError, Session};
use crate::verdict::harmless::is_lone_refusal;
use crate::verdict::searched::{PropertyResult, Searched};
use crate::verdict::status::Conclusion;

/// What the further searches have found behind the accepted violations.
#[derive(Debug, Default)]
pub(crate) struct Acceptance {
    /// A `false-rejection` that needs no rival and no fault, if it is accepted or has seemed harmless. Its plan may have fewer clients.
    pub lone_refusal: Option<Box<PropertyResult>>,
    pub blind_writes: Vec<BlindWrite>,
}

/// A field that is written blind, and that an accepted `stale-overwrite` can hit.
#[derive(Debug)]
pub struct BlindWrite {
    /// All values of the field.
    pub values: Vec<DataId>,
    /// Whether some call writes it without any condition.
    pub is_unconditional: bool,
    /// Whether a search has found the stale write. If this is false, no search could rule the stale write out.
    pub is_certain: bool,
}

/// Examines a check that has not failed, unless neither a report nor the exit code needs the result.
pub(super) fn examine(check: &Searched, session: &mut Session) -> Result<Acceptance, SearchError> {
    let is_needed = check.plan.extent == Extent::Report
        || check.plan.denies_warnings
        || check.properties().any(|row| row.is_harmless);
    if !is_needed || check.worst_status() >= Conclusion::Fails {
        return Ok(Acceptance::default());
    }
    Ok(Acceptance {
        lone_refusal: lone_refusal(check, session)?.map(Box::new),
        blind_writes: blind_writes(check, session)?,
    })
}

fn accepted_violation(check: &Searched, property: Property) -> Option<&PropertyResult> {
    let row = check.properties.get(&PropertyId::from(property))?;
    (matches!(row.verdict, Verdict::Violated(_)) && row.is_accepted()).then_some(row)
}

/// Searches for the property of `row` in a changed plan. Returns `None` after a model error.
fn search_again(
    check: &Searched,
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
    check: &Searched,
    session: &mut Session,
) -> Result<Option<PropertyResult>, SearchError> {
    let Some(row) = accepted_violation(check, Property::FalseRejection) else {
        return Ok(None);
    };
    if is_lone_refusal(row) {
        return Ok(Some(row.clone()));
    }
    // The reported counterexample has the fewest faults. If it needs a fault, so does every other counterexample.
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

fn blind_writes(check: &Searched, session: &mut Session) -> Result<Vec<BlindWrite>, SearchError> {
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
                .all(|data| program.data[*data].guard.is_none())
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

/// Returns the plan with only these values guarded by a lock. `stale-overwrite` ignores the values that no lock guards.
fn guarding_only(plan: &CheckPlan, values: &[DataId]) -> CheckPlan {
    let mut plan = plan.clone();
    for (data, field) in Arc::make_mut(&mut plan.model.program)
        .data
        .iter_mut_enumerated()
    {
        field.guard = field.guard.filter(|_| values.contains(&data));
    }
    plan
}
