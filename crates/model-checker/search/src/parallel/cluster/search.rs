//! Runs one search on all processes of a cluster.
//!
//! Each process stores a part of the states. The *cost* of a state is the number of faults and then of steps on its cheapest path, and
//! a *level* is the set of states of one cost. After the exploration, process 0 fetches the states that it needs for the
//! counterexamples. An *acceptance* condition describes the cycles that violate a liveness property. A `Job` is the input of one
//! search, and is *void* if an assumption of the compiler has failed, so that the search will be repeated.

use std::sync::Arc;

use fencepost_semantics::next_state::NextState;

use super::channel::Channel;
use super::fetch;
use super::session::{ClusterSession, require_same};
use crate::parallel::Model;
use crate::parallel::explore::{Exploration, Explored, Summary};
use crate::parallel::{Goal, Job, LivenessMode, ParallelSearch};
use crate::plain_search::Cost;
use crate::{Failure, Findings, Limits, threads};

impl ParallelSearch {
    /// Searches on a cluster, with the session's thread count. Process 0 gets the result, the
    /// others `None`. A limit or interrupt on any process stops them all.
    ///
    /// # Errors
    ///
    /// As [`ParallelSearch::explore`], or if a peer is lost.
    pub fn explore_together(
        &self,
        system: &Arc<dyn NextState>,
        limits: &Limits,
        session: &ClusterSession,
    ) -> Result<Option<Findings>, Failure> {
        let goal = Goal::complete(LivenessMode::FindLassos);
        self.search_together(&system.into(), limits, session, goal)
    }

    pub(crate) fn search_together(
        &self,
        model: &Model,
        limits: &Limits,
        session: &ClusterSession,
        goal: Goal,
    ) -> Result<Option<Findings>, Failure> {
        let limits = Limits {
            interrupt: Some(Arc::clone(&session.peers.interrupt)),
            ..limits.begun()
        };
        let local = ParallelSearch {
            threads: session.threads,
            ..*self
        };
        let job = Job::new(model, &limits, local, goal)?;
        threads::check(job.threads)?;
        require_same(session, &subject(&job), self.reductions)?;
        // Cycle detection needs all states in one process.
        if goal.mode != LivenessMode::LeaveOpen && !job.system.checks().acceptance.is_empty() {
            let alone = || local.search_model(model, &limits, goal);
            return session.reports().then(alone).transpose();
        }
        // After a failure, the others must not wait for this process.
        let explored = explore_all(&job, &mut threads::lock(&session.channel))
            .map_err(|failure| session.peers.fail(failure))?;
        let conclude = || {
            explored.summary.count_since(&Summary::default());
            job.conclude(explored.store, &explored.summary, None, Findings::default())
        };
        session.reports().then(conclude).transpose()
    }
}

/// Explores with the other processes, sums up their results, and fetches the paths.
fn explore_all(job: &Job, channel: &mut Channel) -> Result<Explored, Failure> {
    let mut explored = explore_to(job, channel, None)?;
    let mut all = explored.summary.clone();
    let violations = all
        .first
        .values()
        .copied()
        .filter(|_| job.goal.builds_paths && !all.is_suspended);
    let errors = all.failed_states.iter().map(|failed| failed.cost);
    if let Some(last) = violations.chain(errors).max().filter(|_| !job.is_void()) {
        // Only the first levels were kept, because a proof does not need any. If the paths need more levels, explore again up to the
        // highest cost that is needed.
        if explored.levels.last().is_none_or(|(cost, _)| *cost < last) {
            drop(explored);
            explored = explore_to(job, channel, Some(last))?;
        }
        let levels = std::mem::take(&mut explored.levels);
        let limit = fetch::fetch_paths(job, channel, &explored.store, levels, &all)?;
        all.cut_off = all.cut_off.or(explored.summary.cut_off).or(limit);
    }
    explored.summary = all;
    Ok(explored)
}

/// Explores up to the cost `last`, or without such a limit if it is `None`. The summary in the result covers all processes.
fn explore_to(job: &Job, channel: &mut Channel, last: Option<Cost>) -> Result<Explored, Failure> {
    let exploration = Exploration::new(job).run(job, Some(channel), last, &mut |_, _| false)?;
    let mut explored = exploration.finish();
    let system = &job.system;
    let own = (
        std::mem::take(&mut explored.summary),
        system.failed_assumptions(),
        system.encoded_coverage(),
    );
    for (summary, failed, coverage) in channel.broadcast(&own)? {
        explored.summary.merge(summary);
        system.merge_failed_assumptions(failed);
        system.merge_coverage(&coverage);
    }
    Ok(explored)
}

/// Describes everything that the processes must agree on. The initial state is included because it shows the layout of a state.
fn subject(job: &Job) -> String {
    let (system, checks) = (&job.system, job.system.checks());
    let model = (
        system.subject(),
        system.slots(),
        system.groups(),
        system.parts(),
    );
    let search = (
        &checks.acceptance,
        checks.asked,
        job.goal,
        &job.initial.canonical,
    );
    format!("{model:?} {search:?}")
}
