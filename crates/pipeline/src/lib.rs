//! [`check`] leads from models to their [`Reports`]. The commands `check` and `explore`, the library's `Checker` and the playground
//! call it.
//!
//! Nothing here or below needs a terminal, a server or the harness.

mod reports;

use std::slice;
use std::sync::Arc;

use fencepost_check::job::{JobCheck, JobPlan, check_jobs, complete_lock_rows};
use fencepost_check::{
    CheckPlan, CheckResult, Options, Plans, RequestError, SearchError, Session, WantedFixes,
    advise, advise_on_storage, check_compared, complete_storage_table, table_before_verdicts,
    try_faults,
};
use fencepost_loader::ModelFile;
use fencepost_report::formats::text;
use fencepost_report::{ReportOptions, Results, job};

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

/// What has become final in the results of a model. Every check reaches the last two stages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// The rows of the single faults, if the rule of a storage is safe without the lock. The results have no verdicts yet, and do not pass.
    Table,
    /// The verdicts of jobs that have failed, before the search for their fix. The text report waits for the fix, which is part of its table.
    BeforeJobFix,
    /// The verdicts, the counterexamples, and whether each check passes.
    Verdicts,
    /// Also the whole table of a storage or a named lock, the fix, the comparison and the faults that were tried.
    Advice,
}

impl Stage {
    /// The part of the text report on one file that is final at this stage.
    pub fn text(
        self,
        results: Results<'_>,
        is_only_model: bool,
        options: &ReportOptions,
        verbose: bool,
    ) -> String {
        match (self, results.jobs) {
            (Stage::Table, _) => text::early_table(&results.models[0]),
            (Stage::BeforeJobFix, _) => String::new(),
            (Stage::Verdicts, []) => {
                text::verdicts(results.models, is_only_model, options, verbose)
            }
            (Stage::Advice, []) => text::advice(results.models, options, verbose),
            (Stage::Verdicts, jobs) => job::text::of_file(jobs, options, verbose).answer,
            (Stage::Advice, jobs) => job::text::of_file(jobs, options, verbose).rest,
        }
    }
}

