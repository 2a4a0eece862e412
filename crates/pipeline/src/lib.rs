//! [`check`] leads from models to their [`Reports`]. The commands `check` and `explore`, the library's `Checker` and the playground
//! call it.
//!
//! Nothing here or below needs a terminal, a server or the harness.

mod reports;

use std::sync::Arc;

use fencepost_check::{
    CheckPlan, CheckResult, Conclusion, Options, RequestError, SearchError, Session, WantedFixes,
    advise, announce_storage_table, ask_of_storage, check_compared, examine_acceptance,
    prove_rule_first, try_faults,
};
use fencepost_loader::ModelFile;

pub use reports::Reports;

/// Why there are no reports.
#[derive(Debug)]
pub enum Error<E> {
    /// The options do not fit the model with this origin.
    Plan((String, RequestError)),
    /// A search has failed. A model error is no such failure, but the result of its check.
    Search(SearchError),
    /// From `start` or `show`.
    Caller(E),
}

/// What has become final in the results of a model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// The verdicts and the counterexamples.
    Verdicts,
    /// Also the table of a storage, the fix, the comparison and the faults that were tried.
    Advice,
}

/// Checks models, whose text [`ModelFile::parse`] has read.
///
/// `start` gets the plans before any search, and chooses the engine and the limits. `show` gets the results at each
/// [`Stage`], model by model. The session is returned, because a cluster stays connected until the reports are written.
pub fn check<E>(
    files: &[&ModelFile],
    options: &Options,
    start: impl FnOnce(&[Arc<CheckPlan>]) -> Result<Session, E>,
    mut show: impl FnMut(Stage, &[CheckResult]) -> Result<(), E>,
) -> Result<(Reports, Session), Error<E>> {
    let mut plans = options.plan(files).map_err(Error::Plan)?;
    let mut session = start(&plans.all).map_err(Error::Caller)?;
    let shared = session
        .options_of_process_0(options, &plans.all)
        .map_err(Error::Search)?;
    // A process that cannot follow them has another model, which all report as a mismatch.
    if let Some(Ok(same)) = shared.as_ref().map(|options| options.plan(files)) {
        plans = same;
    }
    session.require_same(&plans.all).map_err(Error::Search)?;
    let options = shared.as_ref().unwrap_or(options);
    session.budget.reserve_for(&plans.all);
    let mut show = |session: &Session, stage, checks: &[CheckResult]| {
        session
            .check_peers(&checks[0].plan)
            .map_err(Error::Search)?;
        if session.is_worker() {
            return Ok(());
        }
        show(stage, checks).map_err(Error::Caller)
    };

    let has_advice = options.fixes != WantedFixes::None;
    if has_advice && let [plan] = &plans.all[..] {
        prove_rule_first(plan, &mut session);
    }
    let mut models = Vec::<Vec<_>>::new();
    for model in plans.all.chunk_by(|plan, next| plan.origin == next.origin) {
        // Search, confirm, decide, and pass or fail. The later steps change no verdict.
        let mut checks = session.check(model).map_err(Error::Search)?;
        for check in &mut checks {
            examine_acceptance(check, &mut session).map_err(Error::Search)?;
        }
        let has_table = has_advice && announce_storage_table(&mut checks[0]);
        // The first line of a pass names the harm that the table finds.
        let has_passed = checks[0].conclusion() == Conclusion::Holds;
        if has_table && has_passed {
            ask_of_storage(&mut checks[0], &mut session);
        }
        let is_only_model = model.len() == plans.all.len();
        // A report on variants begins with their fix, for which the search is short.
        let has_variants = model[0].checks_expectations();
        if has_variants {
            advise(&mut checks, options.fixes, is_only_model, &mut session);
        }
        // With `try_faults`, later models wait for the advice on the first.
        if !options.try_faults || models.is_empty() {
            show(&session, Stage::Verdicts, &checks)?;
        }
        if has_table && !has_passed {
            ask_of_storage(&mut checks[0], &mut session);
        } else if !has_table && !has_variants {
            advise(&mut checks, options.fixes, is_only_model, &mut session);
        }
        if let Some(variant) = plans.compared.take() {
            check_compared(&mut checks[0], variant, &mut session).map_err(Error::Search)?;
        }
        if !options.try_faults {
            show(&session, Stage::Advice, &checks)?;
        }
        models.push(checks);
    }

    // After all checks, so that it takes nothing of the limits that a verdict needs.
    if options.try_faults {
        for (index, checks) in models.iter_mut().enumerate() {
            if index > 0 {
                show(&session, Stage::Verdicts, checks)?;
            }
            try_faults(checks, &mut session);
            show(&session, Stage::Advice, checks)?;
        }
    }

    let (checks, notes) = (models.into_iter().flatten().collect(), plans.notes);
    Ok((Reports { checks, notes }, session))
}
