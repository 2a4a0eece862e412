//! Proves that a storage's rule, such as a version column, protects the data whatever the lock does.
//!
//! The proof searches [the work alone](Model::work_alone), which is a model of the clients and the storage without the lock.
//!
//! The *harms* are the properties about damaged data, such as `lost-update`. The *table* is the part of a storage's report that has
//! one row for each single fault. Throughout this file, `own` is the plan of the user's model, with its lock. In *lockstep*, every
//! thread that is ready takes exactly one step in each tick, the model's unit of time.

use std::sync::Arc;

use fencepost_loader::{CLIENT_COUNT, HARMS, Model, ModelFile, Override, TokenProof};
use fencepost_search::meter::Purpose;
use fencepost_search::{Undecided, Verdict};
use fencepost_semantics::property::PropertyId;

use super::answer::WithoutLock;
use crate::plan::check_plan::CheckPlan;
use crate::plan::clients::ClientScope;
use crate::plan::error::PlanError;
use crate::plan::request::Request;
use crate::verdict::searched::{PropertyResult, Searched};

/// Returns the properties about the data that a storage must protect, as far as they apply to the model.
pub(crate) fn harms(model: &Model) -> Vec<PropertyId> {
    let all = HARMS.map(PropertyId::from);
    all.into_iter()
        .filter(|id| model.why_inapplicable(*id).is_none())
        .collect()
}

/// Plans the check of the work alone, if that check can stand in for `own`. `is_late` says whether messages can arrive late.
pub(crate) fn plan(own: &CheckPlan, is_late: bool) -> Option<CheckPlan> {
    // The view abstraction proves a property for any number of clients.
    let has_views = !is_late && !own.model.calls_service();
    let file = parse(&own.model.work_alone(is_late)?);
    Some(with_clients(&file, has_views.then_some("any")))
}

/// Plans the check of the work alone with late messages and two clients, for the table.
/// With three clients, the search needs millions of states.
pub(crate) fn plan_for_table(own: &CheckPlan) -> Option<CheckPlan> {
    let file = parse(&own.model.work_alone(true)?);
    Some(without_probe(with_clients(&file, Some("2"))))
}

/// Plans the table's check with two clients for a rule that needs the lock's tokens to be unique.
pub(crate) fn plan_with_tokens(own: &CheckPlan) -> Option<CheckPlan> {
    let file = parse(&own.model.work_with_unique_tokens()?);
    let plan = with_clients(&file, Some("2"));
    let model = loaded(file.token_model(None, &plan.overrides, TokenProof::OfRule));
    Some(without_probe(CheckPlan { model, ..plan }))
}

/// The driver first looks for a violation in lockstep, and then searches the faster steps that a proof needs.
/// Only the proof is of use here, so this plan starts with the faster steps.
fn without_probe(mut plan: CheckPlan) -> CheckPlan {
    plan.model.program = plan.steps.of(&plan.model.program);
    plan
}

fn parse(text: &str) -> ModelFile {
    loaded(ModelFile::parse("work-alone", text))
}

fn with_clients(file: &ModelFile, count: Option<&str>) -> CheckPlan {
    let option = |count| loaded(Override::parse(&format!("{CLIENT_COUNT}={count}")));
    let overrides = Vec::from_iter(count.map(option));
    let request = Request::new(file, &overrides, &[]);
    let mut plan =
        request.with_any_clients(request.plan_for(None, loaded(file.model(None, &overrides))));
    plan.properties = harms(&plan.model);
    plan
}

/// The work alone has none of the user's code, so an error in it is a defect of Fencepost.
fn loaded<T>(result: Result<T, impl Into<PlanError>>) -> T {
    result.unwrap_or_else(|error| {
        panic!(
            "the model of the work alone does not load: {}",
            error.into()
        )
    })
}

/// Splits a plan into the check of the work alone and a plan for all other properties, whose search shows whether the work ever runs.
/// Without reductions, a property that is selected by name gets the full search.
pub(crate) fn split(own: &CheckPlan, has_reductions: bool) -> Option<[Arc<CheckPlan>; 2]> {
    let program = &own.model.program;
    let store = program
        .storage
        .filter(|_| !own.checks_expectations() && (has_reductions || !own.asked_by_name))?;
    // A request that its thread has abandoned acts like one more client, so a delayed store needs a proof for any number of clients.
    let needs_any = own.has_any_clients() || program.network.delay(store).is_some();
    let prompt = plan(own, false).filter(|alone| alone.has_any_clients() || !needs_any);
    // A row of the table is proved as its cell is, and may have no progress to check.
    let is_row = own.model.storage_faults.only.is_some();
    let late = || plan(own, true).filter(|_| is_row && !own.has_any_clients());
    let alone = prompt.or_else(late)?;
    let mut alone = alone.metered(&own.meter, Some(Purpose::WorkAlone));
    if own.asked_by_name {
        alone.properties.retain(|id| own.properties.contains(id));
    }
    let mut rest = own.clone();
    rest.properties.retain(|id| !alone.properties.contains(id));
    let shows_work = |id: &PropertyId| id.built_in().is_some() && own.requires(*id);
    let is_bare = own.asked_by_name && rest.properties.is_empty();
    let applies = rest.properties.len() < own.properties.len()
        && (is_row || is_bare || rest.properties.iter().any(shows_work));
    applies.then(|| [alone, rest].map(Arc::new))
}

pub(crate) fn is_proof(alone: &Searched) -> bool {
    alone.error.is_none() && alone.properties().all(|row| row.verdict.is_proof())
}

/// Adds the proofs to the result of the other properties.
pub(crate) fn merge(own: &Arc<CheckPlan>, rest: &mut Searched, alone: &Searched) {
    let Some(search) = rest.searches.first() else {
        return;
    };
    for row in alone.properties() {
        let clients = own.has_any_clients().then_some(ClientScope::Any);
        let mut row = PropertyResult {
            plan: Arc::clone(own),
            search: Arc::clone(search),
            clients,
            ..row.clone()
        };
        // The search of the lock has no property of its own that could report a limit. If a limit has stopped that search, the work
        // may not have been seen to run, so the verdict is unknown.
        if let Some(limit) = search
            .found
            .limit()
            .filter(|_| search.query.properties.is_empty())
        {
            row.verdict = Verdict::Unknown(Undecided::Limit(limit));
        }
        row.status = row.decide();
        rest.properties.insert(row.id, row);
    }
    rest.properties
        .sort_by_cached_key(|id, _| own.properties.iter().position(|other| other == id));
    rest.plan = Arc::clone(own);
    rest.without_lock = Some(if alone.plan.has_any_clients() {
        WithoutLock::AnyClients
    } else {
        WithoutLock::ConfiguredClients
    });
}
