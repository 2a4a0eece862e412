//! Works out when a blocking Redis command, such as `BLPOP`, will time out.
//!
//! The test moves its virtual clock from one deadline to the next, so it must know this time. Redis does not publish it, so it is
//! computed from the arguments of the commands on each connection. All times are in milliseconds.

use std::collections::VecDeque;

use crate::server::codec::Timeout;

#[derive(Default)]
pub(crate) struct Blocking {
    /// The commands that have not had a response, each with its timeout if it can block. The queue is empty unless at least one of
    /// these commands can block.
    commands: VecDeque<Option<Timeout>>,
    /// The time on the server's wall clock at which the server reached the first command that can block.
    since: Option<i64>,
}

impl Blocking {
    /// Records the commands that the client has sent, each with its timeout if it can block.
    pub(crate) fn send(&mut self, commands: impl Iterator<Item = Option<Timeout>>) {
        self.commands.extend(commands);
        // This empties the queue again if no command can block.
        self.answer(0);
    }

    /// Records that the server has responded to the oldest `count` commands.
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

    /// Starts the timeout of the first blocking command, unless it is already running. Call this after each step of the server, with
    /// the time of the server's wall clock.
    pub(crate) fn observe(&mut self, now: i64) {
        self.since = self.timeout().and(self.since.or(Some(now)));
    }

    fn timeout(&self) -> Option<Timeout> {
        self.commands.iter().copied().flatten().next()
    }

    /// The time from `now` until the server responds by itself. Returns `None` if no blocking command explains why it has not
    /// responded.
    pub(crate) fn time_left(&self, now: i64) -> Option<Timeout> {
        let Timeout::After(timeout) = self.timeout()? else {
            return Some(Timeout::Never);
        };
        // Redis waits until the time is later than its deadline, and it may have rounded a fraction of a millisecond up. So the
        // response comes 1 or 2 ms after the deadline, and both times are tried in turn.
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
