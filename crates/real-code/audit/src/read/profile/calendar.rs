//! Infers the years, dates and time zones that are missing from timestamps.
//!
//! A timestamp without a year repeats every year, and a timestamp without a date repeats every day. That interval is its *period*,
//! and to complete a timestamp is to choose how many periods to add. A *mark* is a line that a rule of the profile has matched. A
//! *collector*, such as syslog, can wrap a line and add its own time. A *named* zone, such as `Europe/Berlin`, has an offset from
//! UTC that depends on the date.

use jiff::Span;

use super::log::{Log, Mark};
use super::shown::Stamps;
use crate::date::{Calendar, Missing};
use crate::history::History;
use crate::stamp::Stamp;
use crate::time::{MINUTE, Nanos, civil, now, since_1970};
use crate::zone::{Offset, Zone};

pub(super) const DAY: Nanos = 24 * 60 * MINUTE;
const YEAR: Nanos = 365 * DAY + DAY / 4;

impl Stamp {
    /// The time after which such a timestamp repeats.
    fn period(self) -> Nanos {
        match self.missing {
            Missing::Nothing => Nanos::MAX,
            Missing::Year => YEAR,
            Missing::Date => DAY,
        }
    }

    /// How far the time may step back between two lines that are only out of order. A longer step back starts a new period.
    fn disorder(self) -> Nanos {
        self.period() / 12
    }

    /// The number of periods that brings this timestamp closest to `time`.
    pub(super) fn periods_to(self, time: Nanos) -> i64 {
        nearest(time.saturating_sub(self.local), self.period())
    }

    /// The local time of this timestamp, moved by a number of periods.
    pub(super) fn after(self, periods: i64) -> Nanos {
        let in_years = || {
            let years = Span::new().try_years(periods).ok()?;
            since_1970(civil(self.local).checked_add(years).ok()?)
        };
        let linear = self
            .local
            .saturating_add(periods.saturating_mul(self.period()));
        match self.missing {
            Missing::Nothing => self.local,
            Missing::Year => in_years().unwrap_or(linear),
            Missing::Date => linear,
        }
    }

    /// The zone in which this timestamp is within a minute of the time that a collector gave its line.
    pub(super) fn zone_by(self, collected: Nanos) -> Option<Offset> {
        let difference = self
            .after(self.periods_to(collected))
            .saturating_sub(collected);
        let offset = nearest(difference, 15 * MINUTE).saturating_mul(15 * MINUTE);
        Offset::east(offset).filter(|_| difference.abs_diff(offset) < MINUTE.unsigned_abs())
    }

    /// Converts this end of a call to the zone of its `start`, with the same parts missing. `zone` is the zone of their log.
    pub(super) fn in_terms_of(self, start: Stamp, zone: Option<Zone>) -> Result<Nanos, String> {
        let local = if self.missing >= start.missing {
            self.after(self.periods_to(start.local))
        } else {
            self.local - (start.after(start.periods_to(self.local)) - start.local)
        };
        let offset = |it: Stamp, local| {
            let dated = || latest_past(Stamp { local, ..start }, now());
            it.zone.or_else(|| Some(zone?.offsets_of(dated())[0]))
        };
        match (offset(start, start.local), offset(self, local)) {
            (Some(first), Some(last)) => Ok(local.saturating_add(first.nanos() - last.nanos())),
            (None, Some(_)) => Err(
                "`end` has a zone, but `start` does not; give the log's time \
                 zone, as in `--time-zone UTC`"
                    .to_owned(),
            ),
            (_, None) => Ok(local),
        }
    }

    /// The time since 1970, if nothing is missing.
    pub(super) fn absolute(self) -> Option<Nanos> {
        let zone = self.zone.filter(|_| self.missing == Missing::Nothing)?;
        Some(self.local.saturating_sub(zone.nanos()))
    }
}

/// Divides `time` by `unit`, and rounds to the nearest whole number.
pub(super) fn nearest(time: Nanos, unit: Nanos) -> i64 {
    time.saturating_add(unit / 2).div_euclid(unit)
}

/// Whether most lines of a file are older than the line before them.
pub(super) fn is_newest_first(marks: &[Mark]) -> bool {
    let direction = |pair: &[Mark]| {
        let (first, second) = (pair[0].stamp?, pair[1].stamp?);
        let zones = first
            .zone
            .or(pair[0].zone)
            .zip(second.zone.or(pair[1].zone));
        let step = (second.local - first.local)
            .saturating_sub(zones.map_or(0, |(old, new)| new.nanos() - old.nanos()));
        (step.abs() < first.disorder()).then_some(step.signum())
    };
    marks.windows(2).filter_map(direction).sum::<i64>() < 0
}

