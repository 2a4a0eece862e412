//! Decides when a call to a service has ended, and why it has failed.
//!
//! A call can go to several servers, and succeeds if at least `enough` of them respond positively. A negative response means that
//! the server has rejected the request. A model can test the reason for a failure with `call was refused` and `call timed out`. A
//! routine that does so gets a hidden local variable for the reason, which each of its calls assigns.

use crate::program::{Call, Place, ReplyMode, Type};

/// Why a call has too few positive responses. The discriminants are the positions of the words in `Failure::ty`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Failure {
    /// The call has received the responses that it waits for, and some of them are negative.
    Refused,
    /// The call has not yet received all the responses that it waits for.
    TimedOut,
}

impl Failure {
    /// The type of the hidden local variable. Its value is `none` unless the last call has failed.
    pub(crate) fn ty() -> Type {
        Type::Choice {
            words: ["refused", "timed out"].map(String::from).into(),
            optional: true,
        }
    }
}

impl Call {
    /// The variables that the call assigns: first its results, and then the reason for its failure.
    pub fn destinations(&self) -> impl Iterator<Item = &Place> {
        self.results.iter().chain(&self.failure)
    }

    /// Whether the call keeps waiting for responses even when it can no longer get enough positive responses.
    #[must_use]
    pub fn waits_for_all(&self) -> bool {
        matches!(self.answer, ReplyMode::Count | ReplyMode::Each)
    }

    /// Whether the call can end, given the numbers of positive responses and of responses that are still outstanding. It can end
    /// if it has enough positive responses or nothing is outstanding. Unless it waits for all, it also ends once it cannot
    /// succeed.
    #[must_use]
    #[inline]
    pub fn is_decided_by(&self, positive: usize, outstanding: usize) -> bool {
        let enough = usize::from(self.enough);
        positive >= enough
            || outstanding == 0
            || !self.waits_for_all() && positive + outstanding < enough
    }

    /// Returns the reason for the call's failure, given how many servers have responded positively, negatively and not at all.
    /// Returns `None` if the call has succeeded, or if it is decided without any negative response.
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
