//! Decides when one event of a recorded history is known to precede another event.
//!
//! The times of a history can come from several clocks. The *skew* is the most by which two clocks can differ, and the *precision* is
//! the step to which the times are rounded. `seq` is an optional field that numbers the events in their real order. A *rule* is the
//! code that looks for the violations of one property. An `Id` is the index of an event.

use std::collections::{BTreeMap, BTreeSet};

use super::Options;
use crate::error::Error;
use crate::history::{History, Id, Name, Record};
use crate::report::Verdict;
use crate::time::{self, Nanos};

/// A recorded time, and a position among the events of that instant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Point {
    pub(super) time: Nanos,
    position: u32,
}

impl Point {
    pub(super) const MIN: Point = Point {
        time: Nanos::MIN,
        position: 0,
    };
    pub(super) const MAX: Point = Point {
        time: Nanos::MAX,
        position: u32::MAX,
    };

    pub(super) fn plus(self, duration: Nanos) -> Point {
        Point {
            time: self.time.saturating_add(duration),
            ..self
        }
    }

    /// The end of a lease that starts at this point. Events have positions from 1, so the end precedes all events of its instant.
    pub(super) fn expiry(self, ttl: Nanos) -> Point {
        match self.time.checked_add(ttl) {
            Some(time) if ttl != time::FOREVER => Point { time, position: 0 },
            _ => Point::MAX,
        }
    }

    pub(super) fn since(self, earlier: Point) -> Nanos {
        self.time.saturating_sub(earlier.time)
    }
}

/// The source of an event's times.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Clock {
    Host(Name),
    Client(Name),
}

/// A history with the order of its events.
pub(super) struct Timeline<'a> {
    pub(super) history: &'a History,
    pub(super) skew: Nanos,
    /// The step to which the times are rounded, or zero if they are exact.
    pub(super) precision: Nanos,
    /// Each event's rank by `seq`, from 1, if `seq` orders all events. In the log of a single server, this is the event's line number
    /// instead.
    positions: Option<Vec<u32>>,
    /// Each event's client, and the host whose clock gave its times. The rules read these values out of order, and whole records would
    /// not stay in the processor's cache.
    origins: Vec<(Name, Option<Name>)>,
    has_one_host: bool,
    /// The lock, if the history names exactly one.
    only_lock: Option<Name>,
}

impl<'a> Timeline<'a> {
    pub(super) fn of(history: &'a History, options: &Options) -> Result<Timeline<'a>, Error> {
        let records = &history.records;
        if options.skew.is_some_and(|it| it < 0 || it == time::FOREVER) {
            return Err(Error::new(
                "`--skew` must be a finite duration of 0 or more, such as `50ms`",
            ));
        }
        if options.ttl.is_some_and(|it| it <= 0) {
            return Err(Error::new("`--ttl` must be positive, or `forever`"));
        }
        if history.is_untimed && options.ttl.is_some_and(|it| it != time::FOREVER) {
            return Err(Error::new(
                "the history does not have times, so a lease cannot be measured; leave out \
                 `--ttl`",
            ));
        }
        let other = records.iter().position(|it| it.host != records[0].host);
        if let (Some(other), None) = (other, options.skew) {
            let host = |index: usize| match records[index].host {
                Some(host) => format!("host `{}`", history.text(host)),
                None => "no host".to_owned(),
            };
            return Err(Error::at(
                history.place(other),
                format!(
                    "this line has {}, and {} has {}; say by how much their clocks can differ, as in `--skew 50ms`",
                    host(other),
                    history.place(0),
                    host(0)
                ),
            ));
        }
        let positions = positions(records);
        // A recorder that numbers all events also knows their exact times.
        let inferred = || {
            if positions.is_some() {
                0
            } else {
                precision(records)
            }
        };
        let origins = Vec::from_iter(records.iter().map(|record| {
            let server = || history.servers.get(&record.client).copied();
            (record.client, record.host.or_else(server))
        }));
        let first_host = origins.first().and_then(|(_, host)| *host);
        let is_first = |host: &Option<Name>| host.is_some() && *host == first_host;
        let has_one_host = origins.iter().all(|(_, host)| is_first(host));
        let has_one_server = history.is_server_log && has_one_host;
        Ok(Timeline {
            history,
            skew: options.skew.or(history.default_skew).unwrap_or(0),
            precision: history.precision.unwrap_or_else(inferred),
            positions: positions.or_else(|| has_one_server.then(|| lines(history))?),
            has_one_host,
            origins,
            only_lock: history.only_lock(),
        })
    }

    pub(super) fn assumptions(&self, options: &Options) -> Vec<String> {
        let clocks = match options.skew.or(self.history.default_skew) {
            Some(skew) if !self.has_one_host => {
                format!("clocks differ by at most {}", time::show(skew))
            }
            _ => "all times are from one clock".to_owned(),
        };
        let has_seq = self.history.records.iter().all(|it| it.seq().is_some());
        let order = self.positions.as_ref().map(|_| {
            if has_seq {
                "`seq` gives the order of events that have the same time".to_owned()
            } else {
                "the server wrote its lines in the order of their events".to_owned()
            }
        });
        let ttl = (options.ttl).map(|it| format!("a grant without `ttl` lasts {}", time::show(it)));
        let own = [Some(clocks), order, ttl].into_iter().flatten();
        own.chain(self.history.assumptions.iter().cloned())
            .collect()
    }

    /// The end of a message about a finding that rounded times can explain.
    pub(super) fn rounding_doubt(&self) -> String {
        format!(
            ", unless the times are rounded to {} (see `--precision`)",
            time::show(self.precision)
        )
    }

    pub(super) fn record(&self, id: Id) -> &'a Record {
        &self.history.records[id as usize]
    }

