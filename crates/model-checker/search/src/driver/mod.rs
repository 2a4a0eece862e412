//! The driver: chooses the engine, runs the passes, restarts where an abstraction is inexact, and merges the findings.
//!
//! Every search of every command goes through [`check`].
//!
//! An *engine* is a search algorithm, and a *pass* is one search of one program by an engine. The driver uses the requested engine,
//! with two exceptions. A *timed* program, which has real durations instead of ticks, needs the zone engine. A program that takes
//! snapshots of tables or replicas needs the interpreter.
//!
//! `strategy` chooses each search among the `approximations` of the model, and the `board` records what the search shows. All of that
//! starts again after a [`Restart`], or with larger links (`in_flight`). In a cluster, all processes get the findings of each search,
//! so they choose the same next search.
//!
//! - A `Width` names a version of the model. A narrow version has fewer executions and can only find violations. A wide version has
//!   more executions and can only prove properties.
//! - In *lockstep*, each thread takes exactly one step per tick. With *faster steps*, a step can take less than a tick.
//! - A *shortcut* tries to prove properties in a wide version first. An *alternative* is a very wide version (without timing, or in
//!   real time), for which a large search is suspended.
//! - A *monitor* is the state that is added to the model to detect the violations of a property.
//! - A *cutoff* is a reason why a search has left out some executions, such as a full *link* (a connection with messages in flight).
//! - A *lasso* is the counterexample to a liveness property: a path that ends in a cycle.
//!
//! Several abstractions make a search smaller, and cause a restart if they turn out to be inexact. Counters are replaced by
//! their *ranks*, which keep only their order. Repeated *notices* (notifications to a client) are *merged*. A *grant* (a period in
//! which a client has the lock) is *forgotten* after it ends. A server's *promise* of the lock is *derived* from the model's
//! variables instead of being stored. `docs/internals/soundness.md` lists them all.

mod alternatives;
mod approximations;
mod board;
mod groups;
mod in_flight;
mod lost_calls;
pub(crate) mod pauses;
pub(crate) mod sizes;
mod strategy;
#[cfg(test)]
mod tests;

use std::cell::Cell;
use std::cmp::max_by_key;
use std::collections::BTreeMap;
use std::mem;
use std::sync::Arc;

use fencepost_language::program::properties::PropertyKind;
use fencepost_language::program::{ClassId, Program};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{CheckId, CheckSet, Monitors, Property, check_size};
use fencepost_semantics::static_cutoffs::known_in_advance;
use web_time::Instant;

pub use self::approximations::Steps;
use self::approximations::{Approximations, Width};
use self::board::{Aim, Attempt, Board, Status};
pub use self::sizes::Sizes;
use self::strategy::Strategy;
use crate::engine::{Abort, Engine, Pass, Restart, Task, Until};
use crate::failure::{Cause, Failure};
use crate::findings::{Bound, Findings, Statistics, Stop, Undecided};
use crate::hints::Hints;
use crate::limits::{Limit, Limits};
use crate::meter::Purpose;
use crate::parallel::cluster::on_process_0;
use crate::plain::Plain;
use crate::turn::Continuation;
use crate::zones::{RealTimeProof, Zones};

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
    /// Counterexamples in other programs: with faster steps, from an incomplete search with larger
    /// links, or from before a restart if a limit kept them from being found again.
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
    check_with(
        engine,
        task,
        Steps::AsGiven,
        until,
        &Hints::default(),
        limits,
    )
}

/// Like [`check_until`], with hints.
///
/// # Errors
/// As [`check`]. A path has faster steps only if the program as it is given has no error.
pub fn check_with(
    engine: &dyn Engine,
    task: &Task,
    steps: Steps,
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
            reason: reason.replace("again, because a link or a queue of notifications was full"),
            until,
            hints: hints.clone(),
            ..Pass::new(task)
        };
        Driver::new(engine, pass, steps, limits).run()
    })
}

