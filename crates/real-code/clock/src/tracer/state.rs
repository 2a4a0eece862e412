//! What the tracer remembers about the threads that it traces.

use std::collections::HashMap;
use std::time::Duration;

use nix::unistd::Pid;

use super::tracee::{Call, Tracee};
use super::zero_waits::ZeroWaits;
use crate::Clock;

#[derive(Default)]
pub(super) struct Thread {
    /// The call that was replaced, until its replacement returns.
    pub(super) replaced: Option<Call>,
    pub(super) wait: Option<Wait>,
    /// The last wait that a signal ended. The kernel restarts it if no handler runs.
    pub(super) interrupted: Option<Wait>,
    /// A `connect` that has passed the guard, and is about to be repeated.
    pub(super) checked: Option<Call>,
    pub(super) zero_waits: ZeroWaits,
    pub(super) is_go: Option<bool>,
    pub(super) monitor: Option<Monitor>,
    /// The thread's next reading of the clock is no earlier than this.
    pub(super) next_reading: i64,
}

#[derive(Clone, Copy)]
pub(super) struct Wait {
    pub(super) call: Call,
    /// The system call that waits as `call` does, but without a timeout.
    pub(super) untimed: Call,
    pub(super) error: i32,
    pub(super) duration: i64,
    pub(super) deadline: i64,
}

/// The monitor thread of a Go process.
pub(super) struct Monitor {
    pub(super) process: Pid,
    /// The time that it sees, until the clock has caught up.
    pub(super) time: i64,
    /// An instant, and the processor time from which the process counts as spinning then.
    pub(super) limit: Option<(i64, Duration)>,
}

pub(super) struct State {
    pub(super) clock: Clock,
    pub(super) threads: HashMap<Pid, Thread>,
    /// `SO_RCVTIMEO` in nanoseconds, by the socket's inode. The kernel is not told of it.
    pub(super) receive_timeouts: HashMap<u64, i64>,
}

impl State {
    pub(super) fn new(clock: Clock) -> State {
        State {
            clock,
            threads: HashMap::new(),
            receive_timeouts: HashMap::new(),
        }
    }

    pub(super) fn thread(&mut self, tracee: Tracee) -> &mut Thread {
        self.threads.entry(tracee.0).or_default()
    }
}
