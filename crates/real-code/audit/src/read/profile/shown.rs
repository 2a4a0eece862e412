//! Classifies what a log line shows about the process that wrote it, such as a start, a shutdown or a use of the lock.
//!
//! The audit needs this to decide how long a process may have held a lock whose release it has not logged. A *profile* is the set of
//! rules and patterns with which a library's log is read. A line that matches a `skip` rule does not become an event.

use crate::stamp::Stamp;
use crate::time::Nanos;

/// A line of any kind, which shows that its process was running.
#[derive(Clone, Copy, Debug)]
pub(super) struct Activity<Time = Nanos> {
    pub(super) time: Time,
    pub(super) pid: Option<u32>,
    pub(super) line: u32,
    pub(super) shows: Shows,
    /// Whether a `skip` rule fits it, whatever else it shows.
    pub(super) is_skipped: bool,
}

/// The first timestamp of a line, and a later one that may be closer to its message.
#[derive(Clone, Copy, Debug)]
pub(super) struct Stamps {
    pub(super) first: Stamp,
    pub(super) inner: Option<Stamp>,
}

/// What else a line shows about its process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shows {
    Nothing,
    /// The line is a [`Mark`](super::log::Mark), so it concerns the lock.
    LockUse,
    /// A rule skips the line, for example because it is an error of the lock service.
    Skipped,
    /// The line matches the profile's pattern `startup`, for the lines that a process logs while it starts.
    Startup,
    /// The line matches the profile's pattern `shutdown`, for the lines that a process logs while it stops.
    Shutdown,
    /// The line matches the profile's pattern `release`, after which a leader is assumed to do no more work.
    Release,
    /// The line matches the profile's pattern `releasing`. A leader that has lost the lock may still work until the last such line.
    Releasing,
    /// The line matches the profile's pattern `restart`, for the lines that only a new process logs.
    Restart,
    /// The line fits a pattern that the user has given with `--restart`.
    StatedRestart,
    /// The process has been silent for a second or more, as it is before a restart. The number is a hash of the line's key words.
    Silence(u32),
}
