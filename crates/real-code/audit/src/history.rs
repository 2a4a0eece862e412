//! The history that an audit checks: all events that were read from the logs, stored compactly.
//!
//! A *hold* is a period in which a client believes that it holds a lock.
//!
//! A *profile* is a set of rules that turn the lines of a library's own log into events. In an *election*, the holder is a leader, and
//! a *candidate* is a client that waits to become the leader. A *plain* number is a time or a duration without a unit. A *zone* is a
//! time zone. The option `--map` translates the names and values of a log to Fencepost's own format.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::BuildHasher;
use std::num::{NonZeroU32, NonZeroU64};

use fencepost_document::collections::IntoTree;
use foldhash::fast::FixedState;
use indexmap::IndexSet;

use crate::date::Calendar;
use crate::error::Error;
use crate::event::{Event, Op, Outcome};
use crate::memory::Memory;
use crate::place::Place;
use crate::time::{self, MINUTE, Nanos};
use crate::unit::Unit;

/// The bytes that count against the memory limit for each event while it is checked.
const EVENT_BYTES: usize = 320;
/// The bytes that count against the memory limit for each name, in addition to its text.
const NAME_BYTES: usize = 64;

/// An interned string.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Name(NonZeroU32);

/// The index of an event.
pub(crate) type Id = u32;

/// What the other lines of a client's log show about an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Begins {
    Nothing,
    /// The event does not continue the client's previous hold.
    NewHold,
    /// The event may continue the previous hold, but the rule that matched it also fits the first line of a hold.
    PossibleHold,
    /// The event is the first logged line of a hold that began before the log.
    EarlierHold,
}

/// A client's time as a candidate before a hold.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Wait {
    /// When the client last logged an error about the lock.
    pub(crate) last_error: Option<Nanos>,
}

impl Wait {
    /// The length from which a wait counts as long. It exceeds the usual leases of elections, so a free lock would be taken sooner.
    pub(crate) const LONG: Nanos = 4 * MINUTE;
    /// A candidate that shows its role again only after this much time is taken to have been away. Time zones differ by a little more
    /// than this.
    pub(crate) const SILENCE: Nanos = 25 * MINUTE;
}

/// How far a hold may reach beyond its events.
#[derive(Clone, Debug, Default)]
pub(crate) struct Extent {
    pub(crate) from: Option<Bound>,
    pub(crate) until: Option<Bound>,
    /// When the lease of the hold expires, if the hold's first line states that with a zone.
    pub(crate) expiry: Option<Nanos>,
    /// The wait before the hold, if that wait is long.
    pub(crate) wait: Option<Wait>,
    /// Whether the hold's file next shows an acquisition, with no end or restart before it, as a merged log would.
    pub(crate) is_acquired_again: bool,
    /// Whether the client logs both the start and the end of the hold twice, as two holders with one name would.
    pub(crate) is_doubled: bool,
    /// Whether no line shows the hold at a certain time.
    pub(crate) is_only_possible: bool,
    /// Whether the hold is only possible because the log does not show the role of its process.
    pub(crate) has_unknown_role: bool,
    /// Whether `until` is a line that was written after the hold had ended.
    pub(crate) has_late_end: bool,
    /// Why `until` is only the latest time that an announced release can mean.
    pub(crate) release_lacks: Option<Lacks>,
}

/// What is missing from a line's own timestamp, so that it cannot be compared with a time in the line's message.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Lacks {
    Zone,
    Date,
}

/// The line that limits an [`Extent`].
#[derive(Clone, Debug)]
pub(crate) struct Bound {
    pub(crate) time: Nanos,
    pub(crate) place: Place,
}

/// What is assumed about plain numbers if the times look as if they counted from 1970.
#[derive(Clone, Copy, Debug)]
pub(crate) struct UnixTimes {
    /// The unit of leases, unless the user has given one.
    pub(crate) lease_unit: Unit,
    /// The unit that the times have instead if they count from the start of a machine, and nothing rules that out.
    pub(crate) uptime_unit: Option<Unit>,
}

