//! The driver: chooses the engine, runs the passes, restarts where an abstraction is inexact, and merges the findings.
//!
//! Every search of every command goes through [`check`].
//!
//! The driver uses the requested engine, with two exceptions: timed programs need zones, and snapshots of tables or
//! replicas need the interpreter. It searches again when one of the abstractions is not enough:
//!
//! | Reason | Next search | Code |
//! |---|---|---|
//! | A `Restart`, such as inexact ranks | Without the assumption that failed | `mod.rs` |
//! | A timed search fills a link or a notice queue | With larger links, or merged notices | `in_flight.rs` |
//! | Compared clocks have a range of offsets, or jump | With any offset and any part of each jump | `clock_ranges.rs` |
//! | A liveness violation is possible | With only the monitors that its lasso needs | `lassos.rs`, or `stages.rs` if timed |
//! | The model is not small | With faster steps, and slow clients in place of pauses | `wider.rs` |
//! | The model is large | One monitor at a time, or symbolically | `split.rs` |
//!
//! The search of an over-approximation yields `Proofs` (`proofs.rs`), which cannot hold a counterexample. `--verbose`
//! prints each `Pass` with its reason. In a cluster, all processes get the findings of each pass,
//! so they choose the same next one.

mod clock_ranges;
pub(crate) mod in_flight;
mod lassos;
mod lost_calls;
mod merged_notices;
pub(crate) mod pauses;
mod probe;
mod proofs;
mod split;
mod stages;
#[cfg(test)]
mod tests;
mod wider;

use std::cell::Cell;
use std::cmp::max_by_key;
use std::mem;
use std::sync::Arc;

use fencepost_language::program::properties::PropertyKind;
use fencepost_language::program::{ClassId, Program};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{CheckId, CheckSet, Monitors, Property, check_size};
use fencepost_semantics::static_cutoffs::known_in_advance;
use web_time::Instant;

use crate::engine::{Abort, Engine, Pass, Restart, Task, Until};
use crate::failure::{Cause, Failure, INTERNAL_ERROR};
use crate::findings::{Bound, Findings, Statistics, Undecided};
use crate::hints::Hints;
use crate::limits::Limits;
use crate::parallel::cluster::on_process_0;
use crate::reference::Reference;
use crate::zones::Zones;
use lassos::lasso_passes;

/// The message for a defect of an engine.
pub const REPEATED_RESTART: &str = "a search asked for the same restart twice";

/// The result of [`check`].
#[derive(Clone, Debug)]
pub struct Checked {
    /// The program that was searched last, in which the counterexamples replay. Traces need it
    /// [without keys](Program::remove_counter_keys).
    pub program: Arc<Program>,
    /// What the searches of that program established.
    pub findings: Findings,
    /// Counterexamples in other programs: from before a restart, if a limit kept them from being found again, or from
    /// an incomplete search with larger links.
    pub earlier: Vec<Checked>,
}

/// Decides the properties of a task, as far as the limits allow. It stops once every property has a counterexample.
///
/// # Errors
/// A run-time error of the model or a panic of the checker, with the path to it, or an error of the cluster.
pub fn check(engine: &dyn Engine, task: &Task, limits: &Limits) -> Result<Checked, Failure> {
    check_until(engine, task, Until::AllViolated, limits)
}

/// Like [`check`], with another condition for stopping.
///
/// # Errors
/// As [`check`].
pub fn check_until(
    engine: &dyn Engine,
    task: &Task,
    until: Until,
    limits: &Limits,
) -> Result<Checked, Failure> {
    check_with(engine, task, until, &Hints::default(), limits)
}

/// Like [`check`], but a large search of a timed program ends at its first violation.
///
/// # Errors
/// As [`check`].
pub fn refute(
    engine: &dyn Engine,
    task: &Task,
    hints: &Hints,
    limits: &Limits,
) -> Result<Checked, Failure> {
    let until = match task.program.timing {
        Some(_) => Until::AnyViolated,
        None => Until::AllViolated,
    };
    check_with(engine, task, until, hints, limits)
}

