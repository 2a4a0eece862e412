//! The texts that describe one action of a client in a counterexample, such as "acquires" or "reads 'A'".
//!
//! An action appears in two places: in the client's *lane*, which is its column of the timeline, and in the one-line *summary* of
//! the step. A *stored schedule* is a file that lists the steps of an execution by their texts.

/// What an action does, for the code that treats some actions differently.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum ActionKind {
    /// A request for a lock that fails or waits.
    Attempt,
    Acquisition,
    /// The client gets some leases, but too few for the lock.
    PartialGrant,
    Renewal,
    Release,
    Read,
    Write,
    #[default]
    Other,
}

impl ActionKind {
    pub(super) fn verb(self) -> &'static str {
        match self {
            ActionKind::Attempt => "asks",
            ActionKind::Acquisition => "acquires",
            ActionKind::PartialGrant => "gets",
            ActionKind::Renewal => "renews",
            ActionKind::Release => "releases",
            ActionKind::Read => "reads",
            ActionKind::Write => "writes",
            ActionKind::Other => "",
        }
    }
}

/// One thing that a client does, as a verb phrase.
#[derive(Default)]
pub(super) struct Action {
    pub kind: ActionKind,
    /// The end of `lane` that says how a request has failed, such as ", denied".
    pub outcome: &'static str,
    /// The wording of the action. Stored schedules select the action by this text.
    pub lane: String,
    /// The text to print in the client's lane instead of `lane`, if there is more to say.
    pub shown: Option<String>,
    /// The text for the step's summary, if it differs from `lane`.
    pub summary: Option<String>,
    pub fails: bool,
}

impl Action {
    pub(super) fn new(lane: impl Into<String>) -> Action {
        Action {
            lane: lane.into(),
            ..Action::default()
        }
    }

    /// An action whose text describes its effect. The text is the verb of its kind, followed by `object` and `outcome`.
    pub(super) fn of_kind(kind: ActionKind, object: &str, outcome: &'static str) -> Action {
        Action {
            kind,
            outcome,
            ..Action::new(format!("{}{object}{outcome}", kind.verb()))
        }
    }

    pub(super) fn shown(self, shown: String) -> Action {
        Action {
            shown: Some(shown),
            ..self
        }
    }

    pub(super) fn summary(self, summary: String) -> Action {
        Action {
            summary: Some(summary),
            ..self
        }
    }

    pub(super) fn failing(self, fails: bool) -> Action {
        Action { fails, ..self }
    }
}
