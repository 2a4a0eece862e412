//! [`Difference`]: the step at which a replay leaves its schedule.

use super::facts::Fact;

#[derive(Clone, Debug)]
pub(super) struct Difference {
    /// The position in the schedule.
    pub original: usize,
    pub kind: Kind,
}

#[derive(Clone, Debug)]
pub(super) enum Kind {
    /// The step at this position of the replay has another outcome.
    Changed(usize),
    /// The step at this position is not in the schedule.
    Added(usize),
    /// Time has passed up to the step at this position, without this ending.
    Omitted(usize, Fact),
    /// The replay ends, because the step cannot happen.
    Impossible,
    /// The replay ends, because further steps have taken time in which others went ahead.
    Reordered,
    /// The replay ends at its limit on work.
    Exhausted,
}

impl Kind {
    pub(super) fn position(&self) -> Option<usize> {
        match *self {
            Kind::Changed(it) | Kind::Added(it) | Kind::Omitted(it, _) => Some(it),
            Kind::Impossible | Kind::Reordered | Kind::Exhausted => None,
        }
    }
}