/// An [`Event`] with interned names.
#[derive(Clone, Debug)]
pub(crate) struct Record {
    pub(crate) op: Op,
    pub(crate) result: Outcome,
    pub(crate) client: Name,
    pub(crate) host: Option<Name>,
    pub(crate) lock: Option<Name>,
    pub(crate) data: Option<Name>,
    pub(crate) version: Option<Name>,
    pub(crate) based_on: Option<Name>,
    pub(crate) owner: Option<Name>,
    pub(crate) start: Nanos,
    /// The end of the call, or its start if no end was logged.
    pub(crate) end: Nanos,
    pub(crate) begins: Begins,
    has_end: bool,
    /// The length of the lease, or zero if the event does not state it.
    ttl: Nanos,
    /// Whether the event's line is known to give the lease with a unit.
    pub(crate) has_ttl_unit: bool,
    token: u64,
    has_token: bool,
    seq: u64,
    has_seq: bool,
    pub(crate) line: u32,
    /// The index of its values in each [`LockField`] and [`SpareField`], or zero if it has none.
    pub(crate) row: u32,
}

impl Record {
    pub(crate) fn ttl(&self) -> Option<Nanos> {
        (self.ttl > 0).then_some(self.ttl)
    }

    pub(crate) fn set_ttl(&mut self, ttl: Option<Nanos>) {
        self.ttl = ttl.unwrap_or(0);
    }

    pub(crate) fn token(&self) -> Option<u64> {
        self.has_token.then_some(self.token)
    }

    pub(crate) fn seq(&self) -> Option<u64> {
        self.has_seq.then_some(self.seq)
    }
}

/// An ignored field that may name the lock.
#[derive(Clone, Debug)]
pub(crate) struct LockField {
    pub(crate) path: String,
    /// The hashes of its values, by [`Record::row`]. The values themselves could need much memory.
    pub(crate) values: Vec<Option<NonZeroU64>>,
}

impl LockField {
    pub(crate) fn hash(value: &str) -> u64 {
        foldhash::quality::FixedState::default().hash_one(value)
    }

    pub(crate) fn of(&self, record: &Record) -> Option<u64> {
        Some((*self.values.get(record.row as usize)?)?.get())
    }
}

/// The field of the format that the name of an ignored field suggests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Suggests {
    Client,
    Ttl,
    BasedOn,
}

/// An ignored field that may stand for a field of the format other than `lock`.
#[derive(Clone, Debug)]
pub(crate) struct SpareField {
    pub(crate) path: String,
    pub(crate) suggests: Suggests,
    /// The values of the field, indexed by [`Record::row`].
    pub(crate) values: Vec<Option<Name>>,
}

impl SpareField {
    pub(crate) fn of(&self, record: &Record) -> Option<Name> {
        *self.values.get(record.row as usize)?
    }
}

/// A line with a lease, a lock or a token, whose event `--map` neither translates nor skips.
#[derive(Clone, Debug)]
pub(crate) struct Unmapped {
    /// The line as a successful acquisition.
    pub(crate) record: Record,
    pub(crate) word: String,
    pub(crate) place: Place,
}

