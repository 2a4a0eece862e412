//! The wordings of one action of a client.

/// One thing that a client does, as a verb phrase.
#[derive(Default)]
pub(super) struct Action {
    /// Its wording, by which schedules select it.
    pub lane: String,
    /// The text in the client's lane, if it says more.
    pub shown: Option<String>,
    /// The text in the step's summary, if it differs.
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
