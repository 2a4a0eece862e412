//! The interface that every search engine implements.

use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_semantics::property::{Property, PropertySet};

use super::outcome::{Failure, Limits, Outcome};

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
    pub(super) fn with(&self, more: PropertySet) -> Task {
        Task {
            asked: self.asked.union(more),
            ..self.clone()
        }
    }
}

/// A way to walk the whole space of a program.
pub trait Engine {
    /// Explores every state of the abstract model, or as many as the limits allow. For verdicts use
    /// `explore` of this module, which also checks that the abstractions were exact.
    ///
    /// # Errors
    /// If the model makes a mistake, or the checker panics; the error has the path that leads there.
    fn explore(&self, task: &Task, limits: &Limits) -> Result<Outcome, Failure>;

    /// For an engine that searches with other processes: one for further searches that only this process knows it needs.
    fn local(&self) -> Option<Box<dyn Engine>> {
        None
    }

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
