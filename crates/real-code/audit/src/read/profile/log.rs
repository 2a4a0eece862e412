//! What the audit keeps about each log and its lines until it has read all files.
//!
//! These logs are read with a *profile*, which is a set of *rules* that turn a library's own log lines into events. A line that a
//! rule has matched gets a `Record` in the history, and a `Mark` here. A *collector* is a program such as syslog, which can put its
//! own time before the time that the logger has written. A *zone* is a time zone.

use std::collections::BTreeMap;

use super::Meaning;
use super::other_lines::OtherLines;
use super::shown::{Activity, Shows, Stamps};
use super::source::Source;
use super::unread::Doubt;
use crate::history::Name;
use crate::stamp::Stamp;
use crate::time::Nanos;
use crate::zone::{Offset, Zone};

/// What is known about a line beside its record.
#[derive(Debug)]
pub(super) struct Mark {
    /// The index of the line's record in the history.
    pub(super) record: usize,
    /// The index of the line's `Log`.
    pub(super) log: usize,
    /// The index of the rule that has matched the line.
    pub(super) rule: Option<usize>,
    pub(super) meaning: Meaning,
    pub(super) has_client: bool,
    /// Whether the text before the message may contain a time in an unknown format.
    pub(super) doubt: Option<Doubt>,
    /// By how much another time in the rest of the line precedes the time that is used. See [`super::earlier::lead`].
    pub(super) lead: Option<Nanos>,
    /// The start time of the line, unless that time is a plain number.
    pub(super) stamp: Option<Stamp>,
    /// The zone that follows from the collector's time of this line, or else of an earlier one.
    pub(super) zone: Option<Offset>,
    pub(super) pid: Option<u32>,
    pub(super) shows: Shows,
    pub(super) ttl: StoredTtl,
    /// When the client's lease expires, if the line states that.
    pub(super) expiry: Option<Stamp>,
}

/// What a request does to the duration that the server stores with a lock.
#[derive(Clone, Copy, Debug)]
pub(super) enum StoredTtl {
    Unchanged,
    Replaced(Option<Nanos>),
}

/// The lines of one process in one file.
#[derive(Debug, Default)]
pub(super) struct Log {
    pub(super) file: String,
    pub(super) source: Option<Source<Name>>,
    /// Whether a rule of the profile fits any line of this log.
    pub(super) has_matches: bool,
    /// Whether any event has a number that the profile does not read, and that could be a time. See
    /// [`super::earlier::has_unread_number`].
    pub(super) has_unread_number: bool,
    /// Whether an event has no [`Mark::lead`]. The leads of the other events then do not matter.
    pub(super) lacks_lead: bool,
    /// The time zone that the user has given for the file of this log.
    pub(super) given_zone: Option<Zone>,
    /// Whether the log has lines that are not events, and whose time zone is unknown.
    pub(super) has_local_lines: bool,
    /// The latest zone that follows from the collector's times, and the latest of those times.
    pub(super) zone: Option<Offset>,
    pub(super) last_collected: Option<Nanos>,
    /// The lines without a mark.
    pub(super) other_lines: OtherLines,
    /// The timestamps of the last event in which a log collector's time precedes the event's own time.
    pub(super) wrapped_event: Option<Stamps>,
    /// Maps the number of a line in `activity` to the number of the first later line whose time cannot be determined.
    pub(super) untimed_after: BTreeMap<u32, u32>,
    /// The other lines and the marks, once their times are complete.
    pub(super) activity: Vec<Activity>,
    /// For each period whose lines are left out, its start and the index of its last line in `activity`.
    pub(super) omissions: Vec<(Nanos, usize)>,
}

impl Log {
    /// The earliest and the latest time of the log's lines.
    pub(super) fn period(&self) -> Option<(Nanos, Nanos)> {
        let times = || self.activity.iter().map(|it| it.time);
        times().min().zip(times().max())
    }
}
