//! [`Trigger`]: what starts a job.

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