/// Sets the offsets of the lines in the hour that `zone` repeats when summer time ends. The lines must show where the clock went
/// back.
///
/// # Errors
/// The record of the first line whose time stays ambiguous.
pub(super) fn resolve_repeated_hours(marks: &mut [Mark], zone: Zone) -> Result<(), usize> {
    let now = now();
    let offsets = |mark: &Mark| {
        let stamp = mark
            .stamp
            .filter(|it| it.zone.is_none() && zone.is_named())?;
        Some(zone.offsets_of(latest_past(stamp, now))).filter(|[first, second]| first != second)
    };
    let local = |mark: &Mark| mark.stamp.map_or(0, |it| it.local);
    for hour in marks.chunk_by_mut(|a, b| offsets(a) == offsets(b)) {
        let Some(offsets) = offsets(&hour[0]) else {
            continue;
        };
        let is_step_back = |it: &[Mark]| local(&it[1]) + MINUTE < local(&it[0]);
        let last = hour
            .windows(2)
            .position(is_step_back)
            .ok_or(hour[0].record)?;
        for (index, stamp) in hour.iter_mut().flat_map(|it| &mut it.stamp).enumerate() {
            stamp.zone = Some(offsets[usize::from(index > last)]);
        }
    }
    Ok(())
}

/// Completes the times of the records. Each log runs forwards, and all end as close to each other as possible.
pub(super) fn complete(history: &mut History, marks: &[Mark], logs: &[Log]) {
    let stamps = || marks.iter().filter_map(|it| Some((it, it.stamp?)));
    let known_zone = |(mark, _): (&Mark, Stamp)| zone_of(mark, &logs[mark.log]);
    let Some(last) = stamps().rev().map(|it| it.1).min_by_key(|it| it.missing) else {
        return;
    };
    let collected = logs.iter().filter_map(|it| it.last_collected).max();
    let is_leap_day = |it: Stamp| civil(it.local).day_of_year() == 60;
    let is_named = |it| known_zone(it).is_some_and(Zone::is_named);
    let end = match collected {
        Some(end) => end,
        // The dates of summer time depend on the year.
        None if last.missing != Missing::Nothing && stamps().any(is_named) => {
            let end = latest_past(last, now());
            let day = civil(end).date();
            history.assume(&format!(
                "for the offsets of named zones, the logs end on {day}"
            ));
            end
        }
        None if stamps().any(|it| is_leap_day(it.1)) => last.after(0),
        None => last.after(2),
    };
    let mut later = vec![None; logs.len()];
    for (mark, stamp) in stamps().rev() {
        let target = later[mark.log].map_or(end, |it: Nanos| {
            it.saturating_sub(stamp.period() / 2 - stamp.disorder())
        });
        let local = stamp.after(stamp.periods_to(target));
        later[mark.log] = Some(local);
        let offset = known_zone((mark, stamp)).map_or(0, |it| it.offsets_of(local)[0].nanos());
        let start = local.saturating_sub(offset);
        let record = &mut history.records[mark.record];
        (record.start, record.end) = (start, start.saturating_add(record.end - record.start));
    }

    let without_zone = stamps().filter(|event| known_zone(*event).is_none());
    warn_of_unequal_offsets(history, without_zone.map(|(mark, _)| mark), logs);
    let shown_zone = stamps().find_map(known_zone);
    if shown_zone.is_none() {
        history.assume("the times have no zone, so all logs use the same offset from UTC (or pass `--time-zone=FILE=+01:00`)");
    }
    match stamps().map(|it| it.1.missing).max() {
        Some(Missing::Year) => history.assumptions.push(
            "the times have no year, so the logs end within six months of each other".to_owned(),
        ),
        Some(Missing::Date) => history.warnings.push(
            "the times have no date, so the results are valid only if the logs end within 12 \
             hours of each other, and do not have a gap of 22 hours"
                .to_owned(),
        ),
        _ => {}
    }
    let missing = collected.map_or(last.missing, |_| Missing::Nothing);
    history.calendar = Some(Calendar {
        zone: shown_zone,
        missing,
    });
}

/// A collector without a zone, such as syslog, can still show that two loggers differ.
fn warn_of_unequal_offsets<'a>(
    history: &mut History,
    marks: impl Iterator<Item = &'a Mark>,
    logs: &[Log],
) {
    let from_collector = |log: &Log| {
        let Stamps { first, inner } = log.wrapped_event?;
        inner?.zone_by(first.after(first.periods_to(inner?.local)))
    };
    let offsets = Vec::from_iter(
        logs.iter()
            .map(|log| from_collector(log).unwrap_or(Offset::UTC)),
    );
    let mut usual = None;
    let others = marks.filter(|mark| *usual.get_or_insert(offsets[mark.log]) != offsets[mark.log]);
    history.warn(
        "events whose time zone, according to their log collector, differs from the zone of the \
         first log",
        &Vec::from_iter(others.map(|mark| mark.record)),
        "The audit may have used the wrong time for them; pass `--time-zone=FILE=ZONE` for each \
         file",
    );
}

pub(super) fn zone_of(mark: &Mark, log: &Log) -> Option<Zone> {
    let collected = mark.zone.or(log.zone).map(Zone::fixed);
    let stated = mark.stamp?.zone.map(Zone::fixed);
    stated.or(log.given_zone).or(collected)
}

/// The last time at which the timestamp was current, in any zone.
fn latest_past(stamp: Stamp, now: Nanos) -> Nanos {
    let periods = stamp.periods_to(now);
    let is_future = stamp.after(periods) > now.saturating_add(DAY);
    stamp.after(periods - i64::from(is_future))
}
