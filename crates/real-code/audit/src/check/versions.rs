//! Works out which writes of a recorded history were accepted, and checks `lost-update`.
//!
//! A write can name the `version` that it creates, and its *basis*, the version that it was computed from (the field `based-on`). An
//! update is lost if two accepted writes have the same basis. A write with an unknown outcome, for example after a timeout, counts as
//! accepted if another event has *seen* its version, by reading it or by being based on it.

use std::collections::HashMap;

use foldhash::fast::FixedState;

use super::clocks::{Point, Timeline};
use super::collector::{Collector, Evidence};
use super::cursor::Cursor;
use crate::event::{Op, Outcome};
use crate::history::{Id, Name, Record};
use crate::property::Property;
use crate::report::Verdict;

/// A write that was not refused.
#[derive(Clone, Copy)]
pub(super) struct Write {
    pub(super) event: Id,
    pub(super) is_accepted: bool,
    /// The latest point at which the write can have taken effect.
    pub(super) latest: Point,
    /// The event that shows that a write with an unknown outcome was accepted.
    pub(super) seen_by: Option<Id>,
}

/// A version of some data. In a sorted list, the versions of one name are adjacent.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Version {
    name: Name,
    data: Option<Name>,
}

pub(super) struct Versions<'a> {
    timeline: &'a Timeline<'a>,
    /// The writes that were not refused, sorted by the version that they write.
    writers: Vec<(Version, Id)>,
    /// Speeds up consecutive searches in `writers`.
    cursor: Cursor,
    /// For the version of each write with an unknown outcome, the first event that has seen it.
    seen: HashMap<Version, Option<Id>, FixedState>,
}

