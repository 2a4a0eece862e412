//! The default engine: compiles the program and runs the parallel or the symbolic search.
//!
//! The compiler speculates, for example that promises can be derived from grants. A result obtained
//! under a failed assumption is never used for a verdict.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Instant;

use super::cancel::Deadline;
pub use super::reductions::Reductions;
use super::result::{Choices, SearchResult};
use super::sequential::guarded;
use fencepost_compiler::{Compiled, Options};
use fencepost_language::program::ClassId;
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::next_state::NextState;
use fencepost_semantics::property::PropertySet;

use super::parallel::cluster::ClusterSession;
use super::parallel::{LivenessMode, ParallelSearch};
use super::{
    Cause, Counterexample, Coverage, Engine, Failure, Limit, Limits, Outcome, Reference, Task,
    symbolic,
};

/// States to explore explicitly before trying the symbolic search.
const EXPLICIT_STATES: usize = 1 << 17;

/// A larger search drops the monitor of each property once it has its counterexample. Smaller in the crate's tests.
const MONITORED_STATES: usize = if cfg!(test) { 1 << 8 } else { 1 << 19 };

/// An outcome, and the liveness properties that it leaves undecided.
type Partial = (Outcome, PropertySet);

/// An explicit search of a task, and whether it should stop at the first violation.
type Search<'a> = dyn Fn(&Task, &Limits, bool) -> Result<Partial, Failure> + 'a;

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
            self.by_size(task, limits, PropertySet::EMPTY, &search)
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
            self.by_size(&both, limits, liveness, &search)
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

    /// Runs the explicit `search`. If the space is large, it restarts without the monitor of each violated property,
    /// which multiplies the states. If messages go to several servers, it also tries a symbolic proof of the rest. The
    /// undecided properties are a subset of `may_be_open`.
    fn by_size(
        &self,
        task: &Task,
        limits: &Limits,
        may_be_open: PropertySet,
        search: &Search<'_>,
    ) -> Result<Partial, Failure> {
        let (begin, limits) = (Instant::now(), &limits.begun());
        let is_symbolic = task
            .program
            .network
            .links
            .iter()
            .any(|link| link.server > 0);
        let has_monitors = task.program.properties.selected.is_none()
            && task.asked.iter().any(|it| !it.is_about_loops());
        if self.reductions != Reductions::ALL
            || limits.states.is_some()
            || !(is_symbolic || has_monitors)
        {
            return search(task, limits, false);
        }
        let few = Limits {
            states: Some(
                limits.spent.states
                    + if is_symbolic {
                        EXPLICIT_STATES
                    } else {
                        MONITORED_STATES
                    },
            ),
            ..limits.clone()
        };
        let is_stopped = |it: &Outcome| matches!(it.cut_off, Some(Limit::States(_)));
        let (mut rest, mut violations) = (task.clone(), BTreeMap::new());
        let (mut outcome, open) = loop {
            if is_symbolic || violations.is_empty() {
                let (outcome, open) = search(&rest, &few, false)?;
                if !is_stopped(&outcome) {
                    break (outcome, open);
                }
                if is_symbolic
                    && outcome.violations.is_empty()
                    && outcome.lagged.is_none()
                    && let Some((outcome, open)) = symbolic_outcome(&rest, limits)
                    && open.iter().all(|open| may_be_open.contains(open))
                {
                    break (outcome, open);
                }
            }
            let (outcome, open) = search(&rest, limits, has_monitors)?;
            if !has_monitors || !is_stopped(&outcome) || outcome.lagged.is_some() {
                break (outcome, open);
            }
            if outcome.violations.is_empty() {
                break search(&rest, limits, false)?;
            }
            violations.extend(outcome.violations);
            rest.asked = rest
                .asked
                .iter()
                .filter(|it| !violations.contains_key(it))
                .collect();
        };
        outcome.violations.extend(violations);
        (outcome.asked, outcome.time) = (task.asked, begin.elapsed());
        Ok((task.qualify(outcome), open))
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

/// The symbolic outcome and its undecided properties, if no safety property is violated.
fn symbolic_outcome(task: &Task, limits: &Limits) -> Option<Partial> {
    let options = Options {
        derives_promises: false,
        ..Options::default()
    };
    let compiled = Compiled::new(&task.program, task.asked, options).ok()?;
    // A panic recurs in the explicit search, which reports it.
    let found = guarded(|| symbolic::explore(&compiled, limits), Vec::new);
    let found = found.ok()?.filter(|_| !compiled.has_lagged())?;
    let open = found.open;
    let outcome = Outcome {
        coverage: Some(covered(task, &compiled)),
        bounds: compiled.cutoffs().reasons(),
        ..outcome(found)
    };
    Some((task.qualify(outcome), open))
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

#[cfg(test)]
mod tests {
    use super::*;
    use fencepost_loader::ModelFile;
    use fencepost_semantics::property::Property;

    const VOTE: &str = r#"
name    = "vote"
summary = "Two voters, and servers that are reached late"

[service.vote]
servers = 2
quorum  = "majority"
code = """
state
  owner: grant

operation take
  refuse unless owner is nobody
  owner = caller for 3

operation free
  if owner is caller
    owner = nobody
"""

[client.voter]
copies = 2
code = """
wait any
ask:  want
      ok = vote.take from majority within 4
      if ok
        hold
done: drop
      send vote.free to all
"""

[network.vote]
delay = [1, 2]
"#;

    #[test]
    fn symbolic_and_explicit_outcomes_agree() {
        let file = ModelFile::parse("vote.toml", VOTE).expect("no error");
        let model = file.model(None, &[]).expect("a model");
        let asked = [Property::GrantOverlap, Property::DoubleGrant];
        let task = Task {
            program: model.program,
            asked: asked.into_iter().collect(),
        };
        let limits = Limits::default();
        let (symbolic_outcome, open) =
            symbolic_outcome(&task, &limits).expect("nothing is violated");
        let fast = Fast {
            reductions: Reductions::NONE,
            ..Fast::default()
        };
        let fast = fast.explore(&task, &limits).expect("no error");
        let seen = |outcome: Outcome| (outcome.states, outcome.transitions, outcome.coverage);
        assert!(open.is_empty() && fast.violations.is_empty());
        assert_eq!(seen(symbolic_outcome), seen(fast));
    }
}
