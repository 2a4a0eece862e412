//! [`check`] leads from models to their [`Reports`]. The commands `check` and `explore`, the library's `Checker` and the playground
//! call it.
//!
//! Nothing here or below needs a terminal, a server or the harness.
//!
//! A *plan* describes the searches for one configuration of a model. A *verdict* is the result for one property. *Advice* is
//! everything that cannot change the exit code, such as a suggested fix. The `Session` has the search engine and the limits. In a
//! *cluster*, several processes share a search, and only process 0 shows results; the others are *workers*.

mod adviser;
mod reports;

use std::slice;
use std::sync::Arc;

use fencepost_check::job::{JobCheck, JobPlan, check_jobs, complete_lock_rows};

use fencepost_check::{
    CheckPlan, Decided, EarlyTable, Options, Plans, RequestError, SearchError, Session,
    WantedFixes, table_before_verdicts,
};
use fencepost_loader::ModelFile;
use fencepost_report::formats::text;
use fencepost_report::{ReportOptions, Results};

use adviser::Adviser;
pub use reports::Reports;

/// Why there are no reports.
#[derive(Debug)]
pub enum Error<E> {
    /// The options do not fit the model with this origin.
    Plan((String, RequestError)),
    /// A search has failed. An error in the model's own code is not reported here, but as the result of its check.
    Search(SearchError),
    /// An error that the caller's `start` or `show` has returned.
    Caller(E),
}

/// What has become final in the results of a model. Every check reaches the last two stages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// The rows of the single faults, if the rule of a storage is safe without the lock. The results have no checks yet, and do not pass.
    Table,
    /// The verdicts of jobs that have failed, before the search for their fix. The text report waits for the fix, which is part of its table.
    BeforeJobFix,
    /// The verdicts, the counterexamples, and whether each check passes.
    Verdicts,
    /// Everything in `Verdicts`, plus the whole table of a storage or a named lock, the fix, the comparison and the tried faults.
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
        let subjects = results.subjects();
        match self {
            Stage::Table => results
                .early_table
                .map(text::early_table)
                .unwrap_or_default(),
            Stage::BeforeJobFix => String::new(),
            Stage::Verdicts => subjects
                .map(|subject| text::verdicts(subject, is_only_model, options, verbose))
                .collect(),
            Stage::Advice => subjects
                .map(|subject| text::advice(subject, options, verbose))
                .collect(),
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
    let mut show = |session: &Session, stage, plan: &CheckPlan, results: Results<'_>| {
        session.check_peers(plan).map_err(Error::Search)?;
        if session.is_worker() {
            return Ok(());
        }
        show(stage, results).map_err(Error::Caller)
    };
    session.budget.reserve_for(&plans.all);

    let models = Vec::from_iter(plans.all.chunk_by(|plan, next| plan.origin == next.origin));
    let mut adviser = Adviser {
        options,
        is_only_model: models.len() == 1 && jobs.is_empty(),
        compared: plans.compared.take(),
    };
    // With `--try-faults`, all models are decided in one batch first, so that trying faults does not use up the limits that a
    // verdict needs.
    let batch_size = if adviser.options.try_faults {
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
            let results = Results {
                early_table: Some(table),
                ..Results::default()
            };
            show(&session, Stage::Table, &table.plan, results)?;
        }
        let mut checked = Vec::new();
        for plans in batch {
            let decided =
                decide(plans, early_table.as_ref(), &mut session).map_err(Error::Search)?;
            checked.push(adviser.before_verdicts(decided, &mut session));
        }
        for mut checks in checked {
            show(
                &session,
                Stage::Verdicts,
                &checks[0].plan,
                Results::of_models(&checks),
            )?;
            checks = adviser
                .after_verdicts(checks, &mut session)
                .map_err(Error::Search)?;
            show(
                &session,
                Stage::Advice,
                &checks[0].plan,
                Results::of_models(&checks),
            )?;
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

/// Checks all configurations of jobs. In a cluster, process 0 checks them alone.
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
        for check in &mut checks {
            complete_lock_rows(check, session);
        }
        show(Stage::Advice, Results::of_jobs(&checks))?;
        all.append(&mut checks);
    }
    Ok(all)
}

/// Returns the options and plans to use. In a cluster they are those of process 0, and otherwise the given options and plans.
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
    // If this process cannot plan with the options of process 0, it has a different model. All processes then report a mismatch.
    let same = shared.as_ref().and_then(|options| options.plan(files).ok());
    let plans = same.unwrap_or(own);
    session.require_same(&plans.all)?;
    Ok((shared.unwrap_or_else(|| options.clone()), plans))
}

/// Runs everything that decides the exit code of one model.
fn decide(
    plans: &[Arc<CheckPlan>],
    early_table: Option<&Arc<EarlyTable>>,
    session: &mut Session,
) -> Result<Vec<Decided>, SearchError> {
    let searched = session.check(plans)?.into_iter();
    searched
        .map(|verdicts| session.decide(verdicts.following(early_table.cloned()), None))
        .collect()
}
