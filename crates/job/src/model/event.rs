//! [`Event`]: what an action or fault of the translation stands for.

use crate::design::Fault;

/// The binders of the action say to which attempt, worker or piece of work it happens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Event {
    /// The next worker starts this job.
    Start {
        job: usize,
    },
    /// The next worker gets the message of the one before it.
    Redelivery,
    Retry,
    Step {
        job: usize,
        step: usize,
        outcome: Outcome,
        /// For each further binder, the row of which a replica shows the first value if it is 1.
        replicated: Vec<String>,
    },
    Finish,
    LostLock {
        key: String,
    },
    /// Of a key that has outlived its attempt.
    Expiry {
        key: String,
    },
    Crash,
    LostAnswer,
    LateRequest,
}

impl Event {
    pub(crate) fn fault(&self) -> Option<Fault> {
        match self {
            Event::LostLock { .. } => Some(Fault::LostLock),
            Event::Crash => Some(Fault::Crash),
            Event::LostAnswer => Some(Fault::LostAnswer),
            Event::LateRequest => Some(Fault::LateRequest),
            Event::Redelivery => Some(Fault::Redelivery),
            Event::Start { .. }
            | Event::Retry
            | Event::Step { .. }
            | Event::Finish
            | Event::Expiry { .. } => None,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Outcome {
    Executed,
    /// The attempt succeeds without its further steps.
    Skipped,
    /// The attempt fails.
    Refused,
}
