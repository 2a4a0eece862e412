//! The default engine: compiles the program and runs the parallel or the symbolic search.
//!
//! The compiler speculates, for example that promises can be derived from grants. A result obtained
//! under a failed assumption is never used for a verdict.

mod strategy;

use std::cell::Cell;
use std::sync::Arc;
use std::time::Instant;

use self::strategy::{Partial, Strategy};
use super::cancel::Deadline;
pub use super::reductions::Reductions;
use super::result::{Choices, SearchResult};
use fencepost_compiler::{Compiled, Options};
use fencepost_language::program::ClassId;
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::next_state::NextState;
use fencepost_semantics::property::PropertySet;

use super::parallel::cluster::ClusterSession;
use super::parallel::{LivenessMode, ParallelSearch};
use super::{Cause, Counterexample, Coverage, Engine, Failure, Limits, Outcome, Reference, Task};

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
    fn explore(&self, task: &Task, limits: &Limits) -> Result<Outcome, Failure> {
        if task.program.has_ambiguous_snapshots() || task.program.timing.is_some() {
            return Reference.explore(task, limits);
        }
        let parallel = self.parallel(self.reductions);
        let search = |task: &Task, limits: &Limits, stops_early| {
            let outcome = self.compile_and_search(task, limits, |rules, limits| {
                let found =
                    parallel.search(rules, limits, LivenessMode::FindLassos, stops_early)?;
                self.decide_open(rules, limits, found).map(Some)
            })?;
            Ok((outcome, PropertySet::EMPTY))
        };
        let (outcome, _) = cancellable(task, limits, || {
            Strategy::new(self.reductions, PropertySet::EMPTY, &search).run(task, limits)
        })?;
        Ok(outcome)
    }

    fn explore_and_rule_out(
        &self,
        task: &Task,
        liveness: PropertySet,
        limits: &Limits,
    ) -> Result<(Outcome, PropertySet), Failure> {
        if task.program.has_ambiguous_snapshots() || task.program.timing.is_some() {
            return Reference.explore_and_rule_out(task, liveness, limits);
        }
        let parallel = self.parallel(self.reductions);
        let both = task.with(liveness);
        let search = |task: &Task, limits: &Limits, stops_early| {
            let open = Cell::new(liveness);
            let outcome = self.compile_and_search(task, limits, |rules, limits| {
                let found = parallel.search(rules, limits, LivenessMode::RuleOut, stops_early)?;
                open.set(found.open);
                Ok(Some(found))
            })?;
            Ok((outcome, open.get()))
        };
        let (outcome, open) = cancellable(&both, limits, || {
            Strategy::new(self.reductions, liveness, &search).run(&both, limits)
        })?;
        let ruled_out = match outcome.is_whole() {
            true => liveness.iter().filter(|it| !open.contains(*it)).collect(),
            false => PropertySet::EMPTY,
        };
        Ok((outcome, ruled_out))
    }
}

impl Fast {
    fn parallel(&self, reductions: Reductions) -> ParallelSearch {
        ParallelSearch {
            threads: self.threads,
            reductions,
        }
    }

    /// Searches on a cluster. Process 0 gets the outcome; the others get an empty one.
    ///
    /// # Errors
    ///
    /// As [`Engine::explore`], or if a peer is lost.
    pub fn explore_together(
        &self,
        task: &Task,
        limits: &Limits,
        session: &ClusterSession,
    ) -> Result<Outcome, Failure> {
        let parallel = self.parallel(self.reductions);
        self.compile_and_search(task, limits, |rules, limits| {
            let found = parallel.explore_together(rules, limits, session)?;
            let decide_open = |found| self.decide_open(rules, limits, found);
            found.map(decide_open).transpose()
        })
    }

    /// Like [`Engine::explore_and_rule_out`], on a cluster. It reports nothing as ruled out: only
    /// process 0 would know, and all processes must run the same passes.
    ///
    /// # Errors
    ///
    /// As [`Fast::explore_together`].
    pub fn rule_out_together(
        &self,
        task: &Task,
        liveness: PropertySet,
        limits: &Limits,
        session: &ClusterSession,
    ) -> Result<Outcome, Failure> {
        let parallel = self.parallel(self.reductions);
        self.compile_and_search(&task.with(liveness), limits, |rules, limits| {
            parallel.rule_out_together(rules, limits, session)
        })
    }

