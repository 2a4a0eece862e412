//! Adds the lines that a profile matches to a history. What depends on other lines is filled in at the end.

use std::borrow::Cow;
use std::collections::BTreeMap;

use super::stamp::{Stamp, Stamps};
use super::{Line, Match, Meaning, Profile, calendar, holders};
use crate::date::Zone;
use crate::event::{Event, Op, Outcome};
use crate::history::{History, Name};
use crate::read::BadLine;
use crate::read::dialect::Dialect;
use crate::read::entries::Scalar;
use crate::read::fields::Fields;
use crate::read::names::{CLIENT, END, NAMES, OP, RESULT, START, TTL};
use crate::time::Nanos;

/// What is known about a line beside its record.
#[derive(Debug)]
pub(super) struct Mark {
    pub(super) record: usize,
    pub(super) log: usize,
    pub(super) meaning: Meaning,
    pub(super) has_client: bool,
    /// Its start, unless that is a plain number.
    pub(super) stamp: Option<Stamp>,
}

/// The lines of one process in one file.
#[derive(Debug, Default)]
pub(super) struct Log {
    pub(super) file: String,
    /// The collector's name for the process.
    pub(super) source: Option<Name>,
    /// The zone that follows from the collector's times, and the latest of those.
    pub(super) zone: Option<Zone>,
    pub(super) last_collected: Option<Nanos>,
}

/// The state of the file that is being read.
#[derive(Debug, Default)]
struct File {
    logs: BTreeMap<Option<Name>, usize>,
    marks: usize,
    /// The number of lines that have matched, and the first.
    matched: Option<(usize, u32)>,
    /// It waits for the end of the file, which may turn out to need no profile.
    error: Option<BadLine>,
}

#[derive(Debug, Default)]
pub(in crate::read) struct Import {
    pub(in crate::read) profile: Option<Profile>,
    marks: Vec<Mark>,
    logs: Vec<Log>,
    file: File,
    stamps: Stamps,
}

impl Import {
    /// Whether a line of the current file has matched.
    pub(in crate::read) fn has_lines(&self) -> bool {
        self.file.matched.is_some()
    }

    /// Returns whether the line matches. The first that does selects the profile.
    pub(in crate::read) fn add(
        &mut self,
        line: &Line<'_>,
        number: u32,
        history: &mut History,
        dialect: &Dialect,
    ) -> bool {
        if self.profile.is_none() {
            self.profile = dialect
                .profile
                .as_ref()
                .or_else(|| Profile::recognise(line))
                .cloned();
        }
        let Some(profile) = self.profile.clone() else {
            return false;
        };
        let Some(found) = profile.find(line) else {
            return false;
        };
        self.file.matched.get_or_insert((0, number)).0 += 1;
        if self.file.error.is_none() {
            self.file.error = self
                .push(&profile, &found, number, history, dialect)
                .err()
                .map(|it| (number, it));
        }
        true
    }

