//! Gives a time to the log lines that are not events, on the same clock as the events. These lines never change an event's time.
//!
//! The lines are a log's *activity*. They show that a process was still running, which limits how long it may have held the lock. A
//! *mark* is a line that a rule of the profile has matched. A *collector*, such as syslog, can wrap a line and add its own time, so
//! a line can have two timestamps: the collector's (`first`) and the logger's (`inner`). An *omission* is a period whose lines were
//! not kept.

use std::collections::{BTreeMap, BTreeSet};

use super::Meaning;
use super::calendar::{nearest, zone_of};
use super::log::{Log, Mark};
use super::other_lines::OtherLines;
use super::shown::{Activity, Shows, Stamps};
use crate::date::Missing;
use crate::history::{History, Name};
use crate::stamp::Stamp;
use crate::time::{MINUTE, Nanos};
use crate::zone::{Offset, Zone};

/// Zones differ by multiples of this.
const ZONE_STEP: Nanos = 15 * MINUTE;

/// The last event of a log. It supplies the year, date or zone that the timestamps of the log's other lines do not have.
#[derive(Clone, Copy)]
struct Reference {
    time: Nanos,
    zone: Option<Zone>,
    /// The part that is missing from the times of the history.
    missing: Missing,
    has_date: bool,
    wrapped: Option<Stamps>,
}

fn have_same_parts(one: Stamp, other: Stamp) -> bool {
    one.missing == other.missing && one.zone.is_some() == other.zone.is_some()
}

impl Reference {
    fn instant(self, mut stamp: Stamp) -> Nanos {
        stamp.missing = stamp.missing.max(self.missing);
        let local = stamp.after(stamp.periods_to(self.time));
        // If a local time occurs twice, take the later instant, which can only lengthen a possible hold.
        let offset = self
            .zone
            .map(|zone| stamp.zone.unwrap_or_else(|| zone.offsets_of(local)[1]));
        local.saturating_sub(offset.map_or(0, Offset::nanos))
    }

    /// How far the zone of a logger is ahead of its collector's, by the two times of one line.
    fn shift(self, collected: Stamp, own: Stamp) -> Nanos {
        if collected.zone.is_some() && self.zone.is_some() {
            return 0;
        }
        let difference = self.instant(own).saturating_sub(self.instant(collected));
        let shift = nearest(difference, ZONE_STEP).saturating_mul(ZONE_STEP);
        // A difference that no zones explain must not shorten a hold.
        let is_zone = Offset::east(shift).is_some() && (difference - shift).abs() < MINUTE;
        if is_zone { shift } else { shift.max(0) }
    }

    /// Returns the logger's time if the collector's time confirms it, since a message can quote any time. Otherwise returns the
    /// collector's time.
    fn time_of(self, Stamps { first, inner }: Stamps) -> Option<Nanos> {
        let Some(Stamps {
            first: collected,
            inner: Some(own),
        }) = self
            .wrapped
            .filter(|event| have_same_parts(event.first, first))
        else {
            // Among lines with dates, a time of day alone may be part of a message.
            let is_placed = first.missing != Missing::Date || !self.has_date;
            return is_placed.then(|| self.instant(first));
        };
        let local = first.local.saturating_add(self.shift(collected, own));
        let outer = self.instant(Stamp { local, ..first });
        let inner = inner
            .filter(|inner| have_same_parts(*inner, own))
            .map(|inner| self.instant(inner));
        // Summer time may have begun or ended for a collector that states no zone.
        let hour = if first.zone.is_none() { 60 * MINUTE } else { 0 };
        let is_confirmed = |time: &Nanos| {
            [-hour, 0, hour]
                .iter()
                .any(|change| time.abs_diff(outer.saturating_add(*change)) < MINUTE.unsigned_abs())
        };
        inner.filter(is_confirmed).or(Some(outer))
    }
}