/// Checks models, whose text [`ModelFile::parse`] has read.
///
/// `start` gets the plans before any search, and chooses the engine and the limits. `show` gets the results at each
/// [`Stage`], file by file, and the files of jobs come first. The session is returned, because a cluster stays connected until the reports are written.
pub fn check<E>(
    files: &[&ModelFile],
    options: &Options,
    start: impl FnOnce(&Plans) -> Result<Session, E>,
    mut show: impl FnMut(Stage, Results<'_>) -> Result<(), E>,
) -> Result<(Reports, Session), Error<E>> {
    let plans = options.plan(files).map_err(Error::Plan)?;
    let mut session = start(&plans).map_err(Error::Caller)?;
    let (options, mut plans) = agree(files, options, plans, &session).map_err(Error::Search)?;
    let jobs = check_all_jobs(&plans.jobs, options.fixes, &mut session, &mut show)
        .map_err(Error::Caller)?;
    let mut show = |session: &Session, stage, checks: &[CheckResult]| {
        session
            .check_peers(&checks[0].plan)
            .map_err(Error::Search)?;
        if session.is_worker() {
            return Ok(());
        }
        show(stage, Results::of_models(checks)).map_err(Error::Caller)
    };
    session.budget.reserve_for(&plans.all);

    let models = Vec::from_iter(plans.all.chunk_by(|plan, next| plan.origin == next.origin));
    let mut stages = Stages {
        options,
        is_only_model: models.len() == 1 && jobs.is_empty(),
        compared: plans.compared.take(),
    };
    // Tried faults wait for all verdicts, so that they take nothing of the limits that a verdict needs.
    let batch_size = if stages.options.try_faults {
        models.len()
    } else {
        1
    };
    let mut all = Vec::new();
    for batch in models.chunks(batch_size.max(1)) {
        let early_table = match batch {
            [[plan]] => table_before_verdicts(plan, &mut session),
            _ => None,
        };
        if let Some(table) = &early_table {
            show(&session, Stage::Table, slice::from_ref(table))?;
        }
        let decided =
            (batch.iter()).map(|model| stages.decide(model, early_table.clone(), &mut session));
        for mut checks in decided
            .collect::<Result<Vec<_>, _>>()
            .map_err(Error::Search)?
        {
            show(&session, Stage::Verdicts, &checks)?;
            stages
                .advise(&mut checks, &mut session)
                .map_err(Error::Search)?;
            show(&session, Stage::Advice, &checks)?;
            all.append(&mut checks);
        }
    }
    let (checks, notes) = (all, plans.notes);
    Ok((
        Reports {
            checks,
            jobs,
            notes,
        },
        session,
    ))
}

/// In a cluster, process 0 checks the jobs alone.
fn check_all_jobs<E>(
    plans: &[JobPlan],
    fixes: WantedFixes,
    session: &mut Session,
    show: &mut impl FnMut(Stage, Results<'_>) -> Result<(), E>,
) -> Result<Vec<JobCheck>, E> {
    if session.is_worker() {
        return Ok(Vec::new());
    }
    let (mut local, mut all) = (session.without_cluster(), Vec::new());
    let session = local.as_mut().unwrap_or(session);
    for file in plans.chunk_by(JobPlan::is_variant_beside) {
        let checked = file.iter().map(|plan| {
            check_jobs(plan, fixes != WantedFixes::None, session, |check| {
                show(
                    Stage::BeforeJobFix,
                    Results::of_jobs(slice::from_ref(check)),
                )
            })
        });
        let mut checks = checked.collect::<Result<Vec<_>, _>>()?;
        show(Stage::Verdicts, Results::of_jobs(&checks))?;
        for check in checks
            .iter_mut()
            .filter(|check| !check.plan.checks_expectations())
        {
            complete_lock_rows(check, session);
        }
        show(Stage::Advice, Results::of_jobs(&checks))?;
        all.append(&mut checks);
    }
    Ok(all)
}

/// In a cluster, the options and plans of process 0. Otherwise the given ones.
fn agree(
    files: &[&ModelFile],
    options: &Options,
    own: Plans,
    session: &Session,
) -> Result<(Options, Plans), SearchError> {
    if own.all.is_empty() {
        return Ok((options.clone(), own));
    }
    let shared = session.options_of_process_0(options, &own.all)?;
    // A process that cannot follow them has another model, which all report as a mismatch.
    let same = shared.as_ref().and_then(|options| options.plan(files).ok());
    let plans = same.unwrap_or(own);
    session.require_same(&plans.all)?;
    Ok((shared.unwrap_or_else(|| options.clone()), plans))
}

/// The work on one model before each [`Stage`].
struct Stages {
    options: Options,
    is_only_model: bool,
    /// The variant of `--compare`, until it is checked.
    compared: Option<CheckPlan>,
}

impl Stages {
    /// Everything that decides the exit code.
    fn decide(
        &self,
        plans: &[Arc<CheckPlan>],
        early_table: Option<Arc<CheckResult>>,
        session: &mut Session,
    ) -> Result<Vec<CheckResult>, SearchError> {
        let mut checks = session.check(plans)?;
        checks[0].follow(early_table);
        for check in &mut checks {
            session.decide(check, None)?;
        }
        // The first part of a report on variants has their fix, for which the search is short.
        if plans[0].checks_expectations() {
            advise(&mut checks, self.options.fixes, self.is_only_model, session);
        }
        Ok(checks)
    }

    /// The rest, which changes no exit code.
    fn advise(
        &mut self,
        checks: &mut [CheckResult],
        session: &mut Session,
    ) -> Result<(), SearchError> {
        let (fixes, first) = (self.options.fixes, &mut checks[0]);
        match first.storage_answer {
            Some(_) if fixes == WantedFixes::None => complete_storage_table(first, session),
            Some(_) => advise_on_storage(first, session),
            None if first.plan.checks_expectations() => {}
            None => advise(checks, fixes, self.is_only_model, session),
        }
        if let Some(variant) = self.compared.take() {
            check_compared(&mut checks[0], variant, session)?;
        }
        if self.options.try_faults {
            try_faults(checks, session);
        }
        Ok(())
    }
}
