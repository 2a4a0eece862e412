//! The states of one cost while they are expanded.

use timely::dataflow::operators::Capability;

use crate::parallel::queue::Line;
use crate::parallel::store::Root;
use crate::parallel::timestamp::Moment;

/// The level that is being expanded.
pub(super) struct Level {
    pub(super) capability: Capability<Moment>,
    pub(super) line: Line,
    pub(super) part: Vec<Root>,
    /// How many of the part have been expanded.
    pub(super) cursor: usize,
}

impl Level {
    pub(super) fn new(capability: Capability<Moment>, line: Line) -> Level {
        Level {
            capability,
            line,
            part: Vec::new(),
            cursor: 0,
        }
    }

    pub(super) fn left(&self) -> usize {
        self.line.len() + self.part.len() - self.cursor
    }
}