    /// Compiles and searches, again if promises turn out not to be derivable. `search` returns
    /// `None` when another process has the result.
    fn compile_and_search(
        &self,
        task: &Task,
        limits: &Limits,
        search: impl Fn(&Arc<dyn NextState>, &Limits) -> Result<Option<SearchResult>, Failure>,
    ) -> Result<Outcome, Failure> {
        let begin = Instant::now();
        let limits = &limits.begun();
        let mut options = Options {
            merges_servers: self.reductions.servers,
            ..Options::default()
        };
        loop {
            let compiled = Compiled::new(&task.program, task.asked, options)
                .map_err(|message| Failure::new(Cause::Model, message))?;
            let compiled = Arc::new(compiled);
            let rules: Arc<dyn NextState> = Arc::<Compiled>::clone(&compiled);
            let found = search(&rules, limits).map_err(|failure| locate_error(task, failure));
            if compiled.is_underived() {
                options.derives_promises = false;
                continue;
            }
            let bounds = compiled.cutoffs().reasons();
            if compiled.cutoffs().contains(Cutoff::LiveIds) {
                // New ids may have collided with live ones, so nothing that was found is valid.
                return Ok(Outcome {
                    bounds,
                    ..outcome(SearchResult::nothing(task.asked))
                });
            }
            let lagged = lagged(task, &compiled);
            let found = found?.unwrap_or_else(|| SearchResult::nothing(task.asked));
            let outcome = outcome(found);
            let is_whole = outcome.cut_off.is_none() && lagged.is_none();
            let coverage = is_whole.then(|| covered(task, &compiled));
            return Ok(task.qualify(Outcome {
                bounds,
                coverage,
                lagged,
                time: begin.elapsed(),
                ..outcome
            }));
        }
    }

    /// Decides open properties by searching again, locally, without client symmetry.
    fn decide_open(
        &self,
        rules: &Arc<dyn NextState>,
        limits: &Limits,
        found: SearchResult,
    ) -> Result<SearchResult, Failure> {
        if found.open.is_empty() || rules.doubts() != 0 {
            return Ok(found);
        }
        let reductions = Reductions {
            clients: false,
            ..self.reductions
        };
        self.parallel(reductions).explore(rules, limits)
    }
}

/// Applies the limits to the work on the calling thread: compiling, decision diagrams and replaying an error.
fn cancellable(
    task: &Task,
    limits: &Limits,
    search: impl FnOnce() -> Result<Partial, Failure>,
) -> Result<Partial, Failure> {
    let begin = Instant::now();
    let deadline = Deadline::new(limits, begin).with_grace();
    deadline.run(search).unwrap_or_else(|limit| {
        let outcome = Outcome {
            asked: task.asked,
            cut_off: Some(limit),
            time: begin.elapsed(),
            ..Outcome::default()
        };
        Ok((outcome, task.asked))
    })
}

/// Replays a model error in the interpreter, which knows its source location.
fn locate_error(task: &Task, failure: Failure) -> Failure {
    if failure.cause != Cause::Model {
        return failure;
    }
    let product = Product::new(&task.program, task.asked);
    let mut node = product.initial();
    for choice in &failure.choices {
        let event = product.events(&node).into_iter().nth(*choice);
        match event.map(|event| product.step(&node, &event)) {
            Some(Ok(next)) => node = next,
            _ => return failure,
        }
    }
    // The path ends before the error; report the first transition that fails.
    for (choice, event) in product.events(&node).iter().enumerate() {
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

/// The first counter class for which the rank abstraction was inexact.
fn lagged(task: &Task, compiled: &Compiled) -> Option<ClassId> {
    if !compiled.has_lagged() {
        return None;
    }
    let bounded = compiled.bounded(&task.program);
    let mut classes = (0..).zip(bounded.classes.iter().zip(&task.program.classes));
    classes.find_map(|(class, (after, before))| (after.ranks != before.ranks).then_some(class))
}

fn covered(task: &Task, compiled: &Compiled) -> Coverage {
    let taken = compiled.coverage();
    Coverage::new(&task.program, |code, pc| {
        let (so, not_so) = taken.sides(code, pc);
        (taken.was_executed(code, pc), so, not_so)
    })
}

fn outcome(found: SearchResult) -> Outcome {
    let of = |Choices { choices, loop_from }| Counterexample { choices, loop_from };
    Outcome {
        asked: found.asked,
        states: found.states,
        transitions: found.transitions,
        depth: found.depth,
        cut_off: found.cut_off,
        violations: found
            .violations
            .into_iter()
            .map(|(property, it)| (property, of(it)))
            .collect(),
        cheapest: found.cheapest,
        reduced: found.reduced,
        bounds: Vec::new(),
        coverage: None,
        lagged: None,
        time: found.time,
    }
}
