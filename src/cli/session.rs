//! The searches of one command: their engine, their shared limits, and the cluster connection if there is one.

use std::sync::Arc;

use fencepost::check::{Answer, Budget, CheckPlan, CheckResult, Conclusion, Query, RuntimeError};
use fencepost_search::fast::Distributed;
use fencepost_search::parallel::cluster::ClusterSession;
use fencepost_search::{Engine, Fast, Limits};

use super::errors::{cluster_error, search_error};
use super::output::emit_stderr;
use super::progress::Progress;
use super::{CliError, CliResult};

pub(super) struct Session {
    backend: Backend,
    /// Ctrl-C, in any process of a cluster, makes all remaining verdicts unknown.
    budget: Budget,
}

pub(super) enum Backend {
    Local(Box<dyn Engine>),
    Cluster(Fast, ClusterSession),
}

impl Backend {
    /// Keeps a model error as the answer, so that other checks still run. A cluster aborts instead.
    fn answer(&self, query: &Query, limits: &Limits) -> Result<Answer, CliError> {
        let _progress = Progress::show(limits);
        let result = match self {
            Backend::Local(engine) => query.search(&**engine, limits),
            &Backend::Cluster(engine, ref session) => {
                query.search(&Distributed { engine, session }, limits)
            }
        };
        result.map(Ok).or_else(|failure| {
            let error = RuntimeError::of(&failure, &query.model);
            let error = error.filter(|_| matches!(self, Backend::Local(_)));
            error
                .map(Err)
                .ok_or_else(|| search_error(&failure, &query.model))
        })
    }
}

impl Session {
    pub(super) fn new(backend: Backend, limits: &Limits) -> Session {
        let budget = match backend {
            Backend::Local(_) => Budget::new(limits),
            Backend::Cluster(..) => Budget::new(limits).without_repeats(),
        };
        Session { backend, budget }
    }

    /// Announces all plans that [`Session::check`] will get.
    pub(super) fn reserve_for(&mut self, plans: &[Arc<CheckPlan>]) {
        self.budget.reserve_for(plans);
    }

    pub(super) fn check(&mut self, plans: &[Arc<CheckPlan>]) -> Result<Vec<CheckResult>, CliError> {
        self.budget
            .run(plans, |query, limits| self.backend.answer(query, limits))
    }

    pub(super) fn check_one(&mut self, plan: CheckPlan) -> Result<CheckResult, CliError> {
        self.budget
            .run_one(plan, |query, limits| self.backend.answer(query, limits))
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
