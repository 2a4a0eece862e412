//! When the blocking commands of a connection time out. Redis does not publish that, so it is read from their arguments.

use std::collections::VecDeque;

use crate::server::codec::Timeout;

#[derive(Default)]
pub(crate) struct Blocking {
    /// The unanswered commands, each with its timeout if it can block. Empty unless one of them can.
    commands: VecDeque<Option<Timeout>>,
    /// The time of the server's wall clock at which it came to the first of those that can block.
    since: Option<i64>,
}

impl Blocking {
    pub(crate) fn send(&mut self, commands: impl Iterator<Item = Option<Timeout>>) {
        self.commands.extend(commands);
        self.answer(0);
    }

    pub(crate) fn answer(&mut self, count: usize) {
        let mut answered = self.commands.drain(..count.min(self.commands.len()));
        if answered.any(|it| it.is_some()) {
            self.since = None;
        }
        drop(answered);
        if self.timeout().is_none() {
            self.commands.clear();
        }
    }

    /// Call it after each step of the server, with the time of its wall clock.
    pub(crate) fn observe(&mut self, now: i64) {
        self.since = self.timeout().and(self.since.or(Some(now)));
    }

    fn timeout(&self) -> Option<Timeout> {
        self.commands.iter().copied().flatten().next()
    }

    /// The time from `now` until the server answers by itself. `None` if no blocking command explains its silence.
    pub(crate) fn time_left(&self, now: i64) -> Option<Timeout> {
        let Timeout::After(timeout) = self.timeout()? else {
            return Some(Timeout::Never);
        };
        // Redis waits until the time is later than its deadline, and may have rounded a fraction up.
        let deadline = self.since?.saturating_add_unsigned(timeout);
        let left = [1, 2].map(|it| deadline.saturating_add(it).saturating_sub(now));
        let left = left.into_iter().find(|it| *it > 0)?;
        Some(Timeout::After(left.unsigned_abs()))
    }

    /// Whether the server may have more to say without a further request.
    pub(crate) fn is_waiting(&self) -> bool {
        !self.commands.is_empty()
    }
}