    fn push<'a>(
        &mut self,
        profile: &'a Profile,
        found: &Match<'a>,
        line: u32,
        history: &mut History,
        dialect: &Dialect,
    ) -> Result<(), String> {
        if let Some(error) = &found.rule.error {
            return Err(error.clone());
        }
        let source = found
            .line
            .source(found.prefix)
            .map(|it| history.intern(&it))
            .transpose()?;
        let log = *self.file.logs.entry(source).or_insert(self.logs.len());
        if log == self.logs.len() {
            history.memory.charge(8 * size_of::<Log>())?;
            self.logs.push(Log {
                source,
                ..Log::default()
            });
        }
        let (mut fields, meaning) = (fields(profile, found, dialect)?, found.rule.meaning);
        let has_client = fields.values[CLIENT].is_present();
        let op = match meaning {
            Meaning::Skip if !has_client => return Ok(()),
            Meaning::Event(op) => op,
            _ => Op::Hold,
        };
        if profile.0.is_server && !has_client && !matches!(op, Op::Release | Op::Renew) {
            return Err(
                "the line names no `client`; in a server's log, only a renewal or a release can leave it out"
                    .to_owned(),
            );
        }
        let [start, end] =
            [START, END].map(|it| std::mem::replace(&mut fields.values[it], Scalar::Integer(0)));
        let (start, stamp) = match start.is_present() {
            true => self.given_time(&start.text(), history)?,
            false => self.line_time(found, log).map(|it| (it.local, Some(it)))?,
        };
        let end = if end.is_present() {
            self.given_time(&end.text(), history)?.0
        } else {
            start
        };
        for (field, default) in [(OP, op.name()), (RESULT, Outcome::Ok.name()), (CLIENT, "")] {
            fields.fill(field, || Some(default.into()));
        }
        history.has_plain_ttl |= fields.is_plain_number(TTL);
        let event = Event {
            start,
            end: Some(end),
            ..fields.event(history.unit, dialect)?
        };
        history.push(&event, line)?;
        self.marks.push(Mark {
            record: history.len() - 1,
            log,
            meaning,
            has_client,
            stamp,
        });
        self.file.marks += 1;
        Ok(())
    }

    fn given_time(
        &mut self,
        text: &str,
        history: &History,
    ) -> Result<(Nanos, Option<Stamp>), String> {
        let mut stamps = Vec::new();
        self.stamps.find(text, &mut stamps);
        match stamps.pop() {
            Some(stamp) => stamp.map(|it| (it.local, Some(it))).map_err(unknown_time),
            None => history
                .unit
                .time(text, None)
                .map(|it| (it, None))
                .map_err(|_| unknown_time(text.to_owned())),
        }
    }

    /// The timestamp that is closest to the message. A collector's is later, but can tell its zone and year.
    fn line_time(&mut self, found: &Match<'_>, log: usize) -> Result<Stamp, String> {
        let mut stamps = Vec::new();
        for text in [Cow::Borrowed(found.prefix)]
            .into_iter()
            .chain(found.line.times())
        {
            self.stamps.find(&text, &mut stamps);
        }
        let mut valid = stamps.iter().flatten();
        let Some(&own) = valid.next() else {
            let none = "the line has no time before its message; export the log with timestamps, or name their field with `--map start=NAME`";
            return Err(stamps
                .into_iter()
                .find_map(Result::err)
                .map_or(none.to_owned(), unknown_time));
        };
        let log = &mut self.logs[log];
        if let Some(collected) = valid.find_map(|it| it.absolute()) {
            log.zone = log.zone.or_else(|| own.zone_by(collected));
            log.last_collected = log.last_collected.max(Some(collected));
        }
        Ok(own)
    }

    /// Takes back the lines of the current file. Returns their number and the first.
    pub(in crate::read) fn discard_file(&mut self, history: &mut History) -> Option<(usize, u32)> {
        let file = std::mem::take(&mut self.file);
        history.records.truncate(history.len() - file.marks);
        self.marks.truncate(self.marks.len() - file.marks);
        self.logs.truncate(self.logs.len() - file.logs.len());
        self.profile.take_if(|_| self.logs.is_empty());
        file.matched
    }

    pub(in crate::read) fn end_file(
        &mut self,
        name: &str,
        history: &mut History,
    ) -> Result<(), BadLine> {
        let file = std::mem::take(&mut self.file);
        for log in file.logs.into_values() {
            name.clone_into(&mut self.logs[log].file);
        }
        let (first_mark, first_record) =
            (self.marks.len() - file.marks, history.len() - file.marks);
        let marks = &mut self.marks[first_mark..];
        if calendar::is_newest_first(marks) {
            history.records[first_record..].reverse();
            marks.reverse();
            marks
                .iter_mut()
                .zip(first_record..)
                .for_each(|(mark, record)| mark.record = record);
        }
        let is_server = self.profile.as_ref().is_some_and(|it| it.0.is_server);
        let message =
            "the line names no client, and its log has several; give a file for each process";
        let ambiguous = holders::ambiguous_line(history, marks)
            .filter(|_| !is_server)
            .map(|it| (history.place(it.record).line, message.to_owned()));
        file.error.or(ambiguous).map_or(Ok(()), Err)
    }

    pub(in crate::read) fn finish(mut self, history: &mut History, dialect: &Dialect) {
        let Some(Profile(profile)) = self.profile else {
            return;
        };
        history
            .assumptions
            .push(format!("the logs follow the profile `{}`", profile.name));
        history.assumptions.extend(profile.assumes.clone());
        history.default_skew = profile.skew;
        calendar::complete(history, &self.marks, &self.logs, dialect.zone);
        if !profile.is_server {
            holders::name(history, &self.marks, &self.logs);
        }
        self.marks
            .sort_by_key(|it| history.records[it.record].start);
        let has_holds = profile
            .rules
            .iter()
            .any(|it| matches!(it.meaning, Meaning::NewHold | Meaning::Event(Op::Hold)));
        if profile.is_server {
            holders::follow_grants(history, &mut self.marks);
        } else if has_holds {
            holders::follow_holds(history, &mut self.marks);
        }
        let others = self
            .marks
            .iter()
            .filter(|it| !matches!(it.meaning, Meaning::Event(_)));
        history.remove(others.map(|it| it.record).collect());
    }
}

/// `--map` overrides the rule, and the rule overrides the rest of the profile.
fn fields<'a>(
    profile: &'a Profile,
    found: &Match<'a>,
    dialect: &Dialect,
) -> Result<Fields<'a>, String> {
    let mut fields = Fields::default();
    for (field, name) in dialect.renamed().filter(|it| it.0 != OP) {
        fields.fill(field, || found.value(name).filter(|it| !it.is_empty()));
        if matches!(field, CLIENT | START)
            && !fields.values[field].is_present()
            && found.rule.meaning != Meaning::Skip
        {
            return Err(format!(
                "the line lacks the field of `--map {}={name}`",
                NAMES[field]
            ));
        }
    }
    for (field, template) in found
        .rule
        .templates
        .iter()
        .chain(&profile.0.common.templates)
    {
        fields.fill(*field, || found.fill(template));
    }
    Ok(fields)
}

fn unknown_time(text: String) -> String {
    format!(
        "the time `{text:.60}` is ambiguous or not valid; log times such as `2026-03-04 10:00:00.250`"
    )
}
