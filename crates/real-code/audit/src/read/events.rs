//! Turns the lines of a log into events, and keeps account of the lines and fields that are left out.
//!
//! The *entries* of a line are its pairs of a key and a value. A line becomes an event in one of two ways. Either it has the fields of
//! Fencepost's own format, such as `op`, `client` and `start`, or it matches a rule of a *profile*, which describes the log of one
//! library. The second way is called *importing*.
//!
//! The *dialect* is what the user has said about the files, for example with `--map`. A line is *wrapped* if it is nested in another
//! record, such as the record of a log collector, and *flattening* turns nested entries into dotted paths. A *plain* number is a time
//! or a duration without a unit.

use std::borrow::Cow;
use std::collections::BTreeSet;

use super::binary::Garbled;
use super::dialect::Dialect;
use super::entries::{Entries, MOST_FIELDS, Scalar, TOO_MANY_FIELDS};
use super::fields::Fields;
use super::listed::Listed;
use super::lock_fields::{Hint, LockFields};
use super::names::{BASED_ON, CLIENT, END, LOCK, NAMES, OP, RESULT, START, TOKEN, TTL, VERSION};
use super::profile::import::Import;
use super::profile::{self, Line, Profile};
use super::spare_fields::SpareFields;
use super::unwrap::{self, Batch};
use super::{BadLine, input};
use crate::error::Error;
use crate::event::{Event, Op, Outcome};
use crate::history::{History, Unmapped};
use crate::place::Place;
use crate::unit::Unit;
use crate::{stamp, unix_times};

/// The lines of one file that are about other things.
#[derive(Debug, Default)]
pub(super) struct OtherLines {
    count: usize,
    /// How many of them the audit tries as calls to the lock.
    tried: usize,
    first: Option<u32>,
    /// The first line that begins like JSON but cannot be parsed.
    first_broken: Option<u32>,
    /// The first line that has an unknown `op` and a `start`, but no `client`.
    first_without_client: Option<u32>,
    words: Listed,
    keys: Listed,
}

#[derive(Debug, Default)]
pub(super) struct Events {
    pub(super) history: History,
    pub(super) other: OtherLines,
    /// Whether the current file has bytes that are not UTF-8.
    is_lossy: bool,
    garbled: Garbled,
    /// Whether the current file has events with an `op`, and so does not need a profile.
    has_events: bool,
    pub(super) import: Import,
    /// For each file without a lock event, its name and the error.
    quiet_files: Vec<(String, Error)>,
    pub(super) has_plain_times: bool,
    /// The units in which plain times count from 1970, unless the user has given one.
    pub(super) unix_units: BTreeSet<Unit>,
    has_empty_lock: bool,
    /// For each field of `NAMES`, whether some event has a value for it.
    seen: [bool; NAMES.len()],
    /// For each field of `NAMES`, whether some event has its key, even without a value.
    keys: [bool; NAMES.len()],
    ignored: Listed,
    lock_fields: LockFields,
    spare_fields: SpareFields,
    /// The values of `op` that `--map` neither translates nor skips.
    unmapped: Listed,
    /// The number of calls with a known result but no end.
    unfinished: usize,
}

impl OtherLines {
    pub(super) fn add(&mut self, line: u32) {
        self.count += 1;
        self.first.get_or_insert(line);
    }
}

impl Events {
    /// Whether the current file has a line about a lock.
    pub(super) fn has_lines(&self) -> bool {
        self.has_events || self.import.has_lines()
    }

