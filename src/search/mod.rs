//! How the space is walked.
//!
//! A space is states and transitions. The interpreter is one ([`crate::world`]); the compiled world
//! is one, of slots and groups ([`rules`]), and the fast search knows nothing else. An [`Engine`] turns a
//! program into an [`Outcome`].

pub(crate) mod cancel;
pub mod coverage;
pub mod fast;
pub mod found;
pub mod lasso;
pub mod memory;
pub mod naive;
pub mod outcome;
pub mod plain;
mod reductions;
pub mod reference;
pub mod rules;
pub(crate) mod sets;
pub mod space;
pub mod stock;
pub mod swift;
mod threads;
pub(crate) mod trap;

use std::sync::Arc;

pub use coverage::Coverage;
pub use fast::Fast;
pub use outcome::{
    Cause, Counterexample, Extent, Failure, Limit, Limits, Outcome, Spent, Verdict, Watch,
};
pub use reference::Reference;
pub use stock::Stock;

use crate::language::program::Program;
use crate::property::{Property, PropertySet};
use crate::spec::Model;

/// What is searched: a program, and the properties asked of it.
#[derive(Clone, Debug)]
pub struct Task {
    /// The program.
    pub program: Arc<Program>,
    /// The properties.
    pub asked: PropertySet,
}

impl Task {
    /// The same with more properties.
    fn with(&self, more: PropertySet) -> Task {
        Task {
            asked: self.asked.union(more),
            ..self.clone()
        }
    }
}

/// A way to walk the whole space of a program.
pub trait Engine {
    /// Explores every state, or as many as the limits allow.
    ///
    /// # Errors
    /// If the model makes a mistake, or the checker panics; the error has the path that leads there.
    fn explore(&self, task: &Task, limits: &Limits) -> Result<Outcome, Failure>;

    /// As [`Engine::explore`], and of some properties of infinite executions besides it tells those that
    /// none violates. Of the others nothing is known.
    ///
    /// # Errors
    /// As [`Engine::explore`].
    fn explore_and_rule_out(
        &self,
        task: &Task,
        endless: PropertySet,
        limits: &Limits,
    ) -> Result<(Outcome, PropertySet), Failure> {
        let mut outcome = self.explore(&task.with(endless), limits)?;
        let is_open = |property: &Property| outcome.violations.contains_key(property);
        let ruled_out = match outcome.is_whole() {
            true => endless.iter().filter(|it| !is_open(it)).collect(),
            false => PropertySet::EMPTY,
        };
        outcome
            .violations
            .retain(|property, _| !endless.contains(*property));
        Ok((outcome, ruled_out))
    }
}

/// The walks that answer what is asked: one for all properties that a transition can violate, and one for
/// each of those of infinite executions.
///
/// An infinite execution is a loop. Among the monitors of other properties it would be found later than
/// need be, since their memory has to come round as well. So the walk that looks for it carries none, and
/// what is found does not depend on what else is asked. That there is no loop is the same with all of them:
/// the first walk rules out as many as it can ([`Engine::explore_and_rule_out`]).
#[must_use]
pub fn walks(asked: PropertySet) -> Vec<PropertySet> {
    let at_once: PropertySet = asked
        .iter()
        .filter(|property| !property.is_about_loops())
        .collect();
    let endless = asked.iter().filter(|property| property.is_about_loops());
    let endless = endless.map(|property| [property].into_iter().collect());
    std::iter::once(at_once)
        .chain(endless)
        .filter(|asked: &PropertySet| !asked.is_empty())
        .collect()
}

/// Explores with an engine, in as many [`walks`] as it takes. The counts are those of the first one,
/// which has most to remember; the limit of time is for all together.
///
/// # Errors
/// As [`Engine::explore`].
pub fn explore(
    engine: &(impl Engine + ?Sized),
    model: &Model,
    asked: PropertySet,
    limits: &Limits,
) -> Result<Outcome, Failure> {
    explore_program(engine, &model.program, asked, limits)
}

/// As [`explore`], of a program that need not come from a file.
pub(crate) fn explore_program(
    engine: &(impl Engine + ?Sized),
    program: &Arc<Program>,
    asked: PropertySet,
    limits: &Limits,
) -> Result<Outcome, Failure> {
    let limits = &limits.begun();
    let mut program = Arc::clone(program);
    let mut bounds = Vec::new();
    loop {
        let task = Task {
            program: Arc::clone(&program),
            asked,
        };
        let mut outcome = all_walks(engine, &task, limits)?;
        let Some(class) = outcome.lagged else {
            outcome.bounds = bounds;
            return Ok(outcome);
        };
        // Its numbers are no ranks: the search begins anew, and bounds them.
        let mut bounded = Program::clone(&program);
        let class = &mut bounded.classes[usize::from(class)];
        class.ranks = false;
        bounds.push(format!(
            "{} counts up to {}",
            class.members.join(", "),
            class.bound
        ));
        program = Arc::new(bounded);
    }
}

fn all_walks(
    engine: &(impl Engine + ?Sized),
    task: &Task,
    limits: &Limits,
) -> Result<Outcome, Failure> {
    let mut walks = walks(task.asked).into_iter();
    let of = |asked| Task {
        asked,
        ..task.clone()
    };
    let first = walks.next().unwrap_or(PropertySet::EMPTY);
    let endless = walks.clone().fold(PropertySet::EMPTY, PropertySet::union);
    let is_endless = first.iter().any(Property::is_about_loops);
    let (mut outcome, ruled_out) = match is_endless || endless.is_empty() {
        true => (engine.explore(&of(first), limits)?, PropertySet::EMPTY),
        false => engine.explore_and_rule_out(&of(first), endless, limits)?,
    };
    for walk in walks {
        if walk.iter().all(|property| ruled_out.contains(property)) {
            continue;
        }
        // Also after the first was cut off: in a cluster all processes walk the same walks.
        let next = engine.explore(&of(walk), limits)?;
        outcome.violations.extend(next.violations);
        outcome.cut_off = outcome.cut_off.or(next.cut_off);
        outcome.cheapest &= next.cheapest;
        outcome.time += next.time;
        outcome.lagged = outcome.lagged.or(next.lagged);
    }
    outcome.asked = task.asked;
    Ok(outcome)
}
