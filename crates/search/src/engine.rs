//! The [`Engine`] trait, which every search algorithm implements, and its input.

use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_language::properties::PropertyKind;
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{Property, PropertySet};
use fencepost_semantics::static_cutoffs::known_in_advance;

use super::outcome::{Failure, Limits, Outcome};

/// Why one search alone proves nothing of a program that merges notices.
pub(crate) const MERGED_NOTICES: &str =
    "notices were merged; use `search::explore`, which confirms such proofs";

/// The input of a search.
#[derive(Clone, Debug)]
pub struct Task {
    /// The program to explore.
    pub program: Arc<Program>,
    /// The properties to check.
    pub asked: PropertySet,
}

impl Task {
    /// Adds the cutoffs that follow from the text of the program to an outcome.
    pub(super) fn qualify(&self, mut outcome: Outcome) -> Outcome {
        let merged = self
            .program
            .without_merged_notices()
            .map(|_| MERGED_NOTICES.to_owned());
        for reason in known_in_advance(&self.program, self.asked)
            .into_iter()
            .chain(merged)
        {
            if !outcome.bounds.contains(&reason) {
                outcome.bounds.push(reason);
            }
        }
        let has_deadline = self
            .program
            .selected_property()
            .is_some_and(|it| matches!(it.kind, PropertyKind::Response(Some(_))));
        let is_bounded =
            outcome.has_met(Cutoff::InFlightBound) || outcome.has_met(Cutoff::CounterBound);
        if has_deadline && is_bounded && !outcome.has_met(Cutoff::Deadline) {
            outcome.bounds.push(Cutoff::Deadline.reason().to_owned());
        }
        if outcome.has_met(Cutoff::ClockDrift) {
            // These paths were found as if `now` did not drift.
            outcome.violations.clear();
        }
        outcome
    }

    /// The same program with other properties.
    pub(super) fn asking(&self, asked: PropertySet) -> Task {
        Task {
            asked,
            ..self.clone()
        }
    }

    pub(super) fn with(&self, more: PropertySet) -> Task {
        self.asking(self.asked.union(more))
    }
}

/// A state-space search algorithm.
pub trait Engine {
    /// Explores every state of the abstract model, within the limits. Where an abstraction is
    /// inexact the verdict is unknown. Prefer [`explore`](crate::explore), which refines such abstractions.
    ///
    /// # Errors
    ///
    /// A run-time error of the model or a panic of the checker, with the path to it.
    fn explore(&self, task: &Task, limits: &Limits) -> Result<Outcome, Failure>;

    /// For a distributed engine: a local one, for follow-up searches that the other processes do
    /// not know about.
    fn local(&self) -> Option<Box<dyn Engine>> {
        None
    }

    /// Like [`Engine::explore`], and also returns those `liveness` properties that were shown to
    /// hold. The others remain undecided.
    ///
    /// # Errors
    ///
    /// As [`Engine::explore`].
    fn explore_and_rule_out(
        &self,
        task: &Task,
        liveness: PropertySet,
        limits: &Limits,
    ) -> Result<(Outcome, PropertySet), Failure> {
        let mut outcome = self.explore(&task.with(liveness), limits)?;
        let is_open = |property: &Property| {
            outcome.violations.contains_key(property)
                || outcome
                    .bounds
                    .contains(&crate::zones::unconfirmed(*property))
        };
        let ruled_out = match outcome.is_whole() {
            true => liveness.iter().filter(|it| !is_open(it)).collect(),
            false => PropertySet::EMPTY,
        };
        outcome
            .violations
            .retain(|property, _| !liveness.contains(*property));
        Ok((outcome, ruled_out))
    }
}
