//! Matches scheduled steps given by timeline description ("sends save") against enabled events.

use fencepost_language::program::ClientId;
use fencepost_semantics::interpreter::Event;
use fencepost_trace::step_wordings;

use crate::executor::Executor;
use crate::plan::{ClientSchedule, matches_description};

impl Executor<'_> {
    /// Returns `None` if the step is given by label, or nothing matches.
    pub(super) fn step_by_description(
        &self,
        client: ClientId,
        position: usize,
    ) -> Option<Vec<Event>> {
        let ClientSchedule::Steps(steps) = &self.plan.courses[usize::from(client)] else {
            return None;
        };
        let what = &steps[position].step;
        let is_match = |step: &Vec<Event>| {
            let wordings = self.wordings(step);
            wordings.iter().any(|it| matches_description(it, what))
        };
        what.contains(' ')
            .then(|| self.steps_of(client).find(is_match))?
    }

    pub(super) fn next_step_descriptions(&self, client: ClientId) -> Vec<String> {
        let mut description: Vec<String> = self
            .steps_of(client)
            .filter_map(|step| self.wordings(&step).into_iter().next())
            .collect();
        description.dedup();
        description
    }

    fn steps_of(&self, client: ClientId) -> impl Iterator<Item = Vec<Event>> {
        let acts = self.acts_of(client).into_iter();
        acts.flat_map(|it| self.completions(it))
    }

    /// The wordings of each event of a step, the last event first.
    fn wordings(&self, step: &[Event]) -> Vec<String> {
        let of_event = |at: usize| {
            let before = [&self.events, &step[..at]].concat();
            step_wordings(&self.product, &before, &step[at])
        };
        (0..step.len()).rev().flat_map(of_event).collect()
    }

    pub(super) fn acts_of(&self, client: ClientId) -> Vec<Event> {
        let own = self.thread_of(client);
        let enabled = self.enabled().into_iter();
        enabled
            .filter(|event| matches!(event, Event::Act { thread, .. } if *thread == own))
            .collect()
    }
}
