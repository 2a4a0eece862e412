//! Adds the lines that a profile matches to a history. A *profile* is a set of rules that turn a library's own log into events.
//!
//! Values that depend on other lines are filled in at the end.
//!
//! A *log* is the lines of one process in one file, and a *mark* is a line that a rule has matched. A profile with a `kind` describes
//! elections or tasks. For such a profile, the times of the unmatched lines are kept too, because they show that a process was
//! running. A *collector*, such as a container runtime, can wrap a line and add its own timestamp. A *header* is the start of a line,
//! with its time and its process. The *dialect* is what the user has said about the files, such as `--map`.

use std::collections::BTreeMap;

use super::headers::{Header, Headers};
use super::log::{Log, Mark, StoredTtl};
use super::shown::{Activity, Shows, Stamps};
use super::source::{Source, header_pid};
use super::times::{LineTimes, Message, clear_part};
use super::unread::Doubt;
use super::{
    EXPIRY, Kind, Line, Match, Meaning, Profile, activity, builtin, calendar, earlier, grants,
    holds, milliseconds, mixed_zones, processes, run_on, times,
};
use crate::error::Error;
use crate::event::{Event, Op, Outcome};
use crate::history::{History, Name};
use crate::read::BadLine;
use crate::read::dialect::Dialect;
use crate::read::entries::Scalar;
use crate::read::fields::Fields;
use crate::read::joined::RUNS_ON;
use crate::read::names::{CLIENT, END, NAMES, OP, RESULT, START, TTL};
use crate::read::unclear_zones::{FileZones, Zones};
use crate::stamp::{NOT_VALID, Reading, Refusal, Stamp};
use crate::time::{Nanos, is_plain_number};
use crate::unix_times::UPTIMES;
use crate::zone::Zone;

/// The state of the file that is being read.
#[derive(Debug, Default)]
struct File {
    /// For each process that writes to this file, the index of its log in `Import::logs`.
    logs: BTreeMap<Option<Source<Name>>, usize>,
    /// The number of marks from this file.
    marks: usize,
    /// The number of lines that have matched, and the line number of the first match.
    matched: Option<(usize, u32)>,
    /// An error that is held back until the end of the file, because the file may turn out to need no profile.
    error: Option<BadLine>,
    zones: FileZones,
    /// The most words before the first time of an event.
    prefix_words: usize,
    /// The log of the last line with a time, unless a line without a time has followed.
    last_log: Option<usize>,
    headers: Headers,
}

#[derive(Debug, Default)]
pub(in crate::read) struct Import {
    pub(in crate::read) profile: Option<Profile>,
    pub(in crate::read) zones: Zones,
    /// Whether a line that a rule fits has the value that `--map` names for each field.
    pub(in crate::read) mapped_fields: [bool; NAMES.len()],
    marks: Vec<Mark>,
    logs: Vec<Log>,
    file: File,
}

impl Import {
    /// Whether a line of the current file has matched.
    pub(in crate::read) fn has_lines(&self) -> bool {
        self.file.matched.is_some()
    }

    /// What the current file shows about its time zones. Lines that do not need a profile are recorded here too.
    pub(in crate::read) fn file_zones(&mut self) -> &mut FileZones {
        &mut self.file.zones
    }

    /// Whether a line of any file has matched.
    pub(in crate::read) fn has_matches(&self) -> bool {
        self.logs.iter().any(|it| it.has_matches)
    }