/// Fills in the activity of each log.
pub(super) fn complete(history: &History, marks: &[Mark], logs: &mut [Log]) {
    let mut references = vec![None; logs.len()];
    for mark in marks {
        let (record, log) = (&history.records[mark.record], &mut logs[mark.log]);
        log.activity.push(Activity {
            time: record.start,
            pid: mark.pid,
            line: record.line,
            shows: mark.shows,
            is_skipped: mark.meaning == Meaning::Skip,
        });
        references[mark.log] = history.calendar.map(|calendar| Reference {
            time: record.start,
            zone: zone_of(mark, log),
            missing: calendar.missing,
            has_date: mark.stamp.map_or(calendar.missing, |stamp| stamp.missing) != Missing::Date,
            wrapped: log.wrapped_event,
        });
    }
    // A log without events, such as a rotated file, uses the reference of another log of its host, or else the latest reference.
    let host = |log: &Log| log.source.map(|source| source.name);
    let pairs = logs.iter().zip(&references);
    let of_host =
        BTreeMap::from_iter(pairs.filter_map(|(log, reference)| host(log).zip(*reference)));
    let latest = references
        .iter()
        .flatten()
        .copied()
        .max_by_key(|reference| reference.time);
    for (log, own) in logs.iter_mut().zip(references) {
        let reference = own.or_else(|| {
            let other = host(log)
                .and_then(|name| of_host.get(&name).copied())
                .or(latest)?;
            Some(Reference {
                zone: log.given_zone.or(other.zone),
                ..other
            })
        });
        let OtherLines {
            timed,
            omissions,
            mut untimed,
            ..
        } = std::mem::take(&mut log.other_lines);
        log.has_local_lines = log.given_zone.is_none()
            && timed
                .first()
                .is_some_and(|line| line.time.first.zone.is_none());
        log.activity.reserve_exact(timed.len());
        let mut omissions = omissions.into_iter().peekable();
        let mut previous = None;
        for (index, other) in timed.into_iter().enumerate() {
            let Activity {
                time,
                pid,
                line,
                shows,
                is_skipped,
            } = other;
            let time = reference.and_then(|reference| reference.time_of(time));
            if omissions.next_if_eq(&index).is_some() {
                log.omissions
                    .extend(time.and(previous).map(|from| (from, log.activity.len())));
            }
            previous = time;
            match time {
                Some(time) => log.activity.push(Activity {
                    time,
                    pid,
                    line,
                    shows,
                    is_skipped,
                }),
                None => untimed.push(line),
            }
        }
        attach_untimed_lines(log, untimed);
    }
}

/// Records, for each line with a time, the first line without a time that follows it.
fn attach_untimed_lines(log: &mut Log, untimed: Vec<u32>) {
    let mut timed = Vec::from_iter(log.activity.iter().map(|activity| activity.line));
    timed.sort_unstable();
    for line in untimed {
        if let Some(previous) = timed[..timed.partition_point(|other| *other < line)].last() {
            let first = log.untimed_after.entry(*previous).or_insert(line);
            *first = line.min(*first);
        }
    }
}

/// A line that can end a hold may fall in a period whose lines are left out, if it is from another file or out of order.
/// The process of those lines then counts as running until just before that line. `clients` has the client of each log.
pub(super) fn cover_omissions(logs: &mut [Log], clients: &[Option<Name>]) {
    let mut lines = BTreeMap::<Name, Vec<_>>::new();
    for (log, client) in logs.iter().zip(clients) {
        if let Some(client) = client {
            let own = log.activity.iter();
            let own = own.map(|line| (line.time, line.pid, line.shows != Shows::Nothing));
            lines.entry(*client).or_default().extend(own);
        }
    }
    for lines in lines.values_mut() {
        lines.sort_unstable();
        // The first line of a process can show a restart too.
        let mut pids = BTreeSet::new();
        lines.retain(|&(_, pid, is_known)| pids.insert(pid) || is_known);
    }
    for (log, client) in logs.iter_mut().zip(clients) {
        let Some(lines) = client.and_then(|client| lines.get(&client)) else {
            continue;
        };
        for (from, last) in std::mem::take(&mut log.omissions) {
            let last = log.activity[last];
            let later = &lines[lines.partition_point(|(time, ..)| *time <= from)..];
            for (time, ..) in later.iter().take_while(|(time, ..)| *time <= last.time) {
                log.activity.push(Activity {
                    time: time - 1,
                    ..last
                });
            }
        }
    }
}
