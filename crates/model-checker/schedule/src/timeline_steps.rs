//! Finds the events for a step that a schedule gives by its description in a timeline, such as
//! "sends save".
//!
//! A *schedule* fixes one execution of a model. It can name a client's step by its label in the
//! code, which is one word, or by a description, which has several words. An event is *enabled* if
//! the model allows it in the current state. One step can consist of several events.

use fencepost_language::program::ClientId;
use fencepost_semantics::interpreter::Event;
use fencepost_trace::step_wordings;

use crate::executor::Executor;
use crate::plan::{ClientSchedule, matches_description};

impl Executor<'_> {
    /// Returns the events of the client's scheduled step at `position`. Returns `None` if the step
    /// is given by its label, or if no possible step matches the description.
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

    /// The steps that the client can take next, each as its list of events.
    fn steps_of(&self, client: ClientId) -> impl Iterator<Item = Vec<Event>> {
        let acts = self.acts_of(client).into_iter();
        acts.flat_map(|it| self.completions(it))
    }

    /// All descriptions that a timeline can have for the events of a step, starting with the last
    /// event.
    fn wordings(&self, step: &[Event]) -> Vec<String> {
        let of_event = |at: usize| {
            let before = [&self.events, &step[..at]].concat();
            step_wordings(&self.product, &before, &step[at])
        };
        (0..step.len()).rev().flat_map(of_event).collect()
    }

    /// The enabled events in which the client's thread takes its next step.
    pub(super) fn acts_of(&self, client: ClientId) -> Vec<Event> {
        let own = self.thread_of(client);
        let enabled = self.enabled().into_iter();
        enabled
            .filter(|event| matches!(event, Event::Act { thread, .. } if *thread == own))
            .collect()
    }
}