/// The events of one system, in any order.
#[derive(Clone, Debug, Default)]
pub struct History {
    pub(crate) records: Vec<Record>,
    /// In a finding, the indexes of these lines follow those of the records.
    pub(crate) unmapped: Vec<Unmapped>,
    pub(crate) lock_fields: Vec<LockField>,
    pub(crate) spare_fields: Vec<SpareField>,
    /// The number of events that have a [`Record::row`].
    rows: u32,
    /// If lines were left out that may have granted the lock or written the data, how the user can have them read.
    pub(crate) advice_on_other_lines: Option<String>,
    names: IndexSet<Box<str>, FixedState>,
    /// Each file, with the index of its first event.
    files: Vec<(usize, String)>,
    /// Clients that are known to outlive the history. Any other may have crashed after its last event.
    pub(crate) survivors: IndexSet<Name, FixedState>,
    /// The unit of plain numbers in its files.
    pub(crate) unit: Unit,
    /// Whether the user has given `unit`.
    pub(crate) has_given_unit: bool,
    pub(crate) unix_times: Option<UnixTimes>,
    /// The unit of leases, if the user has given one.
    pub(crate) ttl_unit: Option<Unit>,
    /// Whether a lease in its files is a plain number.
    pub(crate) has_plain_ttl: bool,
    /// Whether the history's times only count events.
    pub(crate) is_untimed: bool,
    /// Whether the history's times are plain numbers whose unit the user has not given.
    pub(crate) has_assumed_unit: bool,
    /// Whether a profile has read the history from logs that show only holds, and not the calls to the lock service.
    pub(crate) logs_only_holds: bool,
    /// Whether a profile has read the history from the log of the lock service.
    pub(crate) is_server_log: bool,
    /// For each client whose lines were all written by one lock server, that server.
    pub(crate) servers: BTreeMap<Name, Name>,
    /// Whether the other lines of its logs have been searched for `extents`.
    pub(crate) has_possible_extents: bool,
    /// Whether the history is of an election: each lock should always have a holder, and only the holder logs the end of a hold.
    pub(crate) is_election: bool,
    /// Whether the history's profile has a `kind`, but does not say which lines begin a hold.
    pub(crate) lacks_start_rule: bool,
    /// Whether [`Record::begins`] marks each `hold` that may start a hold. Otherwise any `hold` may.
    pub(crate) marks_starts: bool,
    pub(crate) clients_without_zone: BTreeSet<Name>,
    /// The possible extents of holds, by the index of their first event.
    pub(crate) extents: BTreeMap<usize, Extent>,
    /// The clients whose lines a profile has read. A standby may have no event.
    pub(crate) clients_of_logs: BTreeSet<Name>,
    /// The clients that stand for a further thread of another client.
    pub(crate) further_threads: BTreeSet<Name>,
    /// The clients under whose name two processes log side by side, with those processes.
    pub(crate) shared_clients: BTreeMap<Name, [Name; 2]>,
    /// The step to which its times are rounded, if the user has given it.
    pub(crate) precision: Option<Nanos>,
    /// The most by which clocks differ according to the profile. It applies if the user does not pass `--skew`.
    pub(crate) default_skew: Option<Nanos>,
    pub(crate) calendar: Option<Calendar>,
    pub(crate) memory: Memory,
    /// What was assumed, and what was left out, when it was read.
    pub(crate) assumptions: Vec<String>,
    pub(crate) warnings: Vec<String>,
}

