//! A `Session` runs all searches of one command. It has their engine, their shared limits, and the cluster connection if there is a
//! cluster.
//!
//! A *plan* says what to check in one configuration of a model. It consists of *queries*, and an engine answers each query in one or
//! more *passes* over the states. A *cluster* is a group of processes that run the same command and share each search, and *process 0*
//! is its first process. A *derived* check is a further check of a changed model, for *advice* such as a fix.

use std::any::Any;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use fencepost_loader::Model;
use fencepost_search::fast::Distributed;
use fencepost_search::parallel::cluster::{ClusterSession, on_process_0, require_same};
use fencepost_search::{Abort, Engine, Failure, Fast, Findings, Limits, Pass};
use fencepost_semantics::property::PropertyId;

use crate::plan::check_plan::CheckPlan;
use crate::plan::options::Options;
use crate::run::budget::{Budget, limited};
use crate::run::notice::Notify;
use crate::run::search::Query;
use crate::verdict::runtime_error::RuntimeError;
use crate::verdict::searched::{Answer, Searched};

/// Runs checks with one engine, under shared limits.
pub struct Session {
    /// The engine.
    pub backend: Backend,
    pub job_engine: JobEngine,
    /// Ctrl-C, in any process of a cluster, makes all remaining verdicts unknown.
    pub budget: Budget,
    /// Called as each search begins. What it returns is dropped when the search ends.
    pub show_progress: ShowProgress,
    /// The callback that is told of early findings, before the results are complete.
    pub notify: Option<Notify>,
    /// If present, each check gets these limits anew, and each search the whole limit on states. No check follows a model error.
    pub limits_per_check: Option<Limits>,
    /// The results that derived checks can reuse.
    pub remembered: Vec<Arc<Searched>>,
}

type ShowProgress = fn(&Limits) -> Box<dyn Any>;

/// What runs the searches.
pub enum Backend {
    /// The default engine.
    Fast(Fast),
    /// An engine on the interpreter, for comparisons.
    Interpreted(Box<dyn Engine>),
    /// The default engine, in several processes.
    Cluster(Fast, ClusterSession),
}

/// A search that has failed, with its model. It ends the whole command.
pub type SearchError = Box<(Failure, Model)>;

impl Backend {
    pub(crate) fn answer(
        &self,
        query: &Query,
        limits: &Limits,
        show: ShowProgress,
    ) -> Result<Answer, SearchError> {
        match self {
            Backend::Fast(engine) => answer(engine, query, limits, show),
            Backend::Interpreted(engine) => answer(&**engine, query, limits, show),
            &Backend::Cluster(engine, ref session) => {
                answer(&Distributed { engine, session }, query, limits, show)
            }
        }
    }
}

/// Keeps a model error as the answer, so that other checks still run.
pub(crate) fn answer(
    engine: &dyn Engine,
    query: &Query,
    limits: &Limits,
    show: ShowProgress,
) -> Result<Answer, SearchError> {
    let _progress = show(limits);
    query.search(engine, limits).map(Ok).or_else(|failure| {
        match RuntimeError::of(&failure, &query.model) {
            Some(error) => Ok(Err(error)),
            None => Err(Box::new((failure, query.model.clone()))),
        }
    })
}

/// The default engine for queries that run concurrently. Each pass gets an equal share of the threads when it begins.
struct SharedThreads {
    engine: Fast,
    /// The number of queries that are running.
    queries: AtomicUsize,
    show_progress: ShowProgress,
}

impl SharedThreads {
    fn answer(&self, query: &Query, limits: &Limits) -> Result<Answer, SearchError> {
        let mut limits = limits.clone();
        // Only one query at a time reports to the caller's handle.
        if self.queries.fetch_add(1, Ordering::Relaxed) > 0 || limits.watch.is_none() {
            limits.watch = Some(Arc::default());
        }
        let answer = answer(self, query, &limits, self.show_progress);
        self.queries.fetch_sub(1, Ordering::Relaxed);
        answer
    }
}

impl Engine for SharedThreads {
    fn search(&self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        let mut engine = self.engine;
        engine.threads = (engine.threads).div_ceil(self.queries.load(Ordering::Relaxed));
        engine.search(pass, limits)
    }

    fn allows_splitting(&self) -> bool {
        self.engine.allows_splitting()
    }
}

/// What decides the verdicts of jobs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JobEngine {
    /// Fencepost's own search, with the reductions that make it smaller.
    Reduced,
    /// Fencepost's own search, without reductions.
    Plain,
    /// stateright's breadth-first search, with this many threads. The table and the fix use the plain search.
    Stateright(usize),
}

impl Session {
    /// The timeout starts now, unless it is running.
    pub fn new(backend: Backend, limits: &Limits) -> Session {
        let mut budget = match backend {
            Backend::Fast(_) | Backend::Interpreted(_) => Budget::new(limits),
            Backend::Cluster(..) => Budget::new(limits).without_repeats(),
        };
        budget.has_reductions = match &backend {
            Backend::Fast(engine) | Backend::Cluster(engine, _) => engine.allows_splitting(),
            Backend::Interpreted(engine) => engine.allows_splitting(),
        };
        Session {
            job_engine: if budget.has_reductions {
                JobEngine::Reduced
            } else {
                JobEngine::Plain
            },
            backend,
            budget,
            show_progress: |_| Box::new(()),
            notify: None,
            limits_per_check: None,
            remembered: Vec::new(),
        }
    }

