//! Runs one search on all processes of a cluster.

use std::hash::{BuildHasher, Hasher};
use std::sync::Arc;

use fencepost_semantics::next_state::NextState;
use foldhash::fast::FixedState;

use super::channel::Channel;
use super::handshake::Subject;
use super::session::ClusterSession;
use super::{fetch, handshake};
use crate::parallel::Model;
use crate::parallel::explore::{Explored, Summary, explore};
use crate::parallel::{Goal, Job, LivenessMode, ParallelSearch, word};
use crate::result::SearchResult;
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
    ) -> Result<Option<SearchResult>, Failure> {
        let goal = Goal::complete(LivenessMode::FindLassos);
        Ok(self
            .search_together(&system.into(), limits, session, goal)?
            .map(Into::into))
    }

    /// Like [`ParallelSearch::rule_out`], on a cluster.
    ///
    /// # Errors
    ///
    /// As [`ParallelSearch::explore_together`].
    pub fn rule_out_together(
        &self,
        system: &Arc<dyn NextState>,
        limits: &Limits,
        session: &ClusterSession,
    ) -> Result<Option<SearchResult>, Failure> {
        let goal = Goal::complete(LivenessMode::RuleOut);
        Ok(self
            .search_together(&system.into(), limits, session, goal)?
            .map(Into::into))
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
        let subject = Subject {
            digest: digest(&job),
            reductions: handshake::word(self.reductions),
        };
        let mut channel = Channel::open(session, session.connect(&subject)?)?;
        // After a failure, the others must not wait for this process.
        let explored = explore_all(&job, &mut channel)
            .inspect_err(|failure| session.peers.lose(failure.message.clone()))?;
        channel.close();
        if !session.reports() {
            return Ok(None);
        }
        match explored {
            Some(explored) => job
                .conclude(explored.store, &explored.summary, None)
                .map(Some),
            None => {
                drop(job);
                local
                    .search_unless(model, &limits, goal, &mut |_| false)
                    .map(Some)
            }
        }
    }
}

/// Explores with the other processes, and sums up their results. `None` if cycle detection must follow. That needs
/// all states in one process, and exploring them there costs less than sending them.
fn explore_all(job: &Job, channel: &mut Channel) -> Result<Option<Explored>, Failure> {
    let mut explored = explore(job, Some(channel), &mut |_| false)?;
    let (system, mut all) = (&job.system, Summary::default());
    let own = (explored.summary, system.doubts(), system.executed());
    for (summary, doubts, executed) in channel.broadcast(&own)? {
        all.merge(summary);
        system.doubt(doubts);
        system.execute(&executed);
    }
    let is_complete = all.cut_off.is_none() && !all.is_answered && all.failed_states.is_empty();
    if is_complete
        && job.goal.mode != LivenessMode::LeaveOpen
        && !system.checks().acceptance.is_empty()
    {
        return Ok(None);
    }
    if !job.is_void() {
        let levels = std::mem::take(&mut explored.levels);
        let limit = fetch::fetch_paths(job, channel, &explored.store, levels, &all)?;
        all.cut_off = all.cut_off.or(limit);
    }
    explored.summary = all;
    Ok(Some(explored))
}

/// Hashes everything that the processes must agree on.
fn digest(job: &Job) -> u64 {
    let system = &job.system;
    let text = format!(
        "{} {:?} {:?} {:?} {:?} {:?} {:?}",
        system.subject(),
        system.slots(),
        system.groups(),
        system.parts(),
        &system.checks().acceptance,
        system.checks().asked,
        job.reductions
    );
    let mut hasher = FixedState::with_seed(0).build_hasher();
    hasher.write(text.as_bytes());
    hasher.write_u64(word::hash(job.initial.canonical.iter().copied())); // The layout too.
    hasher.finish()
}
