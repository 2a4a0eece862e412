//! One statement that a report makes about a failing run of an application. It can appear both in the run's timeline and in the
//! explanation.

use super::writes::Targets;

pub(super) struct Fact {
    /// The number of steps up to and including the step that shows the fact.
    pub(super) position: usize,
    /// The keys or tables whose requests an excerpt of the timeline should show.
    pub(super) targets: Targets,
    /// The text that is added to the timeline.
    pub(super) remark: String,
    /// The sentence for the explanation. It is empty if the report already says the same.
    pub(super) sentence: String,
}