    /// Checks plans for which the budget has [reserved](Budget::reserve_for) time.
    pub fn check(&mut self, plans: &[Arc<CheckPlan>]) -> Result<Vec<Searched>, SearchError> {
        if let Some(limits) = self.limits_per_check.clone() {
            let mut checks = Vec::<Searched>::new();
            for plan in plans {
                if checks.last().is_some_and(|it| it.model_error().is_some()) {
                    break;
                }
                self.budget = Budget::new(&limits).with_states_per_search();
                checks.push(self.check_one(CheckPlan::clone(plan), None)?);
            }
            return Ok(checks);
        }
        self.budget.notify = self.notify;
        let checks = self.check_together(plans);
        self.budget.notify = None;
        checks
    }

    fn check_together(&mut self, plans: &[Arc<CheckPlan>]) -> Result<Vec<Searched>, SearchError> {
        let Backend::Fast(engine) = self.backend else {
            return self.budget.run(plans, |query, limits| {
                self.backend.answer(query, limits, self.show_progress)
            });
        };
        let shared = SharedThreads {
            engine,
            queries: AtomicUsize::new(0),
            show_progress: self.show_progress,
        };
        let search = |query: &_, limits: &_| shared.answer(query, limits);
        self.budget.run_concurrently(plans, engine.threads, search)
    }

    /// Checks one plan with all the time that is left. Each search also stops beyond `max_states`.
    pub fn check_one(
        &mut self,
        plan: CheckPlan,
        max_states: Option<usize>,
    ) -> Result<Searched, SearchError> {
        self.budget.run_one(plan, |query, limits| {
            let limits = max_states.map_or_else(|| limits.clone(), |it| limited(limits, it));
            self.backend.answer(query, &limits, self.show_progress)
        })
    }

    /// In a cluster, returns these options with process 0's choices of accepted violations, denied warnings and advice. Returns `None`
    /// without a cluster.
    ///
    /// # Errors
    /// If a peer is lost.
    pub fn options_of_process_0(
        &self,
        options: &Options,
        plans: &[Arc<CheckPlan>],
    ) -> Result<Option<Options>, SearchError> {
        let Backend::Cluster(_, cluster) = &self.backend else {
            return Ok(None);
        };
        let accept = Vec::from_iter(options.accept.iter().map(PropertyId::to_string));
        let own = (
            accept,
            options.deny_warnings,
            options.fixes,
            options.try_faults,
            options.ends_after_failure,
        );
        let (accept, deny_warnings, fixes, try_faults, ends_after_failure) =
            on_process_0(Some(cluster), || own)
                .map_err(|failure| (failure, plans[0].model.clone()))?;
        Ok(Some(Options {
            accept: accept.iter().map(|name| name.as_str().into()).collect(),
            deny_warnings,
            fixes,
            try_faults,
            ends_after_failure,
            ..options.clone()
        }))
    }

    /// Checks that all processes of the cluster have the same models, properties and conditions for passing.
    ///
    /// # Errors
    /// If a process of the cluster has other plans.
    pub fn require_same(&self, plans: &[Arc<CheckPlan>]) -> Result<(), SearchError> {
        let Backend::Cluster(engine, cluster) = &self.backend else {
            return Ok(());
        };
        let mut subject = String::new();
        for plan in plans {
            let passing = (
                &plan.expectations,
                &plan.deciding,
                plan.model.omissions.len(),
                plan.any_clients.is_some(),
            );
            subject += &format!("{:?}", (&plan.model.program, &plan.properties, passing));
        }
        require_same(cluster, &subject, engine.reductions)
            .map_err(|failure| Box::new((failure, plans[0].model.clone())))
    }

    /// Fails if another process of the cluster is lost. Advice ignores a failed search, but a lost process must end the command.
    pub fn check_peers(&self, plan: &CheckPlan) -> Result<(), SearchError> {
        on_process_0(self.cluster(), || ())
            .map_err(|failure| Box::new((failure, plan.model.clone())))
    }

    pub(crate) fn cluster(&self) -> Option<&ClusterSession> {
        match &self.backend {
            Backend::Cluster(_, cluster) => Some(cluster),
            Backend::Fast(_) | Backend::Interpreted(_) => None,
        }
    }

    /// In a cluster, a session of this process alone, with the same limits.
    pub fn without_cluster(&self) -> Option<Session> {
        let Backend::Cluster(engine, _) = &self.backend else {
            return None;
        };
        Some(Session::new(Backend::Fast(*engine), self.budget.limits()))
    }

    /// Whether another process of the cluster writes the reports.
    pub fn is_worker(&self) -> bool {
        self.cluster().is_some_and(|session| !session.reports())
    }
}
