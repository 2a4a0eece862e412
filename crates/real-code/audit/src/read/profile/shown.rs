//! What a line shows about its process.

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
    /// It is a [`Mark`](super::log::Mark).
    LockUse,
    /// A rule skips it, as one does an error of the lock service.
    Skipped,
    /// The profile's pattern of that name fits it.
    Startup,
    Shutdown,
    Release,
    Releasing,
    /// The profile's pattern for a start fits it.
    Restart,
    /// One of `--restart` does.
    StatedRestart,
    /// It has been silent for a second or more, as before a restart. The number is a hash of the line's key words.
    Silence(u32),
}
