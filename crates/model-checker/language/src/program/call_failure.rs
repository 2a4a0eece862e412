//! Why a call has failed. Code that tests this has a local for it, which each of its calls assigns.

use crate::program::{Call, Place, ReplyMode, Type};

/// Why a call has too few positive answers. The discriminants are the positions of the words in `Failure::ty`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Failure {
    /// The call has its answers, and some are negative.
    Refused,
    /// The call has not yet received all the responses that it waits for.
    TimedOut,
}

impl Failure {
    /// The type of the local. Its value is `none` unless the last call has failed.
    pub(crate) fn ty() -> Type {
        Type::Choice {
            words: ["refused", "timed out"].map(String::from).into(),
            optional: true,
        }
    }
}

impl Call {
    /// The places that it assigns: its results, and then its failure.
    pub fn destinations(&self) -> impl Iterator<Item = &Place> {
        self.results.iter().chain(&self.failure)
    }

    /// Whether it waits for further answers even if they cannot be enough.
    #[must_use]
    pub fn waits_for_all(&self) -> bool {
        matches!(self.answer, ReplyMode::Count | ReplyMode::Each)
    }

    /// Whether the positive answers are enough, or the outstanding ones cannot change the result.
    #[must_use]
    #[inline]
    pub fn is_decided_by(&self, positive: usize, outstanding: usize) -> bool {
        let enough = usize::from(self.enough);
        positive >= enough
            || outstanding == 0
            || !self.waits_for_all() && positive + outstanding < enough
    }

    /// The failure, given how many of the called servers have answered yes, no, and not at all.
    #[must_use]
    pub fn failure_of(&self, positive: usize, negative: usize, silent: usize) -> Option<Failure> {
        if positive >= usize::from(self.enough) {
            None
        } else if !self.is_decided_by(positive, silent) {
            Some(Failure::TimedOut)
        } else {
            (negative > 0).then_some(Failure::Refused)
        }
    }
}
