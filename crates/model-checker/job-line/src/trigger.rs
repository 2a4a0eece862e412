//! [`Trigger`]: what starts a job. It is the part before the colon in a line such as `on message: claim and increment total`. A
//! *unit of work* is one request, message or scheduled run.

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Trigger {
    Request,
    Message,
    Schedule,
    ScheduleWithRetry,
}

impl Trigger {
    /// The words after `on`.
    pub(crate) fn words(self) -> &'static str {
        match self {
            Trigger::Request => "request",
            Trigger::Message => "message",
            Trigger::Schedule => "schedule",
            Trigger::ScheduleWithRetry => "schedule with retry",
        }
    }

    /// What one unit of work is called.
    pub fn unit(self) -> &'static str {
        if self.is_schedule() {
            "run"
        } else {
            self.words()
        }
    }

    #[inline]
    pub fn is_schedule(self) -> bool {
        matches!(self, Trigger::Schedule | Trigger::ScheduleWithRetry)
    }

    /// Whether a failed attempt starts again.
    #[inline]
    pub fn retries(self) -> bool {
        matches!(self, Trigger::Message | Trigger::ScheduleWithRetry)
    }
}