/// Runs one pass over the program as it is, without the restarts that would change the program or the engine.
///
/// # Errors
/// As [`check`], or the reason for such a restart.
pub fn run_pass(engine: &dyn Engine, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
    let mut driver = Driver::new(engine, pass.clone(), Steps::AsGiven, limits);
    let program = &pass.program;
    let merges_notices = program.without_merged_notices().is_some();
    if program.timing.is_some() || pass.liveness().is_empty() && !merges_notices {
        let findings = driver.decide(pass.asked, &mut driver.strategy());
        if !matches!(findings, Err(Abort::Restart(Restart::MergedNotices))) {
            return Ok(driver.finish(findings?).findings);
        }
    }
    let mut findings = driver.search(pass, &driver.limits.clone())?;
    findings
        .cutoffs
        .extend(known_in_advance(program, pass.asked));
    let mut findings = driver.qualify(program, findings);
    let doubtful = findings.unviolated.iter().filter(|_| merges_notices);
    findings
        .undecided
        .extend(doubtful.map(|id| (id, Undecided::MergedNotices)));
    Ok(driver.finish(findings).findings)
}

struct Driver<'a> {
    /// The engine for programs that count ticks.
    engine: &'a dyn Engine,
    zones: Zones,
    real_time: RealTimeProof,
    limits: Limits,
    begin: Instant,
    /// The current program and options, with all asked properties.
    task: Pass,
    steps: Steps,
    /// The bounds that restarts have put on the program.
    bounds: Vec<Bound>,
    /// Whether a restart has replaced the program by one without merged notices.
    is_unmerged: bool,
    /// Every counterexample found so far in the current program. They are kept in case a limit stops a later search.
    counterexamples: Findings,
    /// The counterexamples that were found in earlier programs, which are kept for the same reason.
    earlier: Vec<Checked>,
    /// The counterexamples that need faster steps.
    faster: Vec<Checked>,
    /// The size of the largest search so far, in case a limit stops a later search at its start.
    largest: Statistics,
    /// The last search at each width, if that search can be continued.
    continuations: BTreeMap<Width, Continuation>,
}