    /// The text of a line without its colours.
    pub(super) fn plain<'a>(&mut self, line: &'a [u8]) -> Result<Cow<'a, str>, String> {
        let text = input::as_str(line);
        self.is_lossy |= self.garbled.add(text)?;
        Ok(unwrap::without_colours(text))
    }

    /// Adds a line of a library's log without parsing it, if it is about something else and has a known header.
    pub(super) fn add_familiar(
        &mut self,
        text: &str,
        line: u32,
        dialect: &Dialect,
    ) -> Result<bool, BadLine> {
        let added = self
            .import
            .add_familiar(text, line, &mut self.history, dialect);
        let is_added = added.map_err(|why| (line, why))?;
        if is_added {
            self.other.add(line);
        }
        Ok(is_added)
    }

    /// Adds a line or a batch of lines, given the entries of its text.
    pub(super) fn add<'a>(
        &mut self,
        entries: Entries<'a>,
        text: &'a str,
        line: u32,
        dialect: &Dialect,
    ) -> Result<(), BadLine> {
        // An item of a batch has no text of its own. `true` says that it is in a batch.
        let add = |item, line| self.add_line(item, "", true, line, dialect);
        if (Batch {
            text,
            line,
            dialect,
            add,
        })
        .split(&entries, 0)?
        {
            return Ok(());
        }
        self.add_line(entries, text, false, line, dialect)
    }

    /// Adds one line as an event of Fencepost's own format, as a line that the profile matches, or as a line about other things.
    fn add_line(
        &mut self,
        mut entries: Entries<'_>,
        text: &str,
        is_in_batch: bool,
        line: u32,
        dialect: &Dialect,
    ) -> Result<(), BadLine> {
        if entries.0.len() > MOST_FIELDS {
            return Err((line, TOO_MANY_FIELDS.to_owned()));
        }
        if entries.0.is_empty() && text.starts_with("{\"") {
            self.other.first_broken.get_or_insert(line);
        }
        // Nested entries are only needed for a profile, for a line without an `op` at its top level, or for a `--map` with a dotted
        // path.
        let flattens = dialect.profile.is_some()
            || !entries.0.iter().any(|it| dialect.is_op(&it.0))
            || dialect.renamed().any(|it| it.1.contains('.'));
        let is_wrapped = flattens
            && unwrap::flatten(&mut entries, dialect).map_err(|it| (line, it))?
            || is_in_batch;
        // Without `--profile`, a built-in profile may still be recognised, unless the file has had events or `--map` names the events.
        let may_import = dialect.profile.is_some() || !self.has_events && !dialect.has_own_events();
        // Most lines of a library's log have no field of an event, and no error will list their names.
        if may_import && flattens && self.import.has_lines() && !may_be_event(&entries, dialect) {
            if !self.import_line(&entries, text, line, dialect)? {
                self.other.add(line);
            }
            return Ok(());
        }
        let copy = may_import.then(|| entries.clone());
        let fields = Fields::of(entries, flattens, dialect);
        let [has_op, has_client, has_start] =
            [OP, CLIENT, START].map(|it| fields.values[it].is_present());
        // The text of a message can mention an `op` by chance.
        let is_meant = !is_wrapped || has_client || has_start;
        if dialect.profile.is_none() && fields.is_event(dialect) && is_meant {
            // If the first event does not have a client, earlier lines have been skipped for the same reason, so the error names the
            // first of them.
            let earlier = self
                .other
                .first_without_client
                .filter(|_| !has_client && !self.has_events);
            let added = self.add_event(&fields, line, dialect);
            return added.map_err(|why| {
                (
                    earlier.unwrap_or(line),
                    why + &profile_hint(text, dialect).unwrap_or_default(),
                )
            });
        }
        if let Some(entries) = &copy
            && self.import_line(entries, text, line, dialect)?
        {
            return Ok(());
        }
        if has_op && has_start && !has_client && !dialect.has_own_events() {
            self.other.first_without_client.get_or_insert(line);
        }
        self.other.add(line);
        let Some(word) = fields.values[OP].word() else {
            for (name, _) in &fields.ignored {
                self.other.keys.add(name);
            }
            return Ok(());
        };
        self.other.words.add(&word);
        if dialect.has_own_events() && !dialect.skips(&word) {
            self.unmapped.add(&word);
            if dialect.profile.is_none() && may_use_lock(&fields, dialect) {
                let word = word.into_owned();
                let added = self.add_unmapped(fields, word, line, dialect);
                added.map_err(|why| (line, why))?;
            }
        }
        Ok(())
    }

    /// Keeps a line whose event is not mapped, so that the audit can try it as a call to the lock.
    fn add_unmapped(
        &mut self,
        mut fields: Fields<'_>,
        word: String,
        line: u32,
        dialect: &Dialect,
    ) -> Result<(), String> {
        fields.values[OP] = Scalar::Text(Op::Acquire.name().into());
        fields.values[RESULT] = Scalar::Text(Outcome::Ok.name().into());
        fields.fill(CLIENT, || Some("an unnamed client".into()));
        let units = [self.unit_of(&fields), self.history.ttl_unit()];
        let pushed = fields.event(units, dialect).and_then(|event| {
            let end = event.end.or(Some(event.start));
            self.history.push(&Event { end, ..event }, line)
        });
        // A line that cannot be read as an event is about something else.
        if pushed.is_err() {
            return self.history.memory.require(0);
        }
        self.complete_record(&fields, dialect)?;
        let history = &mut self.history;
        let place = history.place(history.len() - 1);
        let file_bytes = place.file.as_ref().map_or(0, String::len);
        history.memory.charge(word.len() + file_bytes)?;
        let record = history.records.pop();
        let unmapped = record.map(|record| Unmapped {
            record,
            word,
            place,
        });
        history.unmapped.extend(unmapped);
        self.other.tried += 1;
        Ok(())
    }

    /// The unit in which the times of a line are first read, if they are plain numbers.
    fn unit_of(&self, fields: &Fields<'_>) -> Unit {
        let unix_unit = self.unix_unit_of(fields);
        unix_unit.map_or(self.history.unit, unix_times::first_reading)
    }

    fn unix_unit_of(&self, fields: &Fields<'_>) -> Option<Unit> {
        let start = fields.plain_number(START)?;
        Unit::since_1970(start).filter(|_| !self.history.has_given_unit)
    }

    /// Adds to the last record what its [`Event`] does not have.
    fn complete_record(&mut self, fields: &Fields<'_>, dialect: &Dialect) -> Result<(), String> {
        let (history, is_plain) = (&mut self.history, fields.plain_number(TTL).is_some());
        history.has_plain_ttl |= is_plain;
        if let Some(record) = history.records.last_mut() {
            record.has_ttl_unit = record.ttl().is_some() && !is_plain;
        }
        for (path, value) in fields.ignored.iter().filter(|_| !dialect.maps(LOCK)) {
            (self.lock_fields).add(history, (path, value), Hint::of, Hint::Nothing)?;
        }
        for (path, value) in &fields.ignored {
            self.spare_fields.add(history, (path, value), dialect)?;
        }
        Ok(())
    }

    /// Returns whether a rule of the profile fits the line.
    fn import_line(
        &mut self,
        entries: &Entries<'_>,
        text: &str,
        line: u32,
        dialect: &Dialect,
    ) -> Result<bool, BadLine> {
        // Text that is copied from a web page has no-break spaces.
        let text = if text.is_ascii() {
            text
        } else {
            &text.replace('\u{a0}', " ")
        };
        let history = &mut self.history;
        let count = history.len();
        let matches = self
            .import
            .add(&Line::new(text, entries), line, history, dialect);
        // The import defers its errors, but running out of memory must end the reading immediately.
        history.memory.require(0).map_err(|why| (line, why))?;
        // A profile does not say which fields it uses, and collectors add many, so only the name of a field counts.
        if history.len() > count && dialect.profile.is_some() && !dialect.maps(LOCK) {
            for (path, value) in &entries.0 {
                let added = (self.lock_fields).add(history, (path, value), Hint::of, Hint::Lock);
                added.map_err(|why| (line, why))?;
            }
        }
        Ok(matches)
    }

    fn add_event(
        &mut self,
        fields: &Fields<'_>,
        line: u32,
        dialect: &Dialect,
    ) -> Result<(), String> {
        // The file's first event shows that it does not need a profile. The lines that a profile has matched so far become other
        // lines.
        if !std::mem::replace(&mut self.has_events, true)
            && let Some((count, first)) = self.import.discard_file(&mut self.history)
        {
            self.other.count += count;
            self.other.first = Some(self.other.first.map_or(first, |it| it.min(first)));
        }
        if self.is_lossy
            && fields
                .values
                .iter()
                .any(|it| it.text().contains(char::REPLACEMENT_CHARACTER))
        {
            return Err("the line is not UTF-8; convert the file".to_owned());
        }
        for (name, _) in &fields.ignored {
            self.ignored.add(name);
        }
        for (seen, has_key) in self.keys.iter_mut().zip(fields.has_key) {
            *seen |= has_key;
        }
        for (seen, value) in self.seen.iter_mut().zip(&fields.values) {
            *seen |= value.is_present();
        }
        self.has_plain_times |= fields.plain_number(START).is_some();
        self.unix_units.extend(self.unix_unit_of(fields));
        let units = [self.unit_of(fields), self.history.ttl_unit()];
        let (event, zones) = (fields.event(units, dialect), self.import.file_zones());
        zones.has_known |= event.is_ok();
        // If the times follow RFC 2822 and only their zone is unclear, note that zone and read them by that standard.
        let mut event = event.or_else(|why| {
            for time in fields.values[START..=END]
                .iter()
                .filter(|it| it.is_present())
            {
                let refusal = stamp::unclear_in_rfc_2822(time.text().trim(), dialect.zone);
                zones.of_event(Err(refusal.ok_or(&why)?), line, None)?;
            }
            fields.event_with(units, dialect, |_, it| {
                Ok(stamp::rfc_2822(it.trim()).ok_or(&why)?)
            })
        })?;
        self.has_empty_lock |= matches!(fields.values[LOCK], Scalar::Empty);
        if event.op == Op::Write && fields.has_key[BASED_ON] {
            event.based_on.get_or_insert_default();
        }
        let is_unfinished = event.end.is_none() && event.result != Outcome::Unknown;
        self.unfinished += usize::from(is_unfinished);
        self.history.push(&event, line)?;
        self.complete_record(fields, dialect)
    }

    /// Reports the other lines of a file.
    pub(super) fn end_file(
        &mut self,
        name: &str,
        is_jepsen: bool,
        dialect: &Dialect,
    ) -> Result<(), BadLine> {
        let has_events = self.has_lines() || is_jepsen;
        (self.has_events, self.is_lossy) = (false, false);
        let garbled = std::mem::take(&mut self.garbled);
        if !has_events {
            garbled.require_text().map_err(|why| (1, why))?;
        }
        let is_recognised = self.import.has_lines() && dialect.profile.is_none();
        self.import.end_file(name, &mut self.history, dialect)?;
        let other = std::mem::take(&mut self.other);
        let broken =
            |line| format!("lines that are not valid JSON are skipped, first at {name}:{line}");
        self.history.warnings.extend(other.first_broken.map(broken));
        // Most lines of a library's log are about other things, but the rules of a given profile may be too narrow.
        let Some(first) = other.first.filter(|_| !is_recognised) else {
            return Ok(());
        };
        let words = other.words.titled("; their events").unwrap_or_default();
        if has_events && other.count == other.tried {
            return Ok(());
        }
        if has_events {
            let count = other.count;
            let warning = format!(
                "lines that were not recognised as lock events: {count}, first at \
                     {name}:{first}{words}"
            );
            self.history.warnings.push(warning);
            if dialect.profile.is_some() {
                let advice = "If a line that does not match any rule takes the lock or writes \
                     the data, add a rule for it to the file of `--profile`";
                self.history.advice_on_other_lines = Some(advice.to_owned());
            }
            return Ok(());
        }
        let advice = match (&self.import.profile, other.keys.titled("; their fields")) {
            (Some(profile), _) => format!(
                " of the profile `{}`. Check the log's level, or leave out the file",
                profile.name()
            ),
            _ if !words.is_empty() => {
                format!("{words}. Translate them, as in `--map acquire=WORD`")
            }
            (None, keys) => format!(
                "{}. For free text, write patterns in a file for `--profile`; without `--map op`, these are recognised: {}. \
                 JSON, logfmt and CSV need the field `{}`, or their own names as in `--map op=event,client=worker,start=time`",
                keys.unwrap_or_default(),
                profile::builtin_names(),
                dialect.name(OP)
            ),
        };
        let place = Place {
            file: Some(name.to_owned()),
            line: first,
        };
        let message = format!("none of the file's lines is a lock event{advice}");
        self.quiet_files
            .push((name.to_owned(), Error::at(place, message)));
        Ok(())
    }

    /// Fails if a file has no lock event. If a profile has matched the lines of another file, there is only a warning.
    pub(super) fn require_events(&mut self) -> Result<(), Error> {
        let count = self.quiet_files.len();
        match self.quiet_files.drain(..).next() {
            Some((_, error)) if !self.import.has_matches() => return Err(error),
            Some((name, _)) => {
                let advice = "Unless they are rotated files, check that the log level includes \
                     the lock's messages";
                let warning =
                    format!("files without a lock event: {count}, first {name}. {advice}");
                self.history.warnings.push(warning);
            }
            None => {}
        }
        Ok(())
    }

    /// Fails if no event has a field that `--map` names, because a misspelt name would leave its field out of every verdict.
    pub(super) fn require_mapped_fields(&self, dialect: &Dialect) -> Result<(), Error> {
        let has_events = self.seen[OP] || self.import.has_matches();
        let is_unused = |&(field, name): &(usize, &str)| {
            has_events && name != "-" && !self.keys[field] && !self.import.mapped_fields[field]
        };
        let Some((field, name)) = dialect.renamed().find(is_unused) else {
            return Ok(());
        };
        Err(Error::new(format!(
            "no event has the field that `--map {}={name}` names; correct its name, or leave it \
             out{}",
            NAMES[field],
            self.ignored.titled(". Unused fields").unwrap_or_default()
        )))
    }

    /// The history, with what was assumed and what is doubtful.
    pub(super) fn finish(mut self, dialect: &Dialect) -> Result<History, Error> {
        let mut history = self.history;
        self.import.finish(&mut history, dialect)?;
        history.has_assumed_unit = self.has_plain_times && !history.has_given_unit;
        unix_times::place(&mut history, &self.unix_units);
        self.lock_fields.finish(&mut history);
        for field in &history.lock_fields {
            self.ignored.remove(&field.path);
        }
        if let Some(advice) = self.unmapped.advice_on_events() {
            history.advice_on_other_lines = Some(advice);
        }
        if !self.seen[BASED_ON] && !self.seen[VERSION] {
            ignore_empty_bases(&mut history);
        }
        let (mut assumptions, mut warnings) = (Vec::new(), Vec::new());
        let has_assumed_leases = history.has_plain_ttl && dialect.ttl_unit.is_none();
        let has_unix_times = history.unix_times.is_some();
        if !has_unix_times && (self.has_plain_times || has_assumed_leases) {
            assumptions.push(format!("numbers are {}", history.unit.name()));
        }
        if dialect.ttl_unit.is_some() || has_unix_times && has_assumed_leases {
            assumptions.push(format!("leases are in {}", history.ttl_unit().name()));
        }
        let file_zones = dialect.file_zones.iter();
        assumptions.extend(file_zones.map(|(file, zone)| format!("{file} is in {zone}")));
        assumptions.extend(
            dialect
                .zone
                .map(|it| format!("times without a zone are {it}")),
        );
        if dialect.name(START) == dialect.name(END) {
            assumptions.push("each call takes effect at the time of its line".to_owned());
        }
        let unmapped =
            "these events, which `--map` does not name, concern neither the lock nor its data";
        assumptions.extend(self.unmapped.titled(unmapped));
        if self.has_empty_lock && self.seen[LOCK] {
            warnings.push(
                "an empty `lock` is treated as missing; if it stands for a separate lock, give \
                 that lock a name"
                    .to_owned(),
            );
        }
        if self.unfinished > 0 {
            let what = "calls that count as `unknown` because they have no `end`";
            warnings.push(format!("{what}: {}", self.unfinished));
        }
        warnings.extend(self.ignored.titled("ignored fields"));
        history.assumptions.extend(assumptions);
        history.warnings.extend(warnings);
        Ok(history)
    }
}

