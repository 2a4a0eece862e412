//! After the exploration of a parallel search: sums up the result and builds the counterexamples.
//!
//! A `Job` is the context of one search, and a `Space` is a read-only view of the states that it has stored. The counterexample to a
//! safety property is a path. The counterexample to a liveness property is a *lasso*: a path that ends in a *loop*, which repeats
//! forever. The *recurrent* states are the states that lie on some cycle without a fault.
//!
//! An *acceptance condition* describes the loops that violate a property, and a *family* is a set of conditions that differ only in
//! the client that they are about. A *relaxed* condition does not name a client and accepts more loops, so it can only prove a
//! property.
//!
//! The compiler makes assumptions that shrink the states. A search is *void* if one of them has failed.

use std::sync::Arc;

use fencepost_document::collections::OrderBy;
use fencepost_semantics::property::{CheckId, CheckSet};

use super::cycles::CycleVerdict;
use super::edge_log::EdgeLog;
use super::explore::Summary;
use super::goal::LivenessMode;
use super::job::Job;
use super::recurrent::Recurrent;
use super::space::Space;
use super::store::Store;
use super::{graph, paths};
use crate::cancel::GRACE;
use crate::engine::Until;
use crate::failure::{Cause, Failure};
use crate::family::Family;
use crate::findings::{Findings, Statistics, Stop, Undecided};
use crate::limits::Limit;
use crate::plain_search::guarded;
use crate::reductions::Reductions;
use crate::threads;
use crate::turn::Size;

impl Job {
    /// Returns the findings of the search. `edges` has the transitions that the exploration has recorded for the search for cycles,
    /// and `loops` has the lassos that were found earlier.
    pub(super) fn conclude(
        self: &Arc<Job>,
        store: Store,
        summary: &Summary,
        edges: Option<EdgeLog>,
        loops: Findings,
    ) -> Result<Findings, Failure> {
        let mut findings = self.sum_up(summary);
        findings.merge(loops);
        if !self.is_void() && !summary.is_suspended {
            let build = || self.build_counterexamples(store, summary, edges, &mut findings);
            let built = guarded(build, Vec::new);
            built.map_err(|panicked| Failure::new(Cause::Internal, panicked.message))??;
        }
        findings.may_be_suboptimal = findings.limit().is_some();
        findings.statistics.time = self.budget.elapsed();
        Ok(findings)
    }

    /// Whether the search stops at a failed assumption of the compiler. It is then repeated, so its paths are of no use.
    pub(super) fn is_void(&self) -> bool {
        self.goal.until != Until::Complete && self.system.failed_assumptions() != 0
    }

    pub(super) fn sum_up(&self, summary: &Summary) -> Findings {
        let count = |count: u64| usize::try_from(count).unwrap_or(usize::MAX);
        let states = count(summary.counted_states());
        Findings {
            asked: self.system.checks().asked,
            stop: match summary.cut_off.or_else(|| self.budget.too_many(states)) {
                Some(limit) => Stop::Limit(limit),
                None if summary.is_answered => Stop::Answered,
                None => Stop::Complete,
            },
            suspended: (summary.is_suspended).then(|| Size::of(summary.states, summary.expanded)),
            statistics: Statistics {
                states,
                transitions: count(summary.transitions),
                depth: summary.depth as usize,
                is_reduced: self.reductions != Reductions::NONE,
                ..Statistics::default()
            },
            ..Findings::default()
        }
    }

    /// Adds the paths to violations, and after a complete search also the lassos. A run-time error of the model is returned as a
    /// failure.
    fn build_counterexamples(
        self: &Arc<Job>,
        mut store: Store,
        summary: &Summary,
        edges: Option<EdgeLog>,
        findings: &mut Findings,
    ) -> Result<(), Failure> {
        let (first, edges) = (
            &summary.first,
            edges.filter(|_| findings.stop == Stop::Complete),
        );
        let build = |space: Space| {
            self.budget.deadline().for_counterexamples().run(|| {
                paths::to_error(&space, &summary.failed_states, self.threads)
                    .map_or(Ok(()), Err)?;
                if self.goal.builds_paths {
                    findings.violations.append(&mut paths::to_violations(
                        &space,
                        first,
                        self.threads,
                    ));
                }
                Ok(space)
            })
        };
        let too_many = Limit::States(findings.statistics.states);
        let space = Space::new(self, &mut store).map_or(Err(too_many), build);
        // `first` has the cost of the cheapest violation of each safety property, by the property's bit.
        let violated: CheckSet = first
            .keys()
            .map(|bit| self.violations.properties[*bit])
            .collect();
        let space = space.map_err(|it| findings.stop = Stop::Limit(it)).ok();
        let space = space.transpose()?;
        for property in violated.iter() {
            if !findings.violations.contains_key(&property) {
                findings.undecided.insert(property, Undecided::NotRebuilt);
                if self.goal.builds_paths && findings.limit().is_none() {
                    self.lost()?;
                }
            }
        }
        if let Some(space) = space.filter(|_| findings.stop == Stop::Complete) {
            let open = self.find_lassos_in_time(&space, edges, findings)?;
            if findings.limit().is_none() {
                findings.complete(open);
            }
        }
        Ok(())
    }