impl History {
    /// The history of these events. Findings refer to them by index.
    ///
    /// # Errors
    /// If an event ends before it starts, or its `ttl` is not positive.
    pub fn of(events: &[Event<'_>]) -> Result<History, Error> {
        let mut history = History::default();
        for (line, event) in (1..).zip(events) {
            let pushed = history.push(event, line);
            pushed.map_err(|message| Error::at(Place { file: None, line }, message))?;
        }
        Ok(history)
    }

    /// The number of events.
    pub fn len(&self) -> usize {
        self.records.len()
    }

    /// Whether there are no events.
    pub fn is_empty(&self) -> bool {
        self.records.is_empty()
    }

    /// The unit of plain numbers in its files.
    pub fn unit(&self) -> Unit {
        self.unit
    }

    /// The unit of leases that are plain numbers.
    pub fn ttl_unit(&self) -> Unit {
        let assumed = self.unix_times.map(|times| times.lease_unit);
        self.ttl_unit.or(assumed).unwrap_or(self.unit)
    }

    /// Reads the leases that are plain numbers in another unit.
    pub(crate) fn reread_leases(&mut self, from: Unit, to: Unit) {
        if self.has_plain_ttl {
            let records = self.records_with_unmapped();
            for record in records.filter(|record| !record.has_ttl_unit) {
                record.set_ttl(record.ttl().map(|ttl| from.reread_lease(ttl, to)));
            }
        }
    }

    pub(crate) fn records_with_unmapped(&mut self) -> impl Iterator<Item = &mut Record> {
        let unmapped = self.unmapped.iter_mut().map(|line| &mut line.record);
        self.records.iter_mut().chain(unmapped)
    }

    /// The event or the unmapped line with this index.
    pub(crate) fn record(&self, index: usize) -> &Record {
        let unmapped = || &self.unmapped[index - self.len()].record;
        self.records.get(index).unwrap_or_else(unmapped)
    }

    /// The earliest time. A history that only gives the order of its events has none.
    pub fn start(&self) -> Option<Nanos> {
        let earliest = self.records.iter().map(|it| it.start).min();
        earliest.filter(|_| !self.is_untimed)
    }

    /// A time as a date and a time of day, if a profile has read the history.
    pub fn calendar_time(&self, time: Nanos) -> Option<String> {
        self.calendar.map(|it| it.show(time))
    }

    /// The event with this index.
    pub fn event(&self, index: usize) -> Event<'_> {
        let record = self.record(index);
        let text = |name: Option<Name>| name.map(|it| Cow::Borrowed(self.text(it)));
        Event {
            op: record.op,
            result: record.result,
            client: self.text(record.client).into(),
            host: text(record.host),
            lock: text(record.lock),
            data: text(record.data),
            start: record.start,
            end: record.has_end.then_some(record.end),
            ttl: record.ttl(),
            token: record.token(),
            version: text(record.version),
            based_on: text(record.based_on),
            owner: text(record.owner),
            seq: record.seq(),
        }
    }

    /// Where the event with this index was read.
    pub fn place(&self, index: usize) -> Place {
        if let Some(line) = index.checked_sub(self.len()) {
            return self.unmapped[line].place.clone();
        }
        Place {
            file: self.file(index).map(str::to_owned),
            line: self.records[index].line,
        }
    }

    /// The file that has the event with this index.
    pub(crate) fn file(&self, index: usize) -> Option<&str> {
        let files = &self.files[..self.files.partition_point(|it| it.0 <= index)];
        files.last().map(|(_, name)| name.as_str())
    }

    /// The [`Record::row`] of the last event, which gets a row if it has none.
    pub(crate) fn row_of_last(&mut self) -> usize {
        let last = self.len() - 1;
        let row = &mut self.records[last].row;
        if *row == 0 {
            self.rows = self.rows.saturating_add(1);
            *row = self.rows;
        }
        *row as usize
    }

    /// The events that follow are from this file.
    pub(crate) fn begin_file(&mut self, name: &str) {
        self.files.push((self.records.len(), name.to_owned()));
    }

    pub(crate) fn push(&mut self, event: &Event<'_>, line: u32) -> Result<(), String> {
        let end = event.end.unwrap_or(event.start);
        if end < event.start {
            return Err(format!(
                "`end` is {} before `start`; take both times from a clock that does not go \
                 backwards",
                time::show(event.start.saturating_sub(end))
            ));
        }
        if event.ttl.is_some_and(|it| it <= 0) {
            let advice = "write \"forever\" for a lock that never expires, or leave it out";
            return Err(format!("`ttl` must be positive; {advice}"));
        }
        if Id::try_from(self.records.len() + 1).is_err() {
            return Err("there are too many events; audit each lock separately".to_owned());
        }
        self.memory.charge(EVENT_BYTES)?;
        let client = self.intern(&event.client)?;
        let mut name =
            |text: &Option<Cow<'_, str>>| text.as_ref().map(|it| self.intern(it)).transpose();
        let record = Record {
            op: event.op,
            result: match event.end {
                _ if !event.op.is_call() => Outcome::Ok,
                None => Outcome::Unknown,
                Some(_) => event.result,
            },
            client,
            host: name(&event.host)?,
            lock: name(&event.lock)?,
            data: name(&event.data)?,
            version: name(&event.version)?,
            based_on: name(&event.based_on)?,
            owner: name(&event.owner)?,
            start: event.start,
            end,
            begins: Begins::Nothing,
            has_end: event.end.is_some(),
            ttl: event.ttl.unwrap_or(0),
            has_ttl_unit: false,
            token: event.token.unwrap_or(0),
            has_token: event.token.is_some(),
            seq: event.seq.unwrap_or(0),
            has_seq: event.seq.is_some(),
            line,
            row: 0,
        };
        self.records.push(record);
        Ok(())
    }

