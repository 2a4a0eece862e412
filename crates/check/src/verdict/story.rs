//! Reads a trace of the translation of jobs in the user's steps.

use fencepost_job::{Harm, Playback, Story, Transition, Translation};
use fencepost_language::program::Program;
use fencepost_semantics::interpreter::Event;
use fencepost_trace::Trace;

use crate::verdict::property_result::PropertyResult;

impl PropertyResult {
    /// `None` unless it has jobs and a counterexample. Only the first call replays that.
    pub fn story(&self) -> Option<&Story> {
        let replay = || {
            story(
                self.model().jobs.as_deref()?,
                &self.trace()?,
                Harm::named(self.name())?,
            )
        };
        self.search.story.get_or_init(replay).as_ref()
    }
}

/// The steps up to the harm, which the trace must monitor.
pub fn story(translation: &Translation, trace: &Trace, harm: Harm) -> Option<Story> {
    let end = (trace.steps.iter()).position(|step| !step.violated.is_empty())?;
    translation.story(
        (trace.steps[..=end].iter()).filter_map(|step| transition(trace.program(), &step.event)),
        harm,
    )
}

/// A frame for each step of a trace that starts in the initial state.
pub fn playback(translation: &Translation, trace: &Trace) -> Playback {
    let path = trace
        .steps
        .iter()
        .map(|step| transition(trace.program(), &step.event));
    translation.playback(&Vec::from_iter(path))
}

/// `None` for a tick.
pub(crate) fn transition<'a>(program: &'a Program, event: &'a Event) -> Option<Transition<'a>> {
    let service = program.services.first()?;
    let (name, instance) = match event {
        Event::Serve { instance, .. } => (
            service.acts[usize::from(instance.number)].given_name()?,
            instance,
        ),
        Event::Fault { instance, .. } => (
            &*service.faults[usize::from(instance.number)].name,
            instance,
        ),
        _ => return None,
    };
    Some(Transition {
        name,
        binders: &instance.bound,
    })
}
