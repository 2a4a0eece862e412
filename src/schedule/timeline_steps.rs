//! Matches scheduled steps given by timeline description ("sends save") against enabled events.

use fencepost_language::program::ClientId;
use fencepost_semantics::interpreter::Event;
use fencepost_trace::step_wordings;

use super::executor::Executor;
use super::plan::{ClientSchedule, matches_description};

impl Executor<'_> {
    /// Returns `None` if the step is given by label, or nothing matches.
    pub(super) fn step_by_description(&self, client: ClientId, position: usize) -> Option<Event> {
        let ClientSchedule::Steps(steps) = &self.plan.courses[usize::from(client)] else {
            return None;
        };
        let what = &steps[position].step;
        let is_match = |event: &Event| {
            let wordings = step_wordings(&self.product, &self.events, event);
            wordings.iter().any(|it| matches_description(it, what))
        };
        let acts = self.acts_of(client);
        what.contains(' ')
            .then(|| acts.into_iter().find(is_match))?
    }

    pub(super) fn next_step_descriptions(&self, client: ClientId) -> Vec<String> {
        let acts = self.acts_of(client).into_iter();
        let mut description: Vec<String> = acts
            .filter_map(|event| {
                step_wordings(&self.product, &self.events, &event)
                    .into_iter()
                    .next()
            })
            .collect();
        description.dedup();
        description
    }

    fn acts_of(&self, client: ClientId) -> Vec<Event> {
        let own = self.thread_of(client);
        let enabled = self.enabled().into_iter();
        enabled
            .filter(|event| matches!(event, Event::Act { thread, .. } if *thread == own))
            .collect()
    }
}
