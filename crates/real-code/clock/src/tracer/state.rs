//! What the tracer remembers about the threads that it traces.
//!
//! The *tracer* gives a program virtual time by intercepting its system calls. It replaces a call that waits with a timeout by a
//! call that waits without a timeout, and the wait is then ended when the virtual clock reaches the deadline. The *guard* is the
//! check that a program connects only to the ports that it is given.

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
    /// The wait with a timeout that the thread is in now.
    pub(super) wait: Option<Wait>,
    /// The last wait that a signal ended. The kernel restarts it if no handler runs.
    pub(super) interrupted: Option<Wait>,
    /// A `connect` that has passed the guard, and is about to be repeated.
    pub(super) checked: Option<Call>,
    /// Tracks the thread's waits with a timeout of zero.
    pub(super) zero_waits: ZeroWaits,
    /// Whether the thread belongs to a Go program, or `None` if that is not yet known.
    pub(super) is_go: Option<bool>,
    pub(super) monitor: Option<Monitor>,
    /// The thread's next reading of the clock is no earlier than this.
    pub(super) next_reading: i64,
}

/// A system call that waits with a timeout. Its duration and deadline are in virtual time.
#[derive(Clone, Copy)]
pub(super) struct Wait {
    pub(super) call: Call,
    /// The system call that waits as `call` does, but without a timeout.
    pub(super) untimed: Call,
    /// The error number that the call returns when it times out, or zero if a timeout is not an error.
    pub(super) error: i32,
    pub(super) duration: i64,
    pub(super) deadline: i64,
}

/// The monitor thread of a Go process, which is the thread of Go's runtime that preempts long-running goroutines.
pub(super) struct Monitor {
    pub(super) process: Pid,
    /// The time that the monitor thread sees, until the virtual clock has caught up with that time.
    pub(super) time: i64,
    /// A virtual time, and a limit on the processor time of the process. If the process exceeds the limit while the clock stays at
    /// that virtual time, it counts as spinning.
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
