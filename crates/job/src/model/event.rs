//! [`Event`]: what an action or fault of the translation stands for.

/// The binders of the action say to which attempt or worker it happens.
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
        /// For each further binder, the row of which a replica shows an earlier value if it is 1.
        replicated: Vec<String>,
    },
    Finish,
    LostLock {
        key: String,
    },
    Crash,
    LostAnswer,
    LateRequest,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Outcome {
    Executed,
    Skipped,
    Refused,
}
