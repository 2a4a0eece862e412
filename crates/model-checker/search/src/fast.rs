//! The default engine: compiles the program and runs the parallel search.
//!
//! The compiler makes assumptions that shrink the states. For example, it assumes that a server's *promise* of the lock can be
//! derived from the model's `grant` variables, and that counters can be replaced by their *ranks*, which keep only their order. If
//! such an assumption fails, the search has no findings, only a reason to restart.
//!
//! A *pass* is the request for one search. The properties of *progress* (liveness) are violated by a *lasso*, which is a path that
//! ends in a cycle. A *cutoff* is a reason why the search has left out some executions.

use std::sync::Arc;

use fencepost_compiler::{Compiled, Options, without_dead_slots};
use fencepost_language::program::{ClassId, Program};
use fencepost_semantics::coverage::Coverage;
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::CheckSet;
use web_time::Instant;

use crate::cancel::{Deadline, GRACE};
use crate::engine::{Abort, Engine, Pass, Restart};
use crate::failure::{Cause, Failure};
use crate::findings::{Findings, Stop, Undecided};
use crate::limits::Limits;
use crate::parallel::cluster::{ClusterSession, on_process_0};
use crate::parallel::{Goal, Model, ParallelSearch, Resumable};
pub use crate::reductions::Reductions;

/// The default engine, which searches the compiled model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fast {
    /// Number of worker threads, at least one.
    pub threads: usize,
    /// The symmetry reductions to apply.
    pub reductions: Reductions,
}

impl Default for Fast {
    fn default() -> Fast {
        Fast {
            threads: 1,
            reductions: Reductions::ALL,
        }
    }
}

impl Engine for Fast {
    fn search(&self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        // This covers the work on the calling thread: compiling, and replaying an error.
        let deadline = Deadline::new(limits, Instant::now()).with_grace(GRACE);
        let findings = deadline.run(|| self.search_or_continue(pass, limits));
        findings.unwrap_or_else(|limit| Ok(Findings::stopped(pass.asked, limit)))
    }

    fn allows_splitting(&self) -> bool {
        self.reductions == Reductions::ALL
    }
}

/// [`Fast`] on a cluster. Every process gets the findings.
#[derive(Clone, Copy, Debug)]
pub struct Distributed<'a> {
    /// The engine of each process.
    pub engine: Fast,
    /// The connection to the other processes.
    pub session: &'a ClusterSession,
}

impl Engine for Distributed<'_> {
    fn search(&self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        let alone =
            |pass: &Pass| on_process_0(self.cluster(), || self.engine.search(pass, limits))?;
        let progress = pass.asking(pass.liveness());
        // Cycle detection needs all states in one process.
        if !progress.asked.is_empty() && (pass.builds_lassos || pass.safety().is_empty()) {
            return alone(pass);
        }
        let (parallel, goal) = (self.engine.parallel(pass), Goal::without_cycles(pass));
        let own = self.engine.compile(pass).and_then(|compiled| {
            let model = Model::from(&compiled);
            let found = parallel.search_together(&model, limits, self.session, goal);
            conclude(pass, &compiled, found.map(Option::unwrap_or_default))
        });
        if let Err(Abort::Failure(failure)) = &own
            && ![Cause::Model, Cause::Internal].contains(&failure.cause)
        {
            return own;
        }
        let mut all = on_process_0(self.cluster(), || own)??;
        // The cluster has decided safety. Process 0 now searches alone for the properties of progress.
        if all.stop == Stop::Complete && !progress.asked.is_empty() {
            all.mark_finished();
            let progress = Pass {
                enough_states: None,
                turn: None,
                ..progress
            };
            all.merge(alone(&progress)?.uncounted());
        }
        Ok(all)
    }

    fn allows_splitting(&self) -> bool {
        self.engine.allows_splitting()
    }

    fn cluster(&self) -> Option<&ClusterSession> {
        Some(self.session)
    }
}

impl Fast {
    fn parallel(&self, pass: &Pass) -> ParallelSearch {
        ParallelSearch {
            threads: self.threads,
            reductions: Reductions {
                clients: self.reductions.clients && pass.renames_clients,
                ..self.reductions
            },
        }
    }

    fn options(&self, pass: &Pass) -> Options {
        Options {
            merges_servers: self.reductions.servers,
            derives_promises: pass.derives_promises,
            omits_unread: self.reductions == Reductions::ALL
                && (!pass.builds_lassos || pass.liveness().is_empty()),
            ..Options::default()
        }
    }

    fn compile(&self, pass: &Pass) -> Result<Arc<Compiled>, Abort> {
        let compile = if self.reductions == Reductions::ALL {
            without_dead_slots
        } else {
            Compiled::new
        };
        let compiled = compile(&pass.program, pass.asked, self.options(pass));
        Ok(Arc::new(
            compiled.map_err(|message| Failure::new(Cause::Model, message))?,
        ))
    }