    /// Adds an event for a line that has been read earlier, and returns its index.
    pub(crate) fn push_copy(&mut self, original: &Place, copy: Record) -> usize {
        self.begin_file(original.file.as_deref().unwrap_or_default());
        self.records.push(copy);
        self.len() - 1
    }

    /// Adds a `hold` for a line that is not an event itself, and returns its index. The `hold` gets the host of the history's first
    /// event.
    pub(crate) fn push_hold(
        &mut self,
        client: Name,
        lock: Option<Name>,
        time: Nanos,
        file: &str,
        line: u32,
    ) -> usize {
        self.begin_file(file);
        self.records.push(Record {
            op: Op::Hold,
            result: Outcome::Ok,
            client,
            host: self.records.first().and_then(|first| first.host),
            lock,
            data: None,
            version: None,
            based_on: None,
            owner: None,
            start: time,
            end: time,
            begins: Begins::Nothing,
            has_end: true,
            ttl: 0,
            has_ttl_unit: false,
            token: 0,
            has_token: false,
            seq: 0,
            has_seq: false,
            line,
            row: 0,
        });
        self.len() - 1
    }

    /// The lock, if exactly one is named. All events then belong to it.
    pub(crate) fn only_lock(&self) -> Option<Name> {
        let mut locks = self.records.iter().filter_map(|record| record.lock);
        let first = locks.next()?;
        locks.all(|lock| lock == first).then_some(first)
    }

    pub(crate) fn assume(&mut self, assumption: &str) {
        if !self.assumptions.iter().any(|it| it == assumption) {
            self.assumptions.push(assumption.to_owned());
        }
    }

    /// Warns of the events with these indexes, if there are any.
    pub(crate) fn warn(&mut self, what: &str, indexes: &[usize], advice: &str) {
        if let Some(&first) = indexes.iter().min() {
            let (count, place) = (indexes.len(), self.place(first));
            self.warnings
                .push(format!("{what}: {count}, first at {place}. {advice}"));
        }
    }

    /// Removes the events with these indexes.
    pub(crate) fn remove(&mut self, mut indexes: Vec<usize>) {
        indexes.sort_unstable();
        let moved = |index: usize| index - indexes.partition_point(|it| *it < index);
        for (first, _) in &mut self.files {
            *first = moved(*first);
        }
        let extents = std::mem::take(&mut self.extents).into_iter();
        self.extents = extents.map(|(first, it)| (moved(first), it)).into_map();
        let (mut removed, mut all) = (indexes.into_iter().peekable(), 0..);
        self.records
            .retain(|_| all.next().and_then(|it| removed.next_if_eq(&it)).is_none());
    }

    /// Interns text from a file, within the limits.
    pub(crate) fn intern(&mut self, text: &str) -> Result<Name, String> {
        let count = self.names.len();
        if i32::try_from(count).is_err() {
            return Err("there are too many names; audit each lock separately".to_owned());
        }
        let name = self.name(text);
        if self.names.len() > count {
            self.memory.charge(text.len() + NAME_BYTES)?;
        }
        Ok(name)
    }

    pub(crate) fn name(&mut self, text: &str) -> Name {
        let known = self.names.get_index_of(text);
        let index = known.unwrap_or_else(|| self.names.insert_full(text.into()).0);
        let number = u32::try_from(index + 1).ok().and_then(NonZeroU32::new);
        Name(number.expect("`intern` leaves half of the numbers free"))
    }

    pub(crate) fn text(&self, name: Name) -> &str {
        &self.names[name.0.get() as usize - 1]
    }
}
