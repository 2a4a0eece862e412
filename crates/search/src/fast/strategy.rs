//! How the default engine searches a large model.
//!
//! Each monitor multiplies the states, but influences neither the model nor another verdict. So a large search gives
//! each property a search of its own if the model itself is small, and otherwise drops the monitor of each property
//! once it is violated. If messages go to several servers, it also tries a symbolic proof.
//!
//! Every decision depends only on the sizes of complete state spaces or on cheapest violations, so it is deterministic.

use std::collections::BTreeMap;
use std::time::Instant;

use fencepost_compiler::{Compiled, Options};
use fencepost_semantics::property::PropertySet;

use super::{Reductions, covered, outcome};
use crate::sequential::guarded;
use crate::{Failure, Limit, Limits, Outcome, Task, symbolic};

/// A search with more states is large. Smaller in the crate's tests.
const MANY_STATES: usize = if cfg!(test) { 1 << 8 } else { 1 << 19 };

/// A model with at most this many states, without monitors, is small.
const FEW_STATES: usize = MANY_STATES / 4;

/// An outcome, and the liveness properties that it leaves undecided.
pub(super) type Partial = (Outcome, PropertySet);

/// An explicit search of a task, and whether it should stop at the first violation.
type Search<'a> = dyn Fn(&Task, &Limits, bool) -> Result<Partial, Failure> + 'a;

pub(super) struct Strategy<'a> {
    is_enabled: bool,
    /// The properties that may be left undecided.
    may_be_open: PropertySet,
    search: &'a Search<'a>,
}

impl<'a> Strategy<'a> {
    pub(super) fn new(
        reductions: Reductions,
        may_be_open: PropertySet,
        search: &'a Search<'a>,
    ) -> Self {
        Strategy {
            is_enabled: reductions == Reductions::ALL,
            may_be_open,
            search,
        }
    }

    pub(super) fn run(&self, task: &Task, limits: &Limits) -> Result<Partial, Failure> {
        let (begin, limits) = (Instant::now(), &limits.begun());
        if !self.is_enabled
            || limits.states.is_some()
            || !(is_distributed(task) || has_monitors(task))
        {
            return (self.search)(task, limits, false);
        }
        let first = self.up_to(MANY_STATES, task, limits)?;
        if !is_stopped(&first.0) {
            return Ok(first);
        }
        let groups = groups(task.asked);
        let (known, is_valid) = (first.0.violations.clone(), first.0.lagged.is_none());
        let (mut outcome, open) = match groups.len() > 1 && self.is_small(task, limits)? {
            true => self.separately(task, &groups, limits)?,
            false => self.together(task, Some(first), limits)?,
        };
        if outcome.cut_off.is_some() && is_valid {
            outcome.violations = known.into_iter().chain(outcome.violations).collect();
        }
        (outcome.asked, outcome.time) = (task.asked, begin.elapsed());
        Ok((task.qualify(outcome), open))
    }

    fn up_to(&self, states: usize, task: &Task, limits: &Limits) -> Result<Partial, Failure> {
        let limits = Limits {
            states: Some(limits.spent.states + states),
            ..limits.clone()
        };
        (self.search)(task, &limits, false)
    }

    fn is_small(&self, task: &Task, limits: &Limits) -> Result<bool, Failure> {
        let (bare, _) = self.up_to(FEW_STATES, &task.asking(PropertySet::EMPTY), limits)?;
        Ok(bare.is_whole())
    }

    /// Searches for each group of properties alone, and adds up the counts.
    fn separately(
        &self,
        task: &Task,
        groups: &[PropertySet],
        limits: &Limits,
    ) -> Result<Partial, Failure> {
        let (mut all, mut open) = self.together(&task.asking(groups[0]), None, limits)?;
        for group in &groups[1..] {
            if all.cut_off.is_some() || all.lagged.is_some() {
                break;
            }
            let (next, undecided) = self.together(&task.asking(*group), None, limits)?;
            all.states = all.states.saturating_add(next.states);
            all.transitions = all.transitions.saturating_add(next.transitions);
            all.depth = all.depth.max(next.depth);
            all.violations.extend(next.violations);
            all.cheapest &= next.cheapest;
            (all.cut_off, all.lagged, all.coverage) = (next.cut_off, next.lagged, next.coverage);
            let new: Vec<_> = next
                .bounds
                .into_iter()
                .filter(|it| !all.bounds.contains(it))
                .collect();
            all.bounds.extend(new);
            open = open.union(undecided);
        }
        Ok((all, open))
    }

    /// Restarts without each property that it finds violated. `first` is the task's search up to [`MANY_STATES`], if
    /// that was done.
    fn together(
        &self,
        task: &Task,
        mut first: Option<Partial>,
        limits: &Limits,
    ) -> Result<Partial, Failure> {
        let (mut rest, mut violations) = (task.clone(), BTreeMap::new());
        let (mut outcome, open) = loop {
            if is_distributed(task) {
                let search = || self.up_to(MANY_STATES, &rest, limits);
                let (outcome, open) = first.take().map_or_else(search, Ok)?;
                if !is_stopped(&outcome) {
                    break (outcome, open);
                }
                if outcome.violations.is_empty()
                    && outcome.lagged.is_none()
                    && let Some((outcome, open)) = symbolic_outcome(&rest, limits)
                    && open.iter().all(|open| self.may_be_open.contains(open))
                {
                    break (outcome, open);
                }
            }
            let (outcome, open) = (self.search)(&rest, limits, has_monitors(task))?;
            if !has_monitors(task) || !is_stopped(&outcome) || outcome.lagged.is_some() {
                break (outcome, open);
            }
            if outcome.violations.is_empty() {
                break (self.search)(&rest, limits, false)?;
            }
            violations.extend(outcome.violations);
            let left = rest.asked.iter().filter(|it| !violations.contains_key(it));
            rest.asked = left.collect();
        };
        outcome.violations.extend(violations);
        Ok((outcome, open))
    }
}

/// Whether delayed messages go to several servers.
fn is_distributed(task: &Task) -> bool {
    task.program.network.links.iter().any(|it| it.server > 0)
}

fn has_monitors(task: &Task) -> bool {
    task.program.properties.selected.is_none() && task.asked.iter().any(|it| !it.is_about_loops())
}

/// Whether a search ended at its state limit or, as requested, at a violation.
fn is_stopped(outcome: &Outcome) -> bool {
    matches!(outcome.cut_off, Some(Limit::States(_)))
}

/// Each safety property alone, then all liveness properties, which share their monitors.
fn groups(asked: PropertySet) -> Vec<PropertySet> {
    let safety = asked.iter().filter(|it| !it.is_about_loops());
    let liveness: PropertySet = asked.iter().filter(|it| it.is_about_loops()).collect();
    let groups = safety.map(|it| [it].into_iter().collect());
    groups
        .chain([liveness])
        .filter(|it: &PropertySet| !it.is_empty())
        .collect()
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Engine, Fast};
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
