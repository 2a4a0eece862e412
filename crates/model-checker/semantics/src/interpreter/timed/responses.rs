//! The deadlines of a response property, in a program with real durations.
//!
//! A *response property* says that whenever a trigger holds, a condition must hold `within` some time. It has one *instance* for
//! each value of its `for-each`. An instance is *pending* from its trigger until its condition holds, and has a timer during that
//! time. The *monitor* is the code that follows the property, and its *memory* begins with the status of each instance.

use fencepost_language::program::Program;
use fencepost_language::program::properties::PropertyKind;

use super::{Site, Timer};
use crate::interpreter::{Event, State, TimeEvent};

impl State {
    /// Whether an event from this state lets so much time pass that the deadline of a pending instance is exceeded.
    pub(in crate::interpreter) fn misses_deadline(&self, event: &Event) -> bool {
        let is_deadline = |it: &Timer| matches!(it.site, Site::Response(_));
        match event.as_time() {
            Some(TimeEvent::Delay(time) | TimeEvent::Repeat(time)) => self
                .timers
                .iter()
                .any(|it| is_deadline(it) && it.age + time > it.least),
            Some(TimeEvent::Expiry(timer)) => is_deadline(&self.timers[timer]),
            None => false,
        }
    }

    /// Starts and stops the timers of the deadlines, given the monitor's memory before and after an event. In that memory, an
    /// instance is pending unless its status is 0.
    pub(in crate::interpreter) fn track_deadlines(
        &mut self,
        program: &Program,
        before: &[u16],
        after: &[u16],
    ) {
        let (Some(timing), Some(property)) = (&program.timing, program.selected_property()) else {
            return;
        };
        let PropertyKind::Response(Some(within)) = property.kind else {
            return;
        };
        let within = timing.duration(within);
        self.timers
            .retain(|it| !matches!(it.site, Site::Response(instance) if after[instance] == 0));
        // A deadline is missed only when more than `within` has passed, so a new timer lasts until one nanosecond after `within`.
        let started =
            (0..property.instances.len()).filter(|it| before[*it] == 0 && after[*it] != 0);
        self.timers
            .extend(started.map(|it| Timer::new(Site::Response(it), within, within + 1, None)));
    }
}