impl<'a> Driver<'a> {
    fn new(engine: &'a dyn Engine, task: Pass, steps: Steps, limits: &Limits) -> Driver<'a> {
        let zones = Zones {
            slices: engine.allows_splitting(),
            sizes: engine.sizes(),
        };
        Driver {
            engine,
            zones,
            real_time: RealTimeProof::default(),
            limits: limits.begun(),
            begin: Instant::now(),
            task,
            steps,
            faster: Vec::new(),
            bounds: Vec::new(),
            is_unmerged: false,
            counterexamples: Findings::default(),
            earlier: Vec::new(),
            largest: Statistics::default(),
            continuations: BTreeMap::new(),
        }
    }

    fn engine(&self) -> &dyn Engine {
        match self.task.program.timing {
            Some(_) => &self.zones,
            None if self.task.is_interpreted => &Plain,
            None => self.engine,
        }
    }

    /// Runs one pass with the engine that suits its program. If a cluster cannot share that engine, process 0 runs it alone.
    fn run_engine(&self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        let is_converted = pass.program.timing.is_some() && self.task.program.timing.is_none();
        let engine = if is_converted {
            &self.real_time
        } else {
            self.engine()
        };
        let search = || pass.metered(|pass| engine.search(pass, limits));
        if engine.cluster().is_some() {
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
            // A keyed class is a table of counters that are ranked separately for each key.
            let keyed = self.task.program.keyed_classes().next();
            match self.all_properties() {
                Ok(findings) if findings.cutoffs.contains(&Cutoff::ForgottenGrant) => {
                    self.restart(Restart::ForgottenGrant)?;
                }
                Ok(findings) => return Ok(self.finish(findings)),
                Err(Abort::Restart(reason)) => self.restart(reason)?,
                // The error may be a comparison of counters with different keys, which that ranking cannot represent. Any other
                // error is found again after the restart.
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

    /// Decides all properties. A state has a fixed number of bits for liveness conditions. If `leaked-lock` and the other liveness
    /// properties together need more, `leaked-lock` gets a separate search.
    fn all_properties(&mut self) -> Result<Findings, Abort> {
        let (asked, strategy) = (self.task.asked, &mut self.strategy());
        self.faster.clear();
        let others = asked.filter(|it| it != CheckId::LeakedLock);
        if others == asked
            || others.is_empty()
            || !Monitors::new(&self.task.program, asked).lacks_loops()
        {
            return self.decide(asked, strategy);
        }
        let mut all = self.decide(others, strategy)?;
        let leaks = CheckSet::from_iter([CheckId::LeakedLock]);
        let mut leaks = match all.limit() {
            Some(limit) => Findings::stopped(leaks, limit),
            None => self.decide(leaks, strategy)?,
        };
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

    fn strategy(&self) -> Strategy {
        let (engine, program) = (self.engine(), &self.task.program);
        // Even without reductions, a proof about merged notices takes only one complete search.
        let repeats_first = program.timing.is_none()
            && self.task.until != Until::Complete
            && Arc::ptr_eq(&self.steps.of(program), program)
            && program.without_merged_notices().is_some();
        Strategy {
            takes_shortcuts: engine.allows_splitting() || repeats_first,
            splits: engine.allows_splitting() && self.limits.states.is_none(),
            suspends: engine.allows_splitting(),
            demand: self.task.hints.demand,
        }
    }

    /// Runs the searches that the strategy chooses.
    fn decide(&mut self, asked: CheckSet, strategy: &mut Strategy) -> Result<Findings, Abort> {
        let reduced = asked.filter(|_| self.engine().allows_splitting());
        let programs = Approximations::new(&self.task.program, self.steps, reduced);
        let model = programs.program(Width::Model);
        let cutoffs = known_in_advance(model, asked).into_iter().collect();
        let mut board = Board::new(
            &programs,
            self.engine.sizes(),
            Findings {
                asked,
                cutoffs,
                ..Findings::default()
            },
        );
        while let Some(attempt) = strategy.next(&board) {
            let Some(found) = self.attempt(attempt, &board, strategy)? else {
                board.has_failed_shortcut = true;
                continue;
            };
            // One violation answers the check. Even so, a search that is still small does not end it.
            let is_answered = self.task.until == Until::AnyViolated
                && attempt.can_refute()
                && !found.violations.is_empty()
                && found.statistics.states >= board.sizes.first_zone_probe();
            board.record(attempt, found)?;
            strategy.charge(&board);
            // After a forgotten grant, `run` restarts the check, so further searches would be wasted.
            let is_void = board.common.cutoffs.contains(&Cutoff::ForgottenGrant);
            if is_answered || is_void {
                break;
            }
        }
        self.continuations.clear();
        let rest = (strategy.demand.states_left == Some(0)).then_some(Undecided::Skipped);
        // The counterexamples of the narrowest version and of the model replay in different programs, so they are kept apart.
        let [given, faster] = [programs.narrowest, Width::Model]
            .map(|width| self.qualify(model, board.findings(width, rest)));
        if programs.narrowest != Width::Model && !faster.violations.is_empty() {
            let program = Arc::clone(model);
            self.faster.push(Checked {
                program,
                findings: faster,
                earlier: Vec::new(),
            });
        }
        Ok(given)
    }

    /// Runs one search. Returns `None` if a shortcut has met a model error, or needs a restart that the model itself may not need.
    fn attempt(
        &mut self,
        attempt: Attempt,
        board: &Board,
        strategy: &Strategy,
    ) -> Result<Option<Findings>, Abort> {
        let mut limits = self.limits.clone();
        if let Some(total) = strategy
            .demand
            .total_states
            .filter(|_| !board.programs.is_timed())
        {
            // The total limit replaces the limit on each search for a property that is known to hold in lockstep.
            let follows_lockstep = board.programs.narrowest == Width::Lockstep
                && (attempt.asked.iter()).any(|id| board.rows[&id].holds_at.is_some());
            let left = total.saturating_sub(board.finished_states());
            let own = limits.states.filter(|_| !follows_lockstep);
            limits.states = Some(own.map_or(left, |own| own.min(left)));
        }
        let mut pass = self.pass(attempt, board, strategy);
        if !alternatives::is_loop_search(board, attempt) {
            pass.continuation = self.continuations.entry(attempt.width).or_default().clone();
        }
        if attempt.width.is_alternative() {
            return self.search_alternative(&pass, &limits).map(Some);
        }
        let found = match self.search(&pass, &limits) {
            Ok(found) => found,
            Err(Abort::Failure(failure)) if failure.cause != Cause::Model => {
                return Err(failure.into());
            }
            Err(restart @ Abort::Restart(_)) if attempt.width <= Width::ClockRanges => {
                return Err(restart);
            }
            Err(_) if attempt.aim == Aim::Shortcut => return Ok(None),
            Err(error) if attempt.can_refute() => return Err(error),
            // An over-approximation with an error proves nothing.
            Err(_) => Findings {
                stop: Stop::Complete,
                ..Findings::default()
            },
        };
        if let Some(observer) = &pass.hints.observer {
            for (property, path) in &found.violations {
                (observer.notify)(&pass.program, *property, path);
            }
        }
        if attempt.width == board.programs.narrowest {
            self.counterexamples.merge(Findings {
                violations: found.violations.clone(),
                may_be_suboptimal: true,
                ..Findings::default()
            });
        }
        Ok(Some(found))
    }

    /// Searches an alternative. An error, a restart or a size limit there says nothing about the model, and gives empty findings.
    fn search_alternative(&mut self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        let derives_promises = self.task.derives_promises;
        let found = self.search(pass, limits);
        self.task.derives_promises = derives_promises;
        match found {
            Err(Abort::Failure(failure)) if failure.cause != Cause::Model => Err(failure.into()),
            Ok(found) if !found.limit().is_some_and(Limit::is_size) => Ok(found),
            _ => Ok(Findings::default()),
        }
    }

    /// Builds the pass that the engine gets for an attempt.
    fn pass(&self, attempt: Attempt, board: &Board, strategy: &Strategy) -> Pass {
        let (
            Attempt {
                aim, width, asked, ..
            },
            programs,
        ) = (attempt, board.programs);
        let (mut pass, program) = (self.task.asking(asked), programs.program(width));
        (pass.program, pass.enough_states) = (Arc::clone(program), attempt.states);
        pass.turn = attempt.turn;
        pass.builds_lassos &= attempt.builds_lassos || pass.liveness().is_empty();
        pass.builds_paths = aim != Aim::Shortcut;
        // A search ends early after the violation of an *urgent* property. A large proof is smaller when it is repeated without the
        // violated monitor. A shortcut is rarely so much smaller, but its possible violations must not wait if they can end the
        // check, or if time may run out.
        let urgent = match aim {
            Aim::Shortcut if self.limits.time.is_none() => strategy.demand.decisive,
            Aim::Shortcut | Aim::Proof if strategy.takes_shortcuts => asked,
            _ => CheckSet::EMPTY,
        };
        // The second value is the number of states below which the search continues despite an urgent violation.
        pass.urgent = if width.is_alternative() {
            (asked, 0)
        } else {
            (urgent, board.sizes.cheap_proof())
        };
        let is_suspected =
            |id: CheckId| id.is_liveness() && board.rows[&id].status == Status::Suspected;
        if !programs.is_timed() && asked.iter().any(is_suspected) {
            // A lasso may depend on one particular client, and symmetry reduction must then not rename the clients.
            pass.renames_clients &= !groups::needs_names(program, asked);
        }
        let hints = &mut pass.hints;
        hints.needs_fewer_reductions = board.common.needs_fewer_reductions && attempt.builds_lassos;
        if !attempt.can_refute() {
            (hints.observer, hints.pauses, hints.demand) = Default::default();
        } else if width > programs.narrowest {
            hints.meter = hints.meter.part(Some(Purpose::FasterSteps));
        }
        let mut earlier = board.searches.iter();
        let is_continued = (earlier.rfind(|(other, _)| (other.aim, other.width) == (aim, width)))
            .is_some_and(|(other, found)| other.asked == asked && found.suspended.is_some());
        pass.reason = match (aim, width) {
            _ if board.searches.is_empty() => pass.reason,
            _ if is_continued => "the rest of a suspended search",
            (_, Width::WithoutTiming) => "a proof without timing",
            (_, Width::RealTime) => "a proof in real time",
            (Aim::Size, _) if !hints.demand.to_exercise.is_empty() => "a search for the work",
            (_, Width::ClockRanges) => "a proof for all clock offsets and partial jumps",
            (_, Width::RepeatedHandlers) => "a proof with repeated handlers",
            (_, Width::WithoutTimeouts) => "a proof with pauses in place of timeouts",
            (_, Width::WithoutPauses) => "a proof with clients at any pace",
            _ if programs.is_timed() => "progress, after safety",
            (Aim::Shortcut, _) => "a proof with faster steps",
            (Aim::Size, _) => "the size of the model without monitors",
            _ if attempt.builds_lassos => "a search for a loop",
            (Aim::Counterexample, _) => "a search for counterexamples",
            (Aim::Probe | Aim::Proof, _) => "a further search",
        };
        pass
    }

    /// Calls the engine, and handles the restarts that concern only this pass.
    fn search(&mut self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        let mut pass = pass.clone();
        loop {
            pass.derives_promises = self.task.derives_promises;
            match self.run_engine(&pass, limits) {
                Err(Abort::Restart(Restart::UnderivedPromise)) if pass.derives_promises => {
                    self.task.derives_promises = false;
                    pass.reason = Restart::UnderivedPromise.reason();
                }
                Err(Abort::Restart(Restart::AsymmetricCycle)) if pass.renames_clients => {
                    pass.renames_clients = false;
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
                self.is_unmerged = true;
                self.task.program.without_merged_notices()
            }
            Restart::ForgottenGrant => {
                // A token that was shown under a forgotten grant may have been compared with the wrong tokens.
                self.counterexamples
                    .violations
                    .remove(&Property::TokenOrder.into());
                self.task.program.with_kept_grants()
            }
            Restart::UnderivedPromise | Restart::AsymmetricCycle => None,
        };
        let recurred = || Failure::new(Cause::Internal, REPEATED_RESTART);
        let program = Arc::new(program.ok_or_else(recurred)?);
        self.task.derives_promises = true;
        self.earlier.push(Checked {
            program: mem::replace(&mut self.task.program, program),
            findings: mem::take(&mut self.counterexamples),
            earlier: Vec::new(),
        });
        Ok(())
    }

    /// Returns the program with a more exact representation of a class of counters. If they now hold their real values, their maximum
    /// is recorded as a bound.
    fn with_finer_counters(&mut self, class: ClassId) -> Option<Program> {
        let program = self.task.program.with_finer_counters(class)?;
        let class = &program.classes[class];
        let bound = Bound::Counters(class.members.clone(), class.bound.into());
        self.bounds.extend((!class.ranks).then_some(bound));
        Some(program)
    }

    /// Adds the bounds and cutoffs that follow from the program and the findings together.
    fn qualify(&self, program: &Program, mut findings: Findings) -> Findings {
        if findings.stop != Stop::Complete && findings.unviolated.is_empty() {
            findings.coverage = None;
        }
        findings.bounds.extend(self.bounds.iter().cloned());
        // If a client holds the lock only within a single step, no state shows that it holds the lock, and the proof of mutual exclusion is
        // incomplete.
        if findings.unviolated.contains(Property::BeliefOverlap)
            && let Some(coverage) = &findings.coverage
            && coverage.pruned(program).instant_section().is_some()
        {
            findings.cutoffs.insert(Cutoff::InstantSection);
        }
        // A property with a deadline cannot be proved if a bound has cut off executions.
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
        findings
    }

    /// Builds the result. If a limit has stopped the search, the counterexamples of earlier searches are added. Each property keeps
    /// only its first counterexample.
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
        self.earlier.append(&mut self.faster);
        if findings.cutoffs.contains(&Cutoff::ClockDrift) {
            // These paths were found as if `now` did not drift.
            findings.violations.clear();
            (findings.undecided).retain(|_, why| *why != Undecided::NotRebuilt);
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
