//! The fast search as an engine: a program is compiled to slots and groups, and these are searched.

use std::cell::Cell;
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

use super::parallel::ParallelSearch;
use super::parallel::cluster::ClusterSession;
use super::{
    Cause, Counterexample, Coverage, Engine, Failure, Limit, Limits, Outcome, Task, symbolic,
};

/// Up to so many states are looked at one by one before all of them are looked at together.
const FEW: usize = 1 << 17;

/// The fast search on one machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fast {
    /// How many threads search, at least one.
    pub threads: usize,
    /// Which states are explored for others.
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
        let swift = self.swift(self.reductions);
        let search = |limits: &Limits| {
            let outcome = self.rounds(task, limits, |rules, limits| {
                let found = swift.explore(rules, limits)?;
                self.settled(rules, limits, found).map(Some)
            })?;
            Ok((outcome, PropertySet::EMPTY))
        };
        let (outcome, _) = cancellable(task, limits, || {
            self.or_by_sets(task, limits, PropertySet::EMPTY, search)
        })?;
        Ok(outcome)
    }

    fn explore_and_rule_out(
        &self,
        task: &Task,
        endless: PropertySet,
        limits: &Limits,
    ) -> Result<(Outcome, PropertySet), Failure> {
        let swift = self.swift(self.reductions);
        let both = task.with(endless);
        let search = |limits: &Limits| {
            let open = Cell::new(endless);
            let outcome = self.rounds(&both, limits, |rules, limits| {
                let found = swift.rule_out(rules, limits)?;
                open.set(found.open);
                Ok(Some(found))
            })?;
            Ok((outcome, open.get()))
        };
        let (outcome, open) = cancellable(&both, limits, || {
            self.or_by_sets(&both, limits, endless, search)
        })?;
        let ruled_out = match outcome.is_whole() {
            true => endless.iter().filter(|it| !open.contains(*it)).collect(),
            false => PropertySet::EMPTY,
        };
        Ok((outcome, ruled_out))
    }
}

impl Fast {
    /// The search itself, with these reductions.
    fn swift(&self, reductions: Reductions) -> ParallelSearch {
        ParallelSearch {
            threads: self.threads,
            reductions,
        }
    }

    /// Searches state by state. If messages travel to several servers and there are many states, it is tried
    /// first to learn of all of them together that nothing is violated. With the outcome come the properties
    /// that are left open, which may only be some of these.
    fn or_by_sets(
        &self,
        task: &Task,
        limits: &Limits,
        may_be_open: PropertySet,
        search: impl Fn(&Limits) -> Result<(Outcome, PropertySet), Failure>,
    ) -> Result<(Outcome, PropertySet), Failure> {
        let begin = Instant::now();
        let limits = &limits.begun();
        let mut links = task.program.network.links.iter();
        let suits = self.reductions == Reductions::ALL && links.any(|link| link.server > 0);
        if !suits || limits.states.is_some() {
            return search(limits);
        }
        let few = Limits {
            states: Some(limits.spent.states + FEW),
            ..limits.clone()
        };
        let (outcome, open) = search(&few)?;
        let is_large = matches!(outcome.cut_off, Some(Limit::States(_)));
        if !is_large || outcome.lagged.is_some() {
            return Ok((outcome, open));
        }
        if outcome.violations.is_empty()
            && let Some((outcome, open)) = by_sets(task, limits)
            && open.iter().all(|open| may_be_open.contains(open))
        {
            let time = begin.elapsed();
            return Ok((Outcome { time, ..outcome }, open));
        }
        search(limits)
    }

    /// Searches together with the other processes of a team. The outcome is known to process 0; what every
    /// other process gets has seen nothing.
    ///
    /// # Errors
    /// As [`Engine::explore`], or if not all processes take part from the beginning to the end.
    pub fn explore_together(
        &self,
        task: &Task,
        limits: &Limits,
        team: &ClusterSession,
    ) -> Result<Outcome, Failure> {
        let swift = self.swift(self.reductions);
        self.rounds(task, limits, |rules, limits| {
            let found = swift.explore_together(rules, limits, team)?;
            let settled = |found| self.settled(rules, limits, found);
            found.map(settled).transpose()
        })
    }