/// Whether a line has a lease, a lock or a token, and no result that shows a refusal.
fn may_use_lock(fields: &Fields<'_>, dialect: &Dialect) -> bool {
    let has = |field: &usize| fields.values[*field].is_present();
    let result = fields.values[RESULT].word();
    [TTL, LOCK, TOKEN].iter().any(has)
        && result.and_then(|word| dialect.result(&word)) != Some(Outcome::Refused)
}

/// Whether a line has an `op` at any depth, or a `result`. No other line is taken for an event.
fn may_be_event(entries: &Entries<'_>, dialect: &Dialect) -> bool {
    entries.0.iter().any(|(path, _)| {
        dialect
            .fields(path)
            .any(|field| matches!(field, OP | RESULT))
            || path
                .rsplit_once('.')
                .is_some_and(|(_, key)| dialect.is_op(key))
    })
}

/// Advice for a line that `--map` has failed on.
fn profile_hint(text: &str, dialect: &Dialect) -> Option<String> {
    let mut entries = unwrap::entries(text, dialect)
        .ok()
        .filter(|_| dialect.has_own_events())?;
    unwrap::flatten(&mut entries, dialect).ok()?;
    let name = Profile::recognise(&Line::new(text, &entries))?.name();
    Some(format!(
        ". Or leave out `--map`: the profile `{name}` reads this log"
    ))
}

/// Removes the empty values of `based-on`. A logger that writes every field leaves `based-on` empty if the program has no versions.
fn ignore_empty_bases(history: &mut History) {
    let empty = history.name("");
    for record in &mut history.records {
        record.based_on.take_if(|basis| *basis == empty);
    }
}