/// Like [`check_until`], with hints.
///
/// # Errors
/// As [`check`].
pub fn check_with(
    engine: &dyn Engine,
    task: &Task,
    until: Until,
    hints: &Hints,
    limits: &Limits,
) -> Result<Checked, Failure> {
    // A pass may need only some of the monitors, but the replay of its counterexample needs all.
    let monitors = Monitors::new(&task.program, task.asked);
    check_size(&monitors).map_err(|why| Failure::new(Cause::Model, why))?;
    let reason = Cell::new("first search");
    in_flight::with_enough_room(task, limits, |task, limits| {
        let pass = Pass {
            reason: reason.replace("again, because a link or a queue of notices was full"),
            until,
            hints: hints.clone(),
            ..Pass::new(task)
        };
        Driver::new(engine, pass, limits).run()
    })
}

/// Runs one pass over the program as it is, without the restarts that would change the program or the engine.
///
/// # Errors
/// As [`check`], or the reason for such a restart.
pub fn run_pass(engine: &dyn Engine, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
    let mut driver = Driver::new(engine, pass.clone(), limits);
    let findings = driver.search_or_widen(pass)?;
    let findings = driver.qualify(findings);
    Ok(driver.finish(findings).findings)
}

struct Driver<'a> {
    /// For programs in ticks.
    engine: &'a dyn Engine,
    zones: Zones,
    limits: Limits,
    begin: Instant,
    /// The current program and options, with all asked properties.
    task: Pass,
    /// The bounds that restarts have put on the program.
    bounds: Vec<Bound>,
    /// Whether a restart has replaced the program by one without merged notices.
    is_unmerged: bool,
    /// Every counterexample so far in the current program, for the case that a limit stops a later search.
    counterexamples: Findings,
    /// The same for earlier programs.
    earlier: Vec<Checked>,
    /// The size of the largest search so far, for the case that a limit stops a later one at its start.
    largest: Statistics,
}