    /// As [`Engine::explore_and_rule_out`], together with the other processes of a team. What is ruled out
    /// only process 0 could know, and all have to go on with the same walks: so nobody says it.
    ///
    /// # Errors
    /// As [`Fast::explore_together`].
    pub fn rule_out_together(
        &self,
        task: &Task,
        endless: PropertySet,
        limits: &Limits,
        team: &ClusterSession,
    ) -> Result<Outcome, Failure> {
        let swift = self.swift(self.reductions);
        self.rounds(&task.with(endless), limits, |rules, limits| {
            swift.rule_out_together(rules, limits, team)
        })
    }

    /// Searches, once more if what was assumed of promises turns out not to be so. Nothing found: another
    /// process has it.
    fn rounds(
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
            let found = search(&rules, limits).map_err(|failure| told(task, failure));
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
            return Ok(Outcome {
                bounds,
                coverage,
                lagged,
                time: begin.elapsed(),
                ..outcome
            });
        }
    }

    /// What was found, with nothing left open: if need be it searches again among states in which clients
    /// keep their names. A process of a team does so alone.
    fn settled(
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
        self.swift(reductions).explore(rules, limits)
    }
}

/// Applies the limits to the work on the calling thread: compiling, decision diagrams and replaying an error.
fn cancellable(
    task: &Task,
    limits: &Limits,
    search: impl FnOnce() -> Result<(Outcome, PropertySet), Failure>,
) -> Result<(Outcome, PropertySet), Failure> {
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

/// What is known of all states together, if nothing is violated, and the properties that are left open.
fn by_sets(task: &Task, limits: &Limits) -> Option<(Outcome, PropertySet)> {
    let options = Options {
        derives_promises: false,
        ..Options::default()
    };
    let compiled = Compiled::new(&task.program, task.asked, options).ok()?;
    // A panic happens once more when states are looked at one by one, and is told then.
    let found = guarded(|| symbolic::explore(&compiled, limits), Vec::new);
    let found = found.ok()?.filter(|_| !compiled.has_lagged())?;
    let open = found.open;
    let outcome = Outcome {
        coverage: Some(covered(task, &compiled)),
        bounds: compiled.cutoffs().reasons(),
        ..outcome(found)
    };
    Some((outcome, open))
}

/// A mistake of the model as the interpreter tells it, which knows where it stands.
fn told(task: &Task, failure: Failure) -> Failure {
    if failure.cause != Cause::Model {
        return failure;
    }
    let checked = Product::new(&task.program, task.asked);
    let mut node = checked.initial();
    for choice in &failure.choices {
        let event = checked.events(&node).into_iter().nth(*choice);
        match event.map(|event| checked.step(&node, &event)) {
            Some(Ok(next)) => node = next,
            _ => return failure,
        }
    }
    // The path leads to the state in which it is made; the first that makes it is what people are told.
    for (choice, event) in checked.events(&node).iter().enumerate() {
        if let Err(mistake) = checked.step(&node, event) {
            let mut choices = failure.choices;
            choices.push(choice);
            return Failure {
                message: mistake.to_string(),
                choices,
                ..failure
            };
        }
    }
    match checked.stopped_time(&node) {
        Some(stopped) => Failure {
            message: stopped.error.message,
            ..failure
        },
        None => failure,
    }
}

/// The first class whose numbers are no ranks.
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
    fn sets_of_states_tell_what_states_tell() {
        let file = ModelFile::parse("vote.toml", VOTE).expect("no mistake");
        let model = file.model(None, &[]).expect("a model");
        let asked = [Property::GrantOverlap, Property::DoubleGrant];
        let task = Task {
            program: model.program,
            asked: asked.into_iter().collect(),
        };
        let limits = Limits::default();
        let (by_sets, open) = by_sets(&task, &limits).expect("nothing is violated");
        let fast = Fast {
            reductions: Reductions::NONE,
            ..Fast::default()
        };
        let fast = fast.explore(&task, &limits).expect("no mistake");
        let seen = |outcome: Outcome| (outcome.states, outcome.transitions, outcome.coverage);
        assert!(open.is_empty() && fast.violations.is_empty());
        assert_eq!(seen(by_sets), seen(fast));
    }
}