    /// Whether the event stands for a process that may be a holder, although no line shows that.
    pub(super) fn has_unknown_role(&self, id: Id) -> bool {
        let extent = self.history.extents.get(&(id as usize));
        extent.is_some_and(|extent| extent.has_unknown_role)
    }

    pub(super) fn client(&self, id: Id) -> &'a str {
        self.history.text(self.client_name(id))
    }

    pub(super) fn client_name(&self, id: Id) -> Name {
        self.origins[id as usize].0
    }

    /// The lock of an event. If the history names only one lock, all events belong to that lock.
    pub(super) fn lock_name(&self, record: &Record) -> Option<Name> {
        record.lock.or(self.only_lock)
    }

    pub(super) fn start(&self, id: Id) -> Point {
        self.point(id, self.record(id).start)
    }

    pub(super) fn end(&self, id: Id) -> Point {
        self.point(id, self.record(id).end)
    }

    fn point(&self, id: Id, time: Nanos) -> Point {
        let position = self.positions.as_ref().map_or(1, |it| it[id as usize]);
        Point { time, position }
    }

    pub(super) fn clock(&self, id: Id) -> Clock {
        let (client, host) = self.origins[id as usize];
        host.map_or(Clock::Client(client), Clock::Host)
    }

    /// The most by which the clocks of two events differ.
    pub(super) fn skew_between(&self, a: Id, b: Id) -> Nanos {
        if self.clock(a) == self.clock(b) {
            0
        } else {
            self.skew
        }
    }

    /// The skew that would explain away a finding in which one event leads another by `lead`. Returns `None` if both events have the
    /// same clock, or if the lead is not positive and finite.
    pub(super) fn explaining_skew(&self, a: Id, b: Id, lead: Nanos) -> Option<Nanos> {
        (self.clock(a) != self.clock(b) && 0 < lead && lead < Nanos::MAX).then_some(lead)
    }

    /// Applies a rule that compares times, giving it the skew to allow for and the verdict of what it finds.
    ///
    /// A finding is certain if it remains when the full skew is allowed for, or if it involves only one clock. Otherwise it is only
    /// possible. The rule therefore runs on all subjects with the skew, then on the subjects of each clock without skew, and finally
    /// on all subjects without skew.
    pub(super) fn compare<T: Copy, C: Ord>(
        &self,
        subjects: &[T],
        clock: impl Fn(&T) -> C,
        mut rule: impl FnMut(&[T], Nanos, Verdict),
    ) {
        rule(subjects, self.skew, Verdict::Violated);
        if self.skew > 0 {
            let mut groups = BTreeMap::<C, Vec<T>>::new();
            for subject in subjects {
                groups.entry(clock(subject)).or_default().push(*subject);
            }
            for group in groups.into_values() {
                rule(&group, 0, Verdict::Violated);
            }
            rule(subjects, 0, Verdict::Possible);
        }
    }
}

/// Infers the step to which the times are rounded, as their greatest common divisor. Returns zero if the times are exact. A few times
/// can have a common divisor by chance, so with fewer than `ENOUGH` different times, only powers of ten up to a second count.
fn precision(records: &[Record]) -> Nanos {
    const ENOUGH: usize = 10;
    let (mut divisor, mut distinct) = (0, BTreeSet::new());
    for time in records.iter().flat_map(|it| [it.start, it.end]) {
        if distinct.len() < ENOUGH {
            distinct.insert(time);
        }
        let mut other = time.saturating_abs();
        while divisor != 0 {
            (divisor, other) = (other % divisor, divisor);
        }
        divisor = other;
    }
    if distinct.len() < ENOUGH {
        divisor = (0..=9)
            .map(|it| 10_i64.pow(it))
            .rfind(|it| divisor % it == 0)
            .unwrap_or(1);
    }
    if divisor == 1 { 0 } else { divisor }
}

/// The line number of each event, if the lines can order the events of one instant. That requires that no event has a duration, that
/// the times in a file never decrease, and that no instant is split between two files.
fn lines(history: &History) -> Option<Vec<u32>> {
    let records = &history.records;
    let mut order = Vec::from_iter(0..records.len());
    order.sort_by_key(|&index| (records[index].start, records[index].line));
    let is_ordered = order.array_windows().all(|&[one, next]| {
        if history.file(one) == history.file(next) {
            records[one].line <= records[next].line
        } else {
            records[one].start < records[next].start
        }
    });
    (is_ordered && records.iter().all(|record| record.start == record.end))
        .then(|| Vec::from_iter(records.iter().map(|record| record.line)))
}

/// Each event's rank by `seq`, from 1. Returns `None` unless every event has a `seq` and no two events have the same `seq`.
fn positions(records: &[Record]) -> Option<Vec<u32>> {
    let numbered = (0..).zip(records).map(|(id, it)| Some((it.seq()?, id)));
    let mut order: Vec<(u64, Id)> = numbered.collect::<Option<_>>()?;
    order.sort_unstable();
    if order.is_empty()
        || order
            .array_windows()
            .any(|[(one, _), (next, _)]| one == next)
    {
        return None;
    }
    let mut positions = vec![0; records.len()];
    for (position, (_, id)) in (1..).zip(order) {
        positions[id as usize] = position;
    }
    Some(positions)
}
