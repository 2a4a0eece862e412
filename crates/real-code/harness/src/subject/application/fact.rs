//! One statement of a report about a failing run.

use super::writes::Targets;

pub(super) struct Fact {
    /// The number of steps up to the one that shows it, with that one.
    pub(super) position: usize,
    /// The data whose requests an excerpt should show.
    pub(super) targets: Targets,
    /// For the timeline.
    pub(super) remark: String,
    /// Empty if the report says it already.
    pub(super) sentence: String,
}
