//! Classifies what a log line shows about the process that wrote it, such as a start, a shutdown or a use of the lock.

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
    /// The line fits the profile's pattern of the same name. This also applies to the next three variants.
    Startup,
    Shutdown,
    Release,
    Releasing,
    /// The line fits the profile's pattern for a start.
    Restart,
    /// The line fits a pattern that the user has given with `--restart`.
    StatedRestart,
    /// The process has been silent for a second or more, as it is before a restart. The number is a hash of the line's key words.
    Silence(u32),
}