    /// Adds a line, and returns whether a rule matches it. Unless the user has given a profile, the first matching line selects a
    /// built-in profile.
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
        let profile = self.profile.clone();
        let found = profile.as_ref().and_then(|it| Some((it, it.find(line)?)));
        if found.is_some() {
            self.file.matched.get_or_insert((0, number)).0 += 1;
        }
        if self.file.error.is_none() {
            let pushed = match &found {
                Some((profile, found)) => self.push(profile, found, number, history, dialect),
                None => self.push_other(line, number, false, history, dialect),
            };
            self.file.error = pushed.err().map(|it| (number, it));
        }
        found.is_some()
    }

    /// The fast path for the most common lines. Adds a line if it has a known header and shows nothing else, and returns whether it
    /// did.
    pub(in crate::read) fn add_familiar(
        &mut self,
        text: &str,
        number: u32,
        history: &mut History,
        dialect: &Dialect,
    ) -> Result<bool, String> {
        let header = self.file.headers.get(text);
        let Some(Header { time, log, pid }) = header.filter(|_| self.is_plain(text, dialect))
        else {
            return Ok(false);
        };
        self.file.last_log = Some(log);
        let lines = &mut self.logs[log].other_lines;
        lines.add(Activity {
            time: Stamps {
                first: time,
                inner: None,
            },
            pid,
            line: number,
            shows: lines.silence_before(time, text),
            is_skipped: false,
        });
        history.memory.charge(lines.growth()).map(|()| true)
    }

    /// Whether a line can show no more than its header does: no pattern of the profile or of `--restart` matches it, and `--map`
    /// renames no field.
    fn is_plain(&self, text: &str, dialect: &Dialect) -> bool {
        dialect.renamed().next().is_none()
            && self
                .profile
                .as_ref()
                .is_some_and(|profile| profile.0.is_plain(text))
            && !dialect
                .restarts
                .iter()
                .any(|restart| restart.0.is_match(text))
    }

    /// The index of a line's log, and its process id. `prefix` is the text before the message.
    fn origin<'a>(
        &mut self,
        line: &Line<'a>,
        prefix: &'a str,
        history: &mut History,
        dialect: &Dialect,
    ) -> Result<(usize, Option<u32>), String> {
        // Without a `kind`, one program of a host may log the start of a hold, and another its end.
        let has_kind = self.profile.as_ref().is_none_or(|it| it.0.kind.is_some());
        let mapped = dialect
            .renamed()
            .find(|(field, _)| has_kind && *field == CLIENT)
            .and_then(|(_, name)| line.field(name));
        let mapped = mapped.map(|name| Source {
            name,
            ..Source::default()
        });
        let source = match mapped.or_else(|| line.source(prefix)) {
            Some(Source { name, unit, pid }) => Some(Source {
                name: history.intern(&name)?,
                unit: unit
                    .filter(|_| has_kind)
                    .map(|it| history.intern(&it))
                    .transpose()?,
                pid: pid.filter(|_| has_kind),
            }),
            None => None,
        };
        let log = *self.file.logs.entry(source).or_insert(self.logs.len());
        if log == self.logs.len() {
            self.logs.push(Log {
                source,
                ..Log::default()
            });
            history.memory.charge(8 * size_of::<Log>())?;
        }
        self.file.last_log = Some(log);
        let pid = source
            .and_then(|it| it.pid)
            .or_else(|| line.messages().find_map(header_pid));
        Ok((log, pid))
    }

    /// Keeps the time of a line that is not an event, unless the profile is known to have no `kind`. `has_rule` says whether a `skip`
    /// rule has matched the line.
    fn push_other(
        &mut self,
        line: &Line<'_>,
        number: u32,
        has_rule: bool,
        history: &mut History,
        dialect: &Dialect,
    ) -> Result<(), String> {
        if self.profile.as_ref().is_some_and(|it| it.0.kind.is_none()) {
            return Ok(());
        }
        let mapped = dialect
            .renamed()
            .filter(|(field, _)| *field == START)
            .filter_map(|(_, name)| line.field(name));
        let mapped = mapped.filter_map(|text| times::of_field(&text, dialect.zone));
        let message = Message::Unknown {
            prefix_words: self.file.prefix_words,
        };
        let times = LineTimes::of(line, message, dialect.zone);
        let mut readings = mapped.chain(times.leading().cloned());
        let Some(first) =
            readings.find_map(|time| self.file.zones.of_other_line(time, number).ok())
        else {
            return self.push_untimed(line, number, history);
        };
        let time = Stamps {
            first,
            inner: readings.find_map(|time| clear_part(&time)),
        };
        let (log, pid) = self.origin(line, line.text, history, dialect)?;
        let shows = if dialect.restarts.iter().any(|it| it.fits(line)) {
            Shows::StatedRestart
        } else if let Some(sign) = self.sign(line) {
            sign
        } else if has_rule {
            Shows::Skipped
        } else {
            let message = line.messages().next().unwrap_or_default();
            self.logs[log].other_lines.silence_before(first, message)
        };
        if time.inner.is_none()
            && line.wrapped_message().is_none()
            && self.is_plain(line.text, dialect)
        {
            self.file.headers.insert(
                line.text,
                Header {
                    time: first,
                    log,
                    pid,
                },
            );
        }
        let lines = &mut self.logs[log].other_lines;
        lines.add(Activity {
            time,
            pid,
            line: number,
            shows,
            is_skipped: has_rule,
        });
        history.memory.charge(lines.growth())
    }

    /// Notes a line without a time. The line belongs to the process that its prefix names, or else continues the line before it.
    fn push_untimed(
        &mut self,
        line: &Line<'_>,
        number: u32,
        history: &mut History,
    ) -> Result<(), String> {
        let named = line.source(line.text).and_then(|own| {
            let mut logs = self.file.logs.iter().rev();
            logs.find_map(|(source, log)| {
                let source = source.as_ref()?;
                let unit = source.unit.map(|unit| history.text(unit));
                (history.text(source.name) == own.name
                    && unit == own.unit.as_deref()
                    && source.pid == own.pid)
                    .then_some(*log)
            })
        });
        if let Some(log) = named.or(self.file.last_log.take()) {
            let lines = &mut self.logs[log].other_lines;
            lines.untimed.push(number);
            history.memory.charge(lines.growth())?;
        }
        Ok(())
    }

    /// What a line shows about its process, such as a restart or a shutdown. All built-in profiles are tried if none has been selected
    /// yet, because a file can begin with a restart.
    fn sign(&self, line: &Line<'_>) -> Option<Shows> {
        let profiles = match &self.profile {
            Some(profile) => std::slice::from_ref(profile),
            None => &builtin::PROFILES[..],
        };
        let mut signs = profiles.iter().flat_map(|it| &it.0.signs);
        signs.find(|(it, _)| it.fits(line)).map(|(_, shows)| *shows)
    }

    /// Adds the event and the mark for a line that a rule has matched.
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
        if run_on::has_two_events(&profile.0, found) {
            return Err(RUNS_ON.to_owned());
        }
        let (log, pid) = self.origin(found.line, found.prefix, history, dialect)?;
        self.logs[log].has_matches = true;
        for (field, name) in dialect.renamed() {
            self.mapped_fields[field] |= found.value(name).is_some();
        }
        let (mut fields, mut meaning) = (fields(profile, found, dialect)?, found.rule.meaning);
        let has_client = fields.values[CLIENT].is_present();
        let op = match meaning {
            Meaning::Skip if !has_client => {
                return self.push_other(found.line, line, true, history, dialect);
            }
            Meaning::Event(op) => op,
            Meaning::Demoting => Op::Drop,
            _ => Op::Hold,
        };
        if profile.0.is_server && !has_client && !matches!(op, Op::Release | Op::Renew) {
            return Err(
                "the line names no `client`; in a server's log, only a renewal or a release can leave it out"
                    .to_owned(),
            );
        }
        // The times are read separately below. Zeros take their place in `fields`, so that the rest of the event can be built as
        // usual.
        let [start, end] =
            [START, END].map(|it| std::mem::replace(&mut fields.values[it], Scalar::Integer(0)));
        let times = LineTimes::of(found.line, Message::At(found), dialect.zone);
        let first = times.leading().find_map(clear_part);
        self.file.prefix_words = self.file.prefix_words.max(times.prefix_words);
        let doubt = times.doubt().filter(|_| !start.is_present());
        if !self.logs[log].has_unread_number && !start.is_present() {
            self.logs[log].has_unread_number = earlier::has_unread_number(found);
        }
        let may_be_collectors = !start.is_present() && !times.has_loggers_time();
        let (start, stamp) = if start.is_present() {
            self.given_time(&start.text(), found, line, history, dialect)?
        } else {
            let none = "the line has no time before its message; export the log with timestamps, or name their field with `--map start=NAME`";
            let reading = self.event_time(&times, log).ok_or(none)?;
            let stamp = self.file.zones.of_event(reading, line, dialect.zone)?;
            (stamp.local, Some(stamp))
        };
        // The start of a call that has an end is not the time of its line.
        if let (Some(first), Some(own)) = (first, stamp)
            && !end.is_present()
            && first.local != own.local
            && dialect.renamed().all(|(field, _)| field != START)
        {
            self.logs[log].wrapped_event = Some(Stamps {
                first,
                inner: stamp,
            });
        }
        let end = if end.is_present() {
            let zone = dialect.zone.or(self.logs[log].zone.map(Zone::fixed));
            match (
                stamp,
                self.given_time(&end.text(), found, line, history, dialect)?,
            ) {
                (Some(start), (_, Some(end))) => end.in_terms_of(start, zone)?,
                (_, (end, _)) => end,
            }
        } else {
            start
        };
        for (field, default) in [(OP, op.name()), (RESULT, Outcome::Ok.name()), (CLIENT, "")] {
            fields.fill(field, || Some(default.into()));
        }
        let ttl = match &mut fields.values[TTL] {
            ttl if !profile.0.is_server || !ttl.is_present() => StoredTtl::Replaced(None),
            ttl if ttl.text() == "unchanged" => {
                *ttl = Scalar::Absent;
                StoredTtl::Unchanged
            }
            ttl => StoredTtl::Replaced(history.ttl_unit().duration(&ttl.text()).ok()),
        };
        history.has_plain_ttl |= fields.plain_number(TTL).is_some();
        let mut event = Event {
            start,
            end: Some(end),
            ..fields.event([history.unit, history.ttl_unit()], dialect)?
        };
        // A refused renewal has no effect on the lock, so it only shows a role.
        if (event.op, event.result) == (Op::Renew, Outcome::Refused)
            && profile.0.kind.is_some()
            && !profile.0.is_server
            && profile.0.has_holds()
            && !profile.0.has_rule(Meaning::Event(Op::Acquire))
        {
            (event.op, meaning) = (Op::Hold, Meaning::Renewing);
        }
        if event.lock.as_deref() == Some("{}") {
            return Err("the message is a template without its values; log `arguments` or `formattedMessage` too".to_owned());
        }
        history.push(&event, line)?;
        self.logs[log].other_lines.add_event(line, meaning);
        let expiry = found.captures.as_ref().and_then(|it| it.name(EXPIRY));
        let expiry =
            expiry.and_then(|group| times::of_value(group.as_str(), found, dialect.zone)?.ok());
        let sign = (meaning == Meaning::Skip).then(|| self.sign(found.line));
        let lead = stamp
            .filter(|_| may_be_collectors && !self.logs[log].lacks_lead)
            .and_then(|used| earlier::lead(found, used, dialect.zone));
        self.logs[log].lacks_lead |= lead.is_none();
        self.marks.push(Mark {
            record: history.len() - 1,
            log,
            rule: profile.0.rules.element_offset(found.rule),
            meaning,
            has_client,
            doubt,
            lead,
            stamp,
            zone: self.logs[log].zone,
            pid,
            shows: sign.flatten().unwrap_or(Shows::LockUse),
            ttl,
            expiry,
        });
        self.file.marks += 1;
        Ok(())
    }

    /// Chooses the time of an event, which is the timestamp that is closest to the message. A collector's timestamp is later, but can
    /// show the time zone and the year.
    fn event_time(&mut self, times: &LineTimes, log: usize) -> Option<Reading> {
        let mut stamps = times.outwards().cloned();
        let own = stamps.next()?;
        let mut outer = stamps.flatten();
        let own = own.or_else(|refusal| match refusal.unclear.as_ref().map(|it| it.rest) {
            Some(own) => {
                let zone = outer.clone().find_map(|it| own.zone_by(it.absolute()?));
                zone.map(|_| Stamp { zone, ..own }).ok_or(refusal)
            }
            None => outer.next().ok_or(refusal),
        });
        let log = &mut self.logs[log];
        if let (Ok(own), Some(collected)) = (&own, outer.find_map(Stamp::absolute)) {
            log.zone = own.zone_by(collected).or(log.zone);
            log.last_collected = log.last_collected.max(Some(collected));
            self.file.zones.has_known |= log.zone.is_some();
        }
        Some(own)
    }

    /// Reads the value of `start` or `end`, which is a timestamp or else a number that counts from any origin. Returns the time, and
    /// the timestamp if the value is one.
    fn given_time(
        &mut self,
        text: &str,
        found: &Match<'_>,
        line: u32,
        history: &History,
        dialect: &Dialect,
    ) -> Result<(Nanos, Option<Stamp>), Refusal> {
        let number = || history.unit.time(text, None);
        // In the user's unit, a number that looks like a time since 1970 can be an uptime.
        let is_uptime = history.has_given_unit
            && is_plain_number(text)
            && number().is_ok_and(|time| UPTIMES.contains(&time));
        let reading = times::of_value(text, found, dialect.zone).filter(|_| !is_uptime);
        let Some(reading) = reading else {
            return Ok((number().map_err(|_| Refusal::new(text, NOT_VALID))?, None));
        };
        let stamp = self.file.zones.of_event(reading, line, dialect.zone)?;
        Ok((stamp.local, Some(stamp)))
    }

    /// Removes everything that was imported from the current file. Returns the number of its matching lines and the line number of the
    /// first match.
    pub(in crate::read) fn discard_file(&mut self, history: &mut History) -> Option<(usize, u32)> {
        let file = std::mem::take(&mut self.file);
        history.records.truncate(history.len() - file.marks);
        self.marks.truncate(self.marks.len() - file.marks);
        self.logs.truncate(self.logs.len() - file.logs.len());
        if !self.has_matches() {
            self.profile = None;
        }
        file.matched
    }

    pub(in crate::read) fn end_file(
        &mut self,
        name: &str,
        history: &mut History,
        dialect: &Dialect,
    ) -> Result<(), BadLine> {
        let file = std::mem::take(&mut self.file);
        let own_zone = dialect.file_zones.get(name).copied();
        self.zones.add(name, file.zones, own_zone, history);
        let first_log = self.logs.len() - file.logs.len();
        for log in &mut self.logs[first_log..] {
            name.clone_into(&mut log.file);
            log.given_zone = dialect.zone;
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
        file.error.map_or(Ok(()), Err)?;
        milliseconds::complete(history, name, marks, &mut self.logs[first_log..]);
        if let Some(zone) = dialect.zone
            && let Err(record) = calendar::resolve_repeated_hours(marks, zone)
        {
            return Err((history.place(record).line, zone.ambiguity()));
        }
        if self.profile.as_ref().is_some_and(|it| !it.0.is_server)
            && let Some(mark) = processes::ambiguous_line(history, marks)
        {
            let message =
                "the line names no client, and its log has several; give a file for each process";
            return Err((history.place(mark.record).line, message.to_owned()));
        }
        Ok(())
    }

    /// Completes the history after the last file: fills in dates and clients, finds the grants or holds, and removes the marks that
    /// have not become events.
    pub(in crate::read) fn finish(
        mut self,
        history: &mut History,
        dialect: &Dialect,
    ) -> Result<(), Error> {
        let has_kind = self.profile.as_ref().is_some_and(|it| it.0.kind.is_some());
        for restart in &dialect.restarts {
            if has_kind {
                history.assume(&format!("only a start logs `{}`", restart.0));
            } else {
                history.warnings.push(
                    "`--restart` has no effect without a profile that has a `kind`".to_owned(),
                );
            }
        }
        let Some(Profile(profile)) = self.profile else {
            return Ok(());
        };
        history
            .assumptions
            .push(format!("the logs follow the profile `{}`", profile.name));
        history.assumptions.extend(profile.assumes.clone());
        history.default_skew = profile.skew;
        if self
            .marks
            .iter()
            .any(|mark| mark.doubt == Some(Doubt::Numbers))
        {
            history
                .assume("no number between a line's timestamp and its message is the event's time");
        }
        let doubtful = self
            .marks
            .iter()
            .filter(|mark| mark.doubt == Some(Doubt::Time));
        history.warn(
            "events whose own time cannot be read, or has a zone that their collector contradicts",
            &Vec::from_iter(doubtful.map(|mark| mark.record)),
            "The audit may have used the wrong time for them; log times such as `2026-03-04 \
             10:00:00.250+01:00`, or name their field with `--map start=NAME`",
        );
        earlier::report(history, &self.marks, &self.logs);
        calendar::complete(history, &self.marks, &self.logs);
        if profile.is_server {
            grants::follow(history, &mut self.marks);
            processes::name_servers(history, &self.marks, &self.logs);
        } else {
            if profile.kind == Some(Kind::Election) {
                run_on::check_names(history, &self.marks)?;
                holds::skip_ambiguous_locks(history, &mut self.marks);
            }
            activity::complete(history, &self.marks, &mut self.logs);
            let clients = processes::name(history, &self.marks, &self.logs, has_kind);
            if profile.has_holds() {
                activity::cover_omissions(&mut self.logs, &clients.of_logs);
                holds::follow(history, &mut self.marks, &profile, &self.logs, &clients);
            }
        }
        mixed_zones::check(history, &self.marks, &self.logs)?;
        let others = self
            .marks
            .iter()
            .filter(|it| !matches!(it.meaning, Meaning::Event(_)));
        history.remove(others.map(|it| it.record).collect());
        Ok(())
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
                "the line does not have the field that `--map {}={name}` names",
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