impl<'a> Driver<'a> {
    fn new(engine: &'a dyn Engine, task: Pass, limits: &Limits) -> Driver<'a> {
        let zones = Zones {
            threads: engine.threads(),
        };
        Driver {
            engine,
            zones,
            limits: limits.begun(),
            begin: Instant::now(),
            task,
            bounds: Vec::new(),
            is_unmerged: false,
            counterexamples: Findings::default(),
            earlier: Vec::new(),
            largest: Statistics::default(),
        }
    }

    fn engine(&self) -> &dyn Engine {
        match self.task.program.timing {
            Some(_) => &self.zones,
            None if self.task.is_interpreted => &Reference,
            None => self.engine,
        }
    }

    /// Process 0 alone runs an engine that a cluster cannot share.
    fn run_engine(&self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        let engine = self.engine();
        let search = || pass.metered(|pass| engine.search(pass, limits));
        if engine.is_custom() || engine.cluster().is_some() {
            return search();
        }
        on_process_0(self.engine.cluster(), || match limits.is_over(self.begin) {
            Some(limit) => Ok(Findings::stopped(pass.asked, limit)),
            None => search(),
        })?
    }

    /// Runs all passes, from the start after each restart.
    fn run(mut self) -> Result<Checked, Failure> {
        loop {
            let keyed = self.task.program.keyed_classes().next();
            match self.all_properties() {
                Ok(findings) => return Ok(self.finish(findings)),
                Err(Abort::Restart(reason)) => self.restart(reason)?,
                // The error may be a comparison of different keys. Any other is found again.
                Err(Abort::Failure(failure))
                    if failure.cause == Cause::Model && keyed.is_some() =>
                {
                    self.restart(Restart::InexactRanks(keyed.unwrap_or_default()))?;
                }
                // The path to this error does not replay in the caller's program.
                Err(Abort::Failure(failure))
                    if self.is_unmerged && failure.cause == Cause::Model =>
                {
                    return Err(Failure::new(Cause::Model, failure.message));
                }
                Err(Abort::Failure(failure)) => return Err(failure),
            }
        }
    }

    /// Searches for leaks separately if their facts leave no room for those of the other liveness properties.
    fn all_properties(&mut self) -> Result<Findings, Abort> {
        let asked = self.task.asked;
        let others = asked.filter(|it| it != CheckId::LeakedLock);
        if others == asked
            || others.is_empty()
            || !Monitors::new(&self.task.program, asked.into()).lacks_loops()
        {
            return self.all_stages();
        }
        let mut search = |part| {
            self.task.asked = part;
            let findings = self.all_stages();
            self.task.asked = asked;
            findings
        };
        let mut all = search(others)?;
        let mut leaks = search([CheckId::LeakedLock].into_iter().collect())?;
        // A lack of room concerns only the properties of its own search.
        for part in [&mut all, &mut leaks] {
            if part.cutoffs.remove(&Cutoff::Progress) {
                let liveness = part.asked.filter(CheckId::is_liveness).iter();
                part.undecided
                    .extend(liveness.map(|it| (it, Undecided::Cutoff(Cutoff::Progress))));
            }
        }
        all.mark_finished();
        all.merge(leaks.uncounted());
        Ok(all)
    }

    /// The confirmed findings about some of the properties.
    fn stage(&mut self, asked: CheckSet) -> Result<Findings, Abort> {
        let findings = match self.search_with_repeated_handlers(asked)? {
            Some(findings) => findings,
            None => {
                let findings = self.all_passes(&self.task.asking(asked))?;
                self.qualify(findings)
            }
        };
        match findings.cutoffs.contains(&Cutoff::ForgottenGrant) {
            true => Err(Restart::ForgottenGrant.into()),
            false => self.confirm_merged_notices(findings),
        }
    }

    /// One pass with all monitors, then further ones for the liveness properties that it leaves open. Only the states
    /// of the first pass are counted.
    fn all_passes(&mut self, task: &Pass) -> Result<Findings, Abort> {
        let (safety, liveness) = (task.safety(), task.liveness());
        if task.program.timing.is_some() || liveness.is_empty() {
            return self.search_or_widen(&Pass {
                builds_lassos: task.builds_lassos && (safety.is_empty() || liveness.is_empty()),
                ..task.clone()
            });
        }
        let (mut all, mut open, mut are_suspected) = (None, liveness, false);
        if !safety.is_empty() {
            let first = self.search_or_widen(&Pass {
                builds_lassos: false,
                ..task.clone()
            })?;
            open = open.filter(|it| !first.unviolated.contains(it));
            // A custom engine may leave every liveness property open, and a symbolic search may
            // give up on one.
            are_suspected = first.statistics.is_reduced && !self.engine().is_custom();
            all = Some(first);
        }
        for pass in lasso_passes(
            &task.asking(open).because("a search for a loop"),
            are_suspected,
        ) {
            let next = if safety.is_empty() {
                self.search_or_widen(&pass)?
            } else {
                self.search_or_split(&pass)?
            };
            match &mut all {
                Some(all) => {
                    all.mark_finished();
                    all.merge(next.uncounted());
                }
                None => all = Some(next),
            }
        }
        Ok(all.unwrap_or_default())
    }

    /// Searches the current program, and keeps its counterexamples.
    fn search(&mut self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        let findings = self.call_engine(pass, limits)?;
        let findings =
            clock_ranges::cover(pass, findings, &|wider| self.run_engine(wider, limits))?;
        if let Some(observer) = &pass.hints.observer {
            for (property, found) in &findings.violations {
                (observer.notify)(&pass.program, *property, found);
            }
        }
        self.counterexamples.merge(Findings {
            violations: findings.violations.clone(),
            may_be_suboptimal: true,
            ..Findings::default()
        });
        Ok(findings)
    }

    /// Calls the engine. It handles the restarts that concern just this pass.
    fn call_engine(&mut self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        let mut pass = pass.clone();
        loop {
            pass.derives_promises = self.task.derives_promises;
            match self.run_engine(&pass, limits) {
                Err(Abort::Restart(Restart::UnderivedPromise)) if pass.derives_promises => {
                    self.task.derives_promises = false;
                    pass.reason = Restart::UnderivedPromise.reason();
                }
                Err(Abort::Restart(Restart::AsymmetricCycle)) if pass.renames_clients => {
                    (pass.renames_clients, pass.is_local) = (false, true);
                    pass.reason = Restart::AsymmetricCycle.reason();
                }
                Err(abort) => return Err(abort),
                Ok(findings) => {
                    self.largest = max_by_key(self.largest, findings.statistics, |it| it.states);
                    return Ok(findings);
                }
            }
        }
    }

    /// Changes the engine or the program so that the reason cannot recur.
    fn restart(&mut self, reason: Restart) -> Result<(), Failure> {
        self.task.reason = reason.reason();
        let program = match reason {
            Restart::TooManyIds => {
                self.task.is_interpreted = true;
                return Ok(());
            }
            Restart::InexactRanks(class) => self.with_finer_counters(class),
            Restart::MergedNotices => {
                (self.is_unmerged, self.task.is_local) = (true, true);
                self.task.program.without_merged_notices()
            }
            Restart::ForgottenGrant => {
                // A token that was shown under a forgotten grant may have been compared with the wrong ones.
                self.counterexamples
                    .violations
                    .remove(&Property::TokenOrder.into());
                self.task.is_local = true;
                self.task.program.with_kept_grants()
            }
            Restart::UnderivedPromise | Restart::AsymmetricCycle => None,
        };
        let recurred = || Failure::new(INTERNAL_ERROR, REPEATED_RESTART);
        let program = Arc::new(program.ok_or_else(recurred)?);
        self.task.derives_promises = true;
        self.earlier.push(Checked {
            program: mem::replace(&mut self.task.program, program),
            findings: mem::take(&mut self.counterexamples),
            earlier: Vec::new(),
        });
        Ok(())
    }

    fn with_finer_counters(&mut self, class: ClassId) -> Option<Program> {
        let program = self.task.program.with_finer_counters(class)?;
        let class = &program.classes[usize::from(class)];
        let bound = Bound::Counters(class.members.clone(), class.bound.into());
        self.bounds.extend((!class.ranks).then_some(bound));
        Some(program)
    }

    /// Adds what follows from the program itself: its bounds and cutoffs, and the doubt about merged notices.
    fn qualify(&self, mut findings: Findings) -> Findings {
        let Pass { program, asked, .. } = &self.task;
        findings.asked = *asked;
        findings.bounds.extend(self.bounds.iter().cloned());
        let in_flight = in_flight::bound(program, &findings);
        let in_flight = in_flight.filter(|bound| !findings.bounds.contains(bound));
        findings.bounds.extend(in_flight);
        findings.cutoffs.extend(known_in_advance(program, *asked));
        if findings.unviolated.contains(Property::BeliefOverlap)
            && let Some(coverage) = &findings.coverage
            && coverage.pruned(program).instant_section().is_some()
        {
            findings.cutoffs.insert(Cutoff::InstantSection);
        }
        let selected = program.selected_property();
        let has_deadline =
            selected.is_some_and(|it| matches!(it.kind, PropertyKind::Response(Some(_))));
        let bounds = [Cutoff::InFlightBound, Cutoff::CounterBound];
        if has_deadline && bounds.iter().any(|it| findings.cutoffs.contains(it)) {
            findings.cutoffs.insert(Cutoff::Deadline);
        }
        let merges_notices = program.without_merged_notices().is_some();
        // The further searches that these proofs need have only the program's own pauses.
        if let Some(longest) = &mut findings.longest_pause
            && (merges_notices || program.with_clock_ranges().is_some())
        {
            longest.proved = CheckSet::EMPTY;
        }
        if merges_notices {
            let doubtful = findings.unviolated.iter();
            let doubtful = doubtful.map(|it| (it, Undecided::MergedNotices));
            findings.undecided.extend(doubtful);
        }
        findings
    }

    fn finish(mut self, mut findings: Findings) -> Checked {
        if findings.limit().is_some() {
            findings.statistics = max_by_key(self.largest, findings.statistics, |it| it.states);
            let lost = &mut self.counterexamples.violations;
            lost.retain(|it, _| !findings.violations.contains_key(it));
            if !lost.is_empty() {
                findings.merge(self.counterexamples);
            }
        } else {
            self.earlier.clear();
        }
        if findings.cutoffs.contains(&Cutoff::ClockDrift) {
            // These paths were found as if `now` did not drift.
            findings.violations.clear();
            self.earlier.clear();
        }
        let mut known: CheckSet = findings.violations.keys().copied().collect();
        self.earlier.retain_mut(|Checked { findings, .. }| {
            findings.violations.retain(|it, _| !known.contains(*it));
            findings.asked = findings.violations.keys().copied().collect();
            known = known.union(findings.asked);
            !findings.asked.is_empty()
        });
        findings.statistics.time = self.begin.elapsed();
        findings.sketch = findings.sketches.first().cloned();
        Checked {
            program: self.task.program,
            findings,
            earlier: self.earlier,
        }
    }
}
