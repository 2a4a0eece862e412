//! After exploration: sums up the workers' results and builds the counterexamples.

use std::collections::BTreeMap;
use std::sync::Arc;

use fencepost_semantics::property::PropertySet;

use super::cycles::{CycleVerdict, Family, LivenessMode};
use super::dataflow::Summary;
use super::job::Job;
use super::space::Space;
use super::store::Store;
use super::{graph, paths};
use crate::cancel::GRACE;
use crate::engine::Until;
use crate::failure::{Cause, Failure};
use crate::findings::{Findings, Statistics, Stop, Undecided};
use crate::limits::Limit;
use crate::reductions::Reductions;
use crate::sequential::{Cost, guarded};
use crate::threads;

impl Job {
    pub(super) fn conclude(
        self: &Arc<Job>,
        stores: Vec<Store>,
        summaries: &[Summary],
        mode: LivenessMode,
    ) -> Result<Findings, Failure> {
        let mut findings = self.sum_up(summaries);
        // A search that stops at a failed assumption is repeated, so its paths are of no use.
        if self.until == Until::Complete || self.system.doubts() == 0 {
            let build = || self.build_counterexamples(stores, summaries, mode, &mut findings);
            let built = guarded(build, Vec::new);
            built.map_err(|panicked| Failure::new(Cause::World, panicked.message))??;
        }
        findings.may_be_suboptimal = findings.limit().is_some();
        findings.statistics.time = self.budget.elapsed();
        Ok(findings)
    }

    fn sum_up(&self, summaries: &[Summary]) -> Findings {
        let count = |of: fn(&Summary) -> u64| -> usize {
            usize::try_from(summaries.iter().map(of).sum::<u64>()).unwrap_or(usize::MAX)
        };
        // After an early stop, the number of stored states depends on the workers' timing.
        let is_answered = summaries.iter().any(|it| it.is_answered);
        let states = count(match is_answered {
            true => |it| it.expanded,
            false => |it| it.states,
        });
        let limit = summaries.iter().find_map(|it| it.cut_off);
        let depths = summaries.iter().map(|it| it.depth as usize);
        Findings {
            asked: self.system.asked(),
            stop: match limit.or_else(|| self.budget.too_many(states)) {
                Some(limit) => Stop::Limit(limit),
                None if is_answered => Stop::Answered,
                None => Stop::Complete,
            },
            statistics: Statistics {
                states,
                transitions: count(|it| it.transitions),
                depth: depths.max().unwrap_or(0),
                is_reduced: self.reductions != Reductions::NONE,
                ..Statistics::default()
            },
            ..Findings::default()
        }
    }

    fn build_counterexamples(
        self: &Arc<Job>,
        stores: Vec<Store>,
        summaries: &[Summary],
        mode: LivenessMode,
        findings: &mut Findings,
    ) -> Result<(), Failure> {
        let first = first(summaries, self.violable.len());
        let build = |space: Space| {
            self.budget.deadline().for_counterexamples().run(|| {
                paths::to_error(&space, summaries, self.threads).map_or(Ok(()), Err)?;
                findings.violations = paths::to_violations(&space, &first, self.threads);
                Ok(space)
            })
        };
        let too_many = Limit::States(findings.statistics.states);
        let space = Space::new(self, stores).map_or(Err(too_many), build);
        let violated: PropertySet = first.keys().map(|bit| self.violable[*bit]).collect();
        let space = space.map_err(|it| findings.stop = Stop::Limit(it)).ok();
        let space = space.transpose()?;
        for property in violated.iter() {
            if !findings.violations.contains_key(&property) {
                findings.undecided.insert(property, Undecided::NotRebuilt);
                findings.limit().map_or_else(|| self.lost(), |_| Ok(()))?;
            }
        }
        if let Some(space) = space.filter(|_| findings.stop == Stop::Complete) {
            let deadline = self.budget.deadline().with_grace(GRACE);
            match deadline.run(|| self.find_lassos(&space, mode, findings)) {
                Ok(result) => result?,
                Err(limit) => findings.stop = Stop::Limit(limit),
            }
        }
        Ok(())
    }

    /// Finds the best lasso of each liveness property, with one family of loops per thread, and completes the search.
    fn find_lassos(
        &self,
        space: &Space,
        mode: LivenessMode,
        findings: &mut Findings,
    ) -> Result<(), Failure> {
        let threads = self.threads.max(1);
        let mut families = Family::all(self.system.loops());
        if families.is_empty() {
            findings.complete(PropertySet::EMPTY);
            return Ok(());
        }
        let recurrent = match graph::recurrent_states(space, threads) {
            Ok(recurrent) => recurrent,
            Err(limit) => {
                findings.stop = Stop::Limit(limit);
                return Ok(());
            }
        };
        let (mut lassos, mut open) = (Vec::new(), PropertySet::EMPTY);
        // The relaxed conditions are fewer, and unlike the exact ones they can be checked under client symmetry.
        let relaxed = Family::all(self.system.relaxed_loops());
        let mut suspected = PropertySet::EMPTY;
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
        lassos.sort();
        for (property, lasso) in lassos {
            findings.violations.entry(property).or_insert(lasso.into());
        }
        if findings.limit().is_none() {
            findings.complete(open);
        }
        Ok(())
    }

    /// A violation without a counterexample is an internal error, unless the search is void anyway.
    fn lost(&self) -> Result<(), Failure> {
        if self.system.doubts() != 0 {
            return Ok(());
        }
        let message = "a property is violated, but its counterexample could not be rebuilt";
        Err(Failure::new(Cause::World, message))
    }
}

/// The cost of the cheapest violation of each property that has one, by the bit of the property.
fn first(summaries: &[Summary], properties: usize) -> BTreeMap<usize, Cost> {
    let of = |bit: usize| {
        let costs = summaries
            .iter()
            .filter_map(|summary| summary.first.get(bit).copied().flatten());
        costs.min().map(|cost| (bit, cost))
    };
    (0..properties).filter_map(of).collect()
}