    /// Continues the unfinished search of an earlier pass if it has the same subject, and otherwise starts a new search.
    fn search_or_continue(&self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        let (parallel, goal) = (self.parallel(pass), Goal::of(pass));
        let subject = Subject {
            program: Arc::clone(&pass.program),
            asked: pass.asked,
            options: self.options(pass),
            reductions: parallel.reductions,
        };
        let unfinished = pass.continuation.take::<Unfinished>();
        let unfinished = unfinished.filter(|earlier| earlier.subject == subject);
        // A continued search keeps its own limits, which must not stop it sooner than the current limits would.
        let max_states = limits.states.unwrap_or(usize::MAX);
        let unfinished = unfinished.filter(|earlier| earlier.max_states >= max_states);
        let continued = unfinished
            .and_then(|earlier| Some((earlier.compiled, earlier.search.with_goal(goal)?)));
        let (compiled, search) = match continued {
            Some((compiled, search)) => (compiled, Ok(search)),
            None => {
                let compiled = self.compile(pass)?;
                let search = parallel.begin(&Model::from(&compiled), limits, goal);
                (compiled, search)
            }
        };
        let found = search.and_then(Resumable::run).map(|outcome| {
            if let Some(search) = outcome.rest {
                let compiled = Arc::clone(&compiled);
                pass.continuation.keep(Unfinished {
                    subject,
                    max_states,
                    compiled,
                    search,
                });
            }
            outcome.findings
        });
        conclude(pass, &compiled, found)
    }
}

/// All that determines the states of a search.
#[derive(PartialEq)]
struct Subject {
    program: Arc<Program>,
    asked: CheckSet,
    options: Options,
    reductions: Reductions,
}

/// A search that has stopped early, and that a later pass can continue.
struct Unfinished {
    subject: Subject,
    max_states: usize,
    compiled: Arc<Compiled>,
    search: Resumable,
}

/// Adds what the compiled model has recorded to the result of a search, or asks for a restart.
fn conclude(
    pass: &Pass,
    compiled: &Compiled,
    found: Result<Findings, Failure>,
) -> Result<Findings, Abort> {
    if let Some(reason) = restart_reason(pass, compiled) {
        return Err(reason.into());
    }
    let findings = found.map_err(|failure| locate_error(pass, failure))?;
    // With symmetry reduction, a cycle that depends on one client's name can be neither confirmed nor ruled out.
    let mut doubts = findings.undecided.values();
    let is_asymmetric = doubts.any(|why| *why == Undecided::Unconfirmed)
        || findings.stop == Stop::Complete && !findings.open().is_empty();
    if pass.builds_lassos && is_asymmetric {
        return Err(Restart::AsymmetricCycle.into());
    }
    Ok(with_observations(findings, pass, compiled))
}

/// The assumption of the compiler that has failed, if any.
fn restart_reason(pass: &Pass, compiled: &Compiled) -> Option<Restart> {
    if compiled.is_underived() {
        Some(Restart::UnderivedPromise)
    } else if compiled.cutoffs().contains(Cutoff::LiveIds) {
        Some(Restart::TooManyIds)
    } else {
        inexact_class(pass, compiled).map(Restart::InexactRanks)
    }
}

/// The first counter class for which the rank abstraction was inexact.
fn inexact_class(pass: &Pass, compiled: &Compiled) -> Option<ClassId> {
    if !compiled.has_lagged() {
        return None;
    }
    let bounded = compiled.bounded(&pass.program);
    let mut classes = bounded.classes.iter_enumerated().zip(&pass.program.classes);
    classes.find_map(|((class, after), before)| (after.ranks != before.ranks).then_some(class))
}

/// Adds the cutoffs and the coverage, which the compiled model records while it runs.
fn with_observations(mut findings: Findings, pass: &Pass, compiled: &Compiled) -> Findings {
    findings.cutoffs.extend(compiled.cutoffs().met());
    if findings.limit().is_none() {
        let taken = compiled.coverage();
        findings.without_subject = compiled.without_subject();
        findings.coverage = Some(Coverage::new(&pass.program, |code, pc| {
            let (when_true, when_false) = taken.sides(code, pc);
            (taken.was_executed(code, pc), when_true, when_false)
        }));
    }
    findings
}

/// Replays a model error in the interpreter, which knows its source location.
fn locate_error(pass: &Pass, failure: Failure) -> Failure {
    if failure.cause != Cause::Model {
        return failure;
    }
    let product = Product::new(&pass.program, pass.asked);
    let mut node = product.initial();
    for choice in &failure.choices {
        let event = product.event(&node, *choice);
        match event.map(|event| product.step(&node, &event)) {
            Some(Ok(next)) => node = next,
            _ => return failure,
        }
    }
    // The path ends before the error; report the first transition that fails.
    for (choice, event) in (0..).zip(&product.events(&node)) {
        if let Err(error) = product.step(&node, event) {
            let mut choices = failure.choices;
            choices.push(choice);
            return Failure {
                message: error.to_string(),
                choices,
                ..failure
            };
        }
    }
    match product.stopped_time(&node) {
        Some(stopped) => Failure {
            message: stopped.error.message,
            ..failure
        },
        None => failure,
    }
}
