//! The searches of one command: their engine, their shared limits, and the cluster connection if there is one.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use fencepost_search::fast::Distributed;
use fencepost_search::parallel::cluster::ClusterSession;
use fencepost_search::{Abort, Engine, Fast, Findings, Limits, Pass};

use super::errors::{cluster_error, search_error};
use super::output::emit_stderr;
use super::progress::Progress;
use super::{CliError, CliResult};
use crate::check::{
    Answer, Budget, CheckPlan, CheckResult, Conclusion, Query, RuntimeError, WantedFixes, advise,
    limited, try_faults,
};

pub(super) struct Session {
    backend: Backend,
    /// Ctrl-C, in any process of a cluster, makes all remaining verdicts unknown.
    budget: Budget,
}

pub(super) enum Backend {
    Fast(Fast),
    Interpreted(Box<dyn Engine>),
    Cluster(Fast, ClusterSession),
}

impl Backend {
    fn answer(&self, query: &Query, limits: &Limits) -> Result<Answer, CliError> {
        match self {
            Backend::Fast(engine) => answer(engine, query, limits),
            Backend::Interpreted(engine) => answer(&**engine, query, limits),
            &Backend::Cluster(engine, ref session) => {
                answer(&Distributed { engine, session }, query, limits)
            }
        }
    }

    /// In this process. A limit on states must always stop the search at the same point, so a model in ticks gets one thread.
    fn answer_repeatably(&self, query: &Query, limits: &Limits) -> Option<Answer> {
        let engine = match *self {
            Backend::Fast(engine) | Backend::Cluster(engine, _) => engine,
            Backend::Interpreted(_) => Fast::default(),
        };
        let threads = match query.model.program.timing {
            Some(_) => engine.threads,
            None => 1,
        };
        answer(&Fast { threads, ..engine }, query, limits).ok()
    }
}

/// Keeps a model error as the answer, so that other checks still run. A cluster aborts instead.
fn answer(engine: &dyn Engine, query: &Query, limits: &Limits) -> Result<Answer, CliError> {
    let _progress = Progress::show(limits);
    query.search(engine, limits).map(Ok).or_else(|failure| {
        let error = RuntimeError::of(&failure, &query.model);
        let error = error.filter(|_| !engine.is_distributed());
        error
            .map(Err)
            .ok_or_else(|| search_error(&failure, &query.model))
    })
}

/// The default engine for queries that run at once. Each pass gets an equal share of the threads when it begins.
struct SharedThreads {
    engine: Fast,
    queries: AtomicUsize,
}

impl SharedThreads {
    fn answer(&self, query: &Query, limits: &Limits) -> Result<Answer, CliError> {
        let limits = Limits {
            watch: Some(Arc::default()),
            ..limits.clone()
        };
        self.queries.fetch_add(1, Ordering::Relaxed);
        let answer = answer(self, query, &limits);
        self.queries.fetch_sub(1, Ordering::Relaxed);
        answer
    }
}

impl Engine for SharedThreads {
    fn search(&self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        let mut engine = self.engine;
        engine.threads = self.threads();
        engine.search(pass, limits)
    }

    fn threads(&self) -> usize {
        let queries = self.queries.load(Ordering::Relaxed);
        self.engine.threads.div_ceil(queries)
    }

    fn allows_splitting(&self) -> bool {
        self.engine.allows_splitting()
    }
}

impl Session {
    pub(super) fn new(backend: Backend, limits: &Limits) -> Session {
        let budget = match backend {
            Backend::Fast(_) | Backend::Interpreted(_) => Budget::new(limits),
            Backend::Cluster(..) => Budget::new(limits).without_repeats(),
        };
        Session { backend, budget }
    }

    /// Announces all plans that [`Session::check`] will get.
    pub(super) fn reserve_for(&mut self, plans: &[Arc<CheckPlan>]) {
        self.budget.reserve_for(plans);
    }

    pub(super) fn check(&mut self, plans: &[Arc<CheckPlan>]) -> Result<Vec<CheckResult>, CliError> {
        let Backend::Fast(engine) = self.backend else {
            let search = |query: &_, limits: &_| self.backend.answer(query, limits);
            return self.budget.run(plans, search);
        };
        let queries = AtomicUsize::new(0);
        let shared = SharedThreads { engine, queries };
        let search = |query: &_, limits: &_| shared.answer(query, limits);
        self.budget.run_concurrently(plans, engine.threads, search)
    }

    pub(super) fn check_one(&mut self, plan: CheckPlan) -> Result<CheckResult, CliError> {
        self.budget
            .run_one(plan, |query, limits| self.backend.answer(query, limits))
    }

    /// Like [`Session::check_one`], but each search also stops beyond this many states.
    pub(super) fn check_within(
        &mut self,
        plan: CheckPlan,
        states: usize,
    ) -> Result<CheckResult, CliError> {
        self.budget.run_one(plan, |query, limits| {
            self.backend.answer(query, &limited(limits, states))
        })
    }

    /// Searches for the fixes of one model's checks.
    pub(super) fn advise(&mut self, checks: &mut [CheckResult], wanted: WantedFixes) {
        if !self.is_worker() {
            advise(checks, wanted, &mut self.budget, &mut |query, limits| {
                self.backend.answer_repeatably(query, limits)
            });
        }
    }

    /// Adds each further fault to one of a model's checks, with what is left of the limits.
    pub(super) fn try_faults(&mut self, checks: &mut [CheckResult]) {
        try_faults(checks, &mut self.budget, &mut |query, limits| {
            self.backend.answer_repeatably(query, limits)
        });
    }

    /// Searches the variant of `--compare`, with what is left of the limits.
    pub(super) fn compare(
        &mut self,
        check: &mut CheckResult,
        other: CheckPlan,
    ) -> Result<(), CliError> {
        let other = self.check_one(other.for_counterexamples_of(check))?;
        check.compared = Some(Box::new(other));
        Ok(())
    }

    /// Whether another process of the cluster has the results.
    pub(super) fn is_worker(&self) -> bool {
        matches!(&self.backend, Backend::Cluster(_, session) if !session.reports())
    }

    /// Sends the exit code to the other processes and returns it.
    pub(super) fn finish(self, exit_code: u8) -> CliResult {
        let Backend::Cluster(_, session) = self.backend else {
            return Ok(exit_code);
        };
        session.finish(Some(exit_code)).map_err(cluster_error)
    }

    pub(super) fn wait_for_report(self) -> CliResult {
        let Backend::Cluster(_, session) = self.backend else {
            return Ok(Conclusion::Holds.exit_code());
        };
        let name = session.name();
        let code = session.finish(None).map_err(cluster_error)?;
        emit_stderr(&format!("{name} has finished; process 0 has the report"));
        Ok(code)
    }
}
