//! The violations that a report may propose to accept. Only the user accepts them.

use std::collections::BTreeSet;

use fencepost_semantics::interpreter::{Event, Observation};
use fencepost_semantics::property::blind_writes::has_blind_write;
use fencepost_semantics::property::{Property, PropertyId};

use crate::result::{CheckResult, CheckResultExt, PropertyResult};

/// The defects of a check, if they are just those of a correct conditional write. It loses no
/// update, but an earlier holder can write first, and the current one is then refused.
pub fn acceptable(check: &CheckResult) -> Vec<PropertyId> {
    let is_acceptable = |row: &PropertyResult| match row.id.built_in() {
        Some(Property::StaleOverwrite) => !has_blind_write(&check.plan.model.program),
        Some(Property::FalseRejection) => !is_lone_refusal(row),
        _ => false,
    };
    let lost = check
        .properties
        .get(&PropertyId::from(Property::LostUpdate));
    let keeps_updates = lost.is_some_and(|row| row.verdict.is_proof() && row.vacuity().is_none());
    let is_failure = |row: &&PropertyResult| row.is_defect() && row.plan.model.requires(row.id);
    let defects = check.rows().filter(is_failure);
    let applies = keeps_updates && !check.plan.asked_by_name && defects.clone().all(is_acceptable);
    defects.filter(|_| applies).map(|row| row.id).collect()
}

/// Whether one client alone is refused without a fault, judged by the cheapest counterexample.
pub fn is_lone_refusal(row: &PropertyResult) -> bool {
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
            Event::Serve { service, act, .. } => {
                program.services[usize::from(service)].acts[usize::from(act)].is_optional
            }
            _ => false,
        });
        trace.faults().total() > 0 || clients.len() > 1 || has_action
    });
    row.id == Property::FalseRejection.into() && !needs_fault_or_rival
}
