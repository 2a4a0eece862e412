//! Matches scheduled steps given by timeline description ("sends save") against enabled events.

use fencepost_language::program::ClientId;
use fencepost_semantics::interpreter::Event;
use fencepost_trace::timeline::in_lane;

use super::plan::{ClientSchedule, says};
use super::walk::Walk;

impl Walk<'_> {
    /// Returns `None` if the step is given by label, or nothing matches.
    pub(super) fn as_a_timeline_says(&self, client: ClientId, position: usize) -> Option<Event> {
        let ClientSchedule::Steps(steps) = &self.plan.courses[usize::from(client)] else {
            return None;
        };
        let what = &steps[position].step;
        let is_told = |event: &Event| {
            let told = in_lane(&self.checked, &self.events, event);
            told.is_some_and(|told| says(&told, what))
        };
        let acts = self.acts_of(client);
        what.contains(' ').then(|| acts.into_iter().find(is_told))?
    }

    pub(super) fn next_in_words(&self, client: ClientId) -> Vec<String> {
        let acts = self.acts_of(client).into_iter();
        let mut told: Vec<String> = acts
            .filter_map(|event| in_lane(&self.checked, &self.events, &event))
            .collect();
        told.dedup();
        told
    }

    fn acts_of(&self, client: ClientId) -> Vec<Event> {
        let own = self.thread_of(client);
        let possible = self.possible().into_iter();
        possible
            .filter(|event| matches!(event, Event::Act { thread, .. } if *thread == own))
            .collect()
    }
}