impl<'a> Versions<'a> {
    pub(super) fn of(timeline: &'a Timeline<'a>) -> Versions<'a> {
        let records = || (0..).zip(&timeline.history.records);
        let (mut writers, mut seen) = (Vec::new(), HashMap::default());
        for (id, record) in records().filter(|it| may_write(it.1)) {
            let written = version(timeline, record, record.version);
            writers.extend(written.map(|it| (it, id)));
            if record.result == Outcome::Unknown {
                seen.extend(written.map(|it| (it, None::<Id>)));
            }
        }
        writers.sort();
        for (id, record) in records() {
            let name = match (record.op, record.result) {
                (Op::Read, Outcome::Ok) => record.version,
                (Op::Write, Outcome::Ok) => record.based_on,
                _ => None,
            };
            if let Some(first) = version(timeline, record, name).and_then(|it| seen.get_mut(&it))
                && first.is_none_or(|it| timeline.end(id) < timeline.end(it))
            {
                *first = Some(id);
            }
        }
        Versions {
            timeline,
            writers,
            cursor: Cursor::default(),
            seen,
        }
    }

    fn writers(&self, version: Version) -> &[(Version, Id)] {
        let start = self
            .cursor
            .partition_point(&self.writers, |it| it.0 < version);
        let from = &self.writers[start..];
        &from[..Cursor::default().partition_point(from, |it| it.0 == version)]
    }

    /// The event as a write. Returns `None` if the event is not a write or was rejected.
    pub(super) fn write(&self, event: Id) -> Option<Write> {
        let timeline = self.timeline;
        let record = Some(timeline.record(event)).filter(|it| may_write(it))?;
        let seen_by = version(timeline, record, record.version)
            .filter(|it| record.result == Outcome::Unknown && self.writers(*it).len() == 1)
            .and_then(|it| *self.seen.get(&it)?);
        let latest = match seen_by {
            Some(read) => (timeline.end(read).plus(timeline.skew_between(event, read)))
                .max(timeline.start(event)),
            None if record.result == Outcome::Ok => timeline.end(event),
            None => Point::MAX,
        };
        Some(Write {
            event,
            is_accepted: record.result == Outcome::Ok || seen_by.is_some(),
            latest,
            seen_by,
        })
    }

    /// The longest chain of accepted writes in which each write is based on the previous write. Returns indices into `writes`, from
    /// the last write of the chain to the first.
    pub(super) fn longest_chain(&self, writes: &[Write]) -> Vec<usize> {
        let timeline = self.timeline;
        let accepted = writes.iter().enumerate().filter(|it| it.1.is_accepted);
        // Pairs of an accepted write's event and its index in `writes`, sorted by event.
        let mut indices: Vec<_> = accepted.map(|(index, it)| (it.event, index)).collect();
        indices.sort_unstable();
        let cursor = Cursor::default();
        // The index of the write that created a write's basis, if exactly one write did.
        let basis = |write: &Write| {
            let record = timeline.record(write.event);
            let &[(_, writer)] = self.writers(version(timeline, record, record.based_on)?) else {
                return None;
            };
            let found = cursor.partition_point(&indices, |it| it.0 < writer);
            let &(_, index) = indices.get(found).filter(|it| it.0 == writer)?;
            // A later write can only have repeated the name of the version.
            let latest = write
                .latest
                .plus(timeline.skew_between(writer, write.event));
            (timeline.start(writer) <= latest).then_some(index)
        };
        // Pairs of the index of a write's basis and the index of the write, sorted by basis.
        let mut links: Vec<_> = indices
            .iter()
            .map(|it| (basis(&writes[it.1]), it.1))
            .collect();
        links.sort();
        let cursor = Cursor::default();
        let based_on = |basis: Option<usize>| {
            let from = &links[cursor.partition_point(&links, |it| it.0 < basis)..];
            from.iter()
                .take_while(move |it| it.0 == basis)
                .map(|it| it.1)
        };
        // The search is breadth-first, so the last write that it reaches ends the longest chain. Each entry of `reached` has the index
        // of a write, and the position of its basis in `reached`.
        let mut reached: Vec<_> = based_on(None).map(|it| (it, None)).collect();
        let mut position = 0;
        while let Some(&(index, _)) = reached.get(position) {
            reached.extend(based_on(Some(index)).map(|it| (it, Some(position))));
            position += 1;
        }
        let chain = std::iter::successors(reached.last(), |it| reached.get(it.1?));
        chain.map(|it| it.0).collect()
    }

    /// Finds writes that were computed from the same version.
    pub(super) fn lost_updates(&self, found: &mut Collector<'_>) {
        let timeline = self.timeline;
        let mut by_basis: Vec<(Version, Id)> = (0..)
            .zip(&timeline.history.records)
            .filter(|it| may_write(it.1))
            .filter_map(|(id, it)| Some((version(timeline, it, it.based_on)?, id)))
            .collect();
        if !by_basis.is_empty() {
            found.ask(Property::LostUpdate);
        }
        by_basis.sort();
        let groups = by_basis.chunk_by(|a, b| a.0 == b.0);
        for group in groups.filter(|it| it.len() > 1) {
            let mut writes: Vec<Write> = group.iter().filter_map(|it| self.write(it.1)).collect();
            // Accepted writes come first, and every other write is compared with the first write.
            writes.sort_by_key(|it| {
                let seq = timeline.record(it.event).seq();
                (!it.is_accepted, seq, timeline.start(it.event))
            });
            for second in &writes[1..] {
                self.compare(group[0].0, &writes[0], second, found);
            }
        }
        for group in by_basis.chunk_by(|(one, _), (other, _)| one.name == other.name) {
            self.compare_unnamed(group, found);
        }
    }

    /// Finds a write without the field `data` that may be to the same data as another write in `group`. The bases of all writes in the
    /// group have the same name.
    ///
    /// Different data can use the same name for its initial version, and can number its versions in the same way. The writes are
    /// therefore only reported if the basis was written exactly once, and if they create different versions.
    fn compare_unnamed(&self, group: &[(Version, Id)], found: &mut Collector<'_>) -> Option<()> {
        let timeline = self.timeline;
        let (basis, first, own) = group.iter().find_map(|&(basis, event)| {
            let unnamed = Some(timeline.record(event)).filter(|record| record.data.is_none())?;
            Some((basis, event, unnamed.version?))
        })?;
        let &(_, second) = group.iter().find(|(other, event)| {
            let written = timeline.record(*event).version;
            *other != basis && written.is_some_and(|name| name != own)
        })?;
        let before = (self.writers).partition_point(|(written, _)| written.name < basis.name);
        let writers = self.writers[before..].iter();
        let writers = writers.take_while(|(written, _)| written.name == basis.name);
        let evidence = || {
            let [one, other] = [first, second].map(|event| timeline.client(event));
            let version = timeline.history.text(basis.name);
            Evidence {
                message: format!(
                    "{one}'s and {other}'s writes are both based on version `{version}`, but \
                     they may be to different data. Add a `data` field to each write, to say \
                     what it changes"
                ),
                events: vec![first],
                skew: None,
            }
        };
        (writers.count() == 1)
            .then(|| found.add(Property::LostUpdate, Verdict::Possible, second, evidence))
    }

    /// What the verdicts assume if writes under several locks have no `data`.
    pub(super) fn assumption(&self) -> Option<String> {
        let records = self.timeline.history.records.iter();
        let unnamed = records.filter(|record| may_write(record) && record.data.is_none());
        let mut locks = unnamed.map(|record| self.timeline.lock_name(record));
        let first = locks.next()?;
        (locks.any(|lock| lock != first)).then(|| "each lock guards its own data".to_owned())
    }

    /// Reports two writes with the same basis as a certain or possible lost update, unless they are the same write.
    fn compare(&self, basis: Version, first: &Write, second: &Write, found: &mut Collector<'_>) {
        let timeline = self.timeline;
        let [a, b] = [first, second].map(|it| timeline.record(it.event));
        let is_copy = (a.start, a.end, a.seq()) == (b.start, b.end, b.seq());
        if (a.client, a.version) == (b.client, b.version) && (a.version.is_some() || is_copy) {
            // One write, sent or logged twice.
            return;
        }
        // If the version was written again in between, the second write may be based on that.
        let is_rewritten = match self.writers(basis) {
            [] => false,
            [(_, only)] => {
                let skew = timeline.skew_between(*only, first.event);
                first.latest.plus(skew) < timeline.start(*only)
            }
            [(_, one), .., (_, other)] => {
                let [one, other] = [one, other].map(|it| timeline.record(*it));
                (one.client, one.based_on) != (other.client, other.based_on)
            }
        };
        let (verdict, doubt) = match (second.is_accepted, is_rewritten) {
            _ if timeline.history.text(basis.name).is_empty() => (
                Verdict::Possible,
                ", if an empty or null `based-on` is the initial version. Give the initial \
                 version a name, and leave the field out of a write that does not depend on a \
                 read. If the log does not use the field, pass `--map based-on=-`",
            ),
            (true, false) => (Verdict::Violated, ""),
            (true, true) => (Verdict::Possible, ", but that version is not unique"),
            (false, _) => (
                Verdict::Possible,
                ", but it is not known whether both writes \
                 succeeded",
            ),
        };
        found.add(Property::LostUpdate, verdict, second.event, || {
            let [a, b] = [first, second].map(|it| timeline.client(it.event));
            let version = timeline.history.text(basis.name);
            let version = if version.is_empty() {
                "one version".to_owned()
            } else {
                format!("version `{version}`")
            };
            let events = [Some(first.event), first.seen_by, second.seen_by];
            Evidence {
                message: format!("{a}'s and {b}'s writes are both based on {version}{doubt}"),
                events: events.into_iter().flatten().collect(),
                skew: None,
            }
        });
    }
}

fn may_write(record: &Record) -> bool {
    record.op == Op::Write && record.result != Outcome::Refused
}

/// The version with this name of the event's data. Data without a name is identified by the event's lock.
fn version(timeline: &Timeline<'_>, record: &Record, name: Option<Name>) -> Option<Version> {
    Some(Version {
        name: name?,
        data: record.data.or(timeline.lock_name(record)),
    })
}
