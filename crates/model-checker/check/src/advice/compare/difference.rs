//! A [`Difference`] is the first step at which a replay departs from the counterexample that it
//! follows.
//!
//! A report replays the steps of a counterexample, its *schedule*, in another configuration of the
//! model, for example with a fix. A *fact* is one outcome of a step, such as a rejected write.

use super::facts::Fact;

#[derive(Clone, Debug)]
pub(super) struct Difference {
    /// The position of the step in the original schedule.
    pub original: usize,
    pub kind: Kind,
}

#[derive(Clone, Debug)]
pub(super) enum Kind {
    /// The step at this position of the replay has another outcome.
    Changed(usize),
    /// The step at this position of the replay is not in the schedule.
    Added(usize),
    /// Time has passed up to the step at this position of the replay, but a lease or a client's
    /// holding of the lock has not ended as it did in the schedule. The fact is that missing end.
    Omitted(usize, Fact),
    /// The replay ends, because the step cannot happen.
    Impossible,
    /// The replay ends, because the additional steps of this configuration have taken time in which
    /// other participants went ahead.
    Reordered,
    /// The replay ends at its limit on work.
    Exhausted,
}

impl Kind {
    /// The position in the replay, or `None` if the replay ends here.
    pub(super) fn position(&self) -> Option<usize> {
        match *self {
            Kind::Changed(it) | Kind::Added(it) | Kind::Omitted(it, _) => Some(it),
            Kind::Impossible | Kind::Reordered | Kind::Exhausted => None,
        }
    }
}