    /// Whether the search looks for lassos after each number of faults. A loop has no fault, so the cheapest lasso lies among the
    /// states with the lowest number of faults that has any lasso.
    pub(super) fn looks_for_loops_early(&self) -> bool {
        let checks = self.system.checks();
        self.goal.mode == LivenessMode::FindLassos
            && self.goal.until != Until::Complete
            && self.reductions.servers
            && checks.safety.is_empty()
            && !checks.acceptance.is_empty()
    }

    /// Adds the lassos among the states that have been explored so far, and returns whether the search can end.
    pub(super) fn find_early_lassos(
        self: &Arc<Job>,
        store: &mut Store,
        edges: Option<EdgeLog>,
        loops: &mut Findings,
    ) -> Result<bool, Failure> {
        let Some(space) = Space::new(self, store) else {
            return Ok(false);
        };
        let open = guarded(|| self.find_lassos_in_time(&space, edges, loops), Vec::new);
        space.restore(store);
        let open = open.map_err(|panicked| Failure::new(Cause::Internal, panicked.message))??;
        loops
            .undecided
            .extend(open.iter().map(|id| (id, Undecided::Unconfirmed)));
        let violated = loops.violations.keys().copied().collect();
        let is_answered = self.goal.until.is_met(self.system.checks().asked, violated);
        Ok(is_answered || !open.is_empty() || loops.limit().is_some())
    }

    fn find_lassos_in_time(
        &self,
        space: &Space,
        edges: Option<EdgeLog>,
        findings: &mut Findings,
    ) -> Result<CheckSet, Failure> {
        let deadline = self.budget.deadline().with_grace(GRACE);
        deadline
            .run(|| self.find_lassos(space, edges, findings))
            .unwrap_or_else(|limit| {
                findings.stop = Stop::Limit(limit);
                Ok(CheckSet::EMPTY)
            })
    }

    /// Finds the best lasso of each liveness property that does not have a counterexample yet, with one family of conditions per
    /// thread. Returns the properties that it cannot decide.
    fn find_lassos(
        &self,
        space: &Space,
        edges: Option<EdgeLog>,
        findings: &mut Findings,
    ) -> Result<CheckSet, Failure> {
        let (threads, mode) = (self.threads, self.goal.mode);
        let checks = self.system.checks();
        let mut families = Family::all(&checks.acceptance);
        families.retain(|family| !findings.violations.contains_key(&family.property()));
        if mode == LivenessMode::LeaveOpen {
            return Ok(findings.asked.filter(CheckId::is_liveness));
        }
        if families.is_empty() {
            return Ok(CheckSet::EMPTY);
        }
        let recurrent = graph::recurrent_states(space, edges);
        let recurrent = match recurrent.and_then(|groups| Recurrent::new(space, groups)) {
            Ok(recurrent) => recurrent,
            Err(limit) => {
                findings.stop = Stop::Limit(limit);
                return Ok(CheckSet::EMPTY);
            }
        };
        let (mut lassos, mut open) = (Vec::new(), CheckSet::EMPTY);
        // The relaxed conditions are fewer, and unlike the exact conditions they can be checked under client symmetry.
        let relaxed = Family::all(&checks.relaxed);
        let mut suspected = CheckSet::EMPTY;
        for family in &relaxed {
            if !suspected.contains(family.property()) {
                match family.find(space, &recurrent, threads, LivenessMode::RuleOut) {
                    Ok(CycleVerdict::None) => {}
                    Ok(_) => suspected.insert(family.property()),
                    Err(limit) => findings.stop = Stop::Limit(limit),
                }
            }
        }
        if self.merges_clients {
            open = suspected;
        }
        // Check the exact conditions of a property only if it has no relaxed conditions, or if those have a loop and the clients
        // keep their names.
        families.retain(|family| {
            let property = family.property();
            relaxed.iter().all(|it| it.property() != property)
                || suspected.contains(property) && !open.contains(property)
        });
        while !families.is_empty() && findings.limit().is_none() {
            let batch: Vec<_> = families.drain(..threads.min(families.len())).collect();
            let results = threads::each(&batch, |family| {
                family.find(space, &recurrent, threads, mode)
            });
            for (property, result) in batch.iter().map(Family::property).zip(results) {
                match result {
                    Ok(CycleVerdict::None) => {}
                    Ok(CycleVerdict::Found(lasso)) => lassos.push((property, lasso)),
                    Ok(CycleVerdict::Lost) if !self.merges_clients => self.lost()?,
                    Ok(CycleVerdict::Open | CycleVerdict::Lost) => open.insert(property),
                    Err(limit) => findings.stop = Stop::Limit(limit),
                }
            }
            families.retain(|family| !open.contains(family.property()));
        }
        lassos.retain(|(property, _)| !open.contains(*property));
        lassos.order_by(Clone::clone);
        for (property, lasso) in lassos {
            findings.violations.entry(property).or_insert(lasso.into());
        }
        Ok(open)
    }

    /// A violation without a counterexample is an internal error, unless the search is void anyway.
    fn lost(&self) -> Result<(), Failure> {
        if self.system.failed_assumptions() != 0 {
            return Ok(());
        }
        let message = "a property is violated, but its counterexample could not be rebuilt";
        Err(Failure::new(Cause::Internal, message))
    }
}
