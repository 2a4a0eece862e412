//! Reads files into a history, and recognises the format of each file by its content.
//!
//! A file can have events in Fencepost's own format, the operations of a Jepsen test, or a library's own log, which is read by the
//! rules of a *profile*. The *dialect* is what the user has said about the files, such as the names of their fields. A *document* is a
//! JSON or EDN value that is read as a whole rather than line by line. A *plain* number is a time or a duration without a unit.

mod binary;
mod clojure;
mod compression;
mod dialect;
mod entries;
mod events;
mod fields;
mod input;
mod jepsen;
mod joined;
mod json;
mod lines;
mod listed;
mod lock_fields;
mod logfmt;
mod names;
mod profile;
mod spare_fields;
mod syntax;
mod table;
mod templates;
mod unclear_zones;
mod unwrap;

use std::io::BufRead;

use crate::error::Error;
use crate::history::History;
use crate::place::Place;
use crate::unit::Unit;
use crate::unix_times;

pub use dialect::{Alias, Dialect};
use events::{Events, OtherLines};
use jepsen::Import;
use lines::Lines;
pub use profile::{Profile, Restart};
use syntax::Values;

/// A byte order mark can also stand in the middle of a file that was made by joining other files.
const BYTE_ORDER_MARK: char = '\u{feff}';

/// The number of a line, and what is wrong with that line.
type BadLine = (u32, String);

/// Builds one history from any number of files.
#[derive(Debug, Default)]
pub struct Reader {
    events: Events,
    dialect: Dialect,
    files: usize,
    /// The file, if it is a Jepsen history.
    jepsen: Option<String>,
    /// Whether the reader only looks for the first line about a lock, to find out what kind of file this is.
    is_probing: bool,
}

/// What a file has that an audit reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Content {
    /// Events with an `op`.
    Events,
    /// The operations of a Jepsen test.
    Jepsen,
    /// Lines that a profile reads.
    Log,
}

impl Content {
    /// Finds out what a file contains. Returns `None` if no line is about a lock. Indented lines and markup do not count, because
    /// reports quote logs in them.
    pub fn of(input: impl BufRead, dialect: &Dialect) -> Option<Content> {
        let mut reader = Reader {
            is_probing: true,
            dialect: dialect.clone(),
            ..Reader::default()
        };
        let input = input::text(input).ok()?;
        // A file with a bad line, or with times that need an option, is still a history.
        let _ = reader.read_text("", input);
        if reader.jepsen.is_some() {
            Some(Content::Jepsen)
        } else if reader.events.import.has_lines() {
            Some(Content::Log)
        } else {
            reader.events.has_lines().then_some(Content::Events)
        }
    }
}

impl Reader {
    /// Without a unit, plain numbers are milliseconds, or nanoseconds in a Jepsen history. Times since 1970 show their
    /// own unit.
    pub fn new(unit: Option<Unit>, dialect: Dialect) -> Reader {
        let mut events = Events::default();
        events.history.unit = unit.unwrap_or_default();
        events.history.has_given_unit = unit.is_some();
        events.history.ttl_unit = dialect.ttl_unit;
        events.history.precision = dialect.precision;
        events.history.memory.limit = dialect.max_memory;
        Reader {
            events,
            dialect,
            ..Reader::default()
        }
    }

    /// Adds the events of a file. It may have none, like many rotated logs.
    ///
    /// # Errors
    /// At the first line that cannot be read, or if a Jepsen history is combined with another file.
    pub fn read(&mut self, name: &str, input: impl BufRead) -> Result<(), Error> {
        self.files += 1;
        self.events.history.begin_file(name);
        let input = input::text(input);
        let input = input.map_err(|why| Error::new(format!("cannot read {name}: {why}")))?;
        let default_zone = self.dialect.zone;
        self.dialect.zone = self.dialect.file_zones.get(name).copied().or(default_zone);
        let read = self.read_text(name, input);
        let ended = self
            .events
            .end_file(name, self.jepsen.is_some(), &self.dialect);
        self.dialect.zone = default_zone;
        let file = Some(name.to_owned());
        read.and(ended)
            .map_err(|(line, message)| Error::at(Place { file, line }, message))?;
        self.events.import.zones.check()?;
        match &self.jepsen {
            Some(jepsen) if self.files > 1 => Err(Error::new(format!(
                "{jepsen} is a Jepsen history, which has its own clock and processes; audit it alone"
            ))),
            _ => Ok(()),
        }
    }

    /// The history of all files.
    ///
    /// # Errors
    /// If a file has no lock event. Beside the logs of a library, it only gets a warning. Also if no event has a
    /// mapped field, or if times with a zone would be compared with times without one.
    pub fn finish(mut self) -> Result<History, Error> {
        self.events.require_events()?;
        self.events.require_mapped_fields(&self.dialect)?;
        self.events.finish(&self.dialect)
    }

    /// JSON Lines, logfmt, CSV and free text are streamed. A line before the first event can begin another format, which is read into
    /// memory first.
    fn read_text(&mut self, name: &str, mut input: impl BufRead) -> Result<(), BadLine> {
        let (mut bytes, mut is_first) = (Vec::new(), true);
        let mut lines = Lines::default();
        while let Some(line) = lines
            .read(&mut input, &mut bytes, &mut self.events.history.memory)
            .map_err(|it| (lines.count, it))?
        {
            let buffer = self.events.plain(&bytes).map_err(|why| (line, why))?;
            let text = buffer.trim_start_matches(BYTE_ORDER_MARK).trim();
            if self.is_probing && self.events.has_lines() {
                break;
            }
            if text.is_empty() || self.is_probing && buffer.starts_with([' ', '<', ':']) {
                continue;
            }
            let is_undecided = !self.events.has_lines();
            if is_first && syntax::begins_document(text) {
                self.events.other = OtherLines::default();
                let text = self.read_rest(&buffer, input, line)?;
                return self.read_document(name, &text, line);
            }
            // A document can begin with comments.
            is_first &= text.starts_with([';', '#']) || text.starts_with("//");
            if is_undecided && syntax::log_operation(text, line)?.is_some() {
                let text = self.read_rest(&buffer, input, line)?;
                return self.read_jepsen_log(name, &text, line);
            }
            if is_undecided
                && !text.contains(['{', '='])
                && let Some(delimiter) = table::delimiter(text, line == 1, &self.dialect)
            {
                let header = buffer.trim_start_matches(BYTE_ORDER_MARK);
                return table::read(
                    header,
                    input,
                    line,
                    delimiter,
                    &mut self.events,
                    &self.dialect,
                );
            }
            self.read_line(text, line)?;
        }
        Ok(())
    }

    /// Adds a line. If missing line breaks have joined several log records on this line, each record is added.
    fn read_line(&mut self, mut text: &str, line: u32) -> Result<(), BadLine> {
        let (events, dialect) = (&mut self.events, &self.dialect);
        while !text.is_empty() && !events.add_familiar(text, line, dialect)? {
            let next = if !text.starts_with('{') {
                joined::in_text(text)
            } else if let Ok(entries) = serde_json::from_str(text) {
                return events.add(entries, text, line, dialect);
            } else {
                joined::in_json(text)
            };
            let (own, rest) = text.split_at(next.unwrap_or(text.len()));
            let own = own.trim_end();
            let entries = unwrap::entries(own, dialect);
            let entries = entries.map_err(|error| json::json_error(line, &error))?;
            if joined::repeats_fields(own, &entries) {
                return Err((line, joined::RUNS_ON.to_owned()));
            }
            events.add(entries, own, line, dialect)?;
            text = rest.trim_start();
        }
        Ok(())
    }

    /// Reads the rest of the input into memory, and returns it with the line `first` at its start.
    fn read_rest(
        &mut self,
        first: &str,
        mut input: impl BufRead,
        mut line: u32,
    ) -> Result<String, BadLine> {
        let mut text = first.trim_start_matches(BYTE_ORDER_MARK).to_owned();
        let mut bytes = Vec::new();
        loop {
            line = line.saturating_add(1);
            let memory = &mut self.events.history.memory;
            let room = memory.require(text.len().saturating_mul(4));
            room.and_then(|()| input::line(&mut input, &mut bytes, memory))
                .map_err(|why| (line, why))?;
            if bytes.is_empty() {
                return Ok(text);
            }
            text += &self.events.plain(&bytes).map_err(|why| (line, why))?;
        }
    }

    fn read_document(&mut self, name: &str, text: &str, line: u32) -> Result<(), BadLine> {
        let (values, dialect) = (Values::new(text, line), &self.dialect);
        if values.is_edn() || values.starts_with_jepsen() {
            return self.import(name, text, |import, _| {
                values.each_operation(|it, line| import.add(&it, line))
            });
        }
        values.each_json(|it, text, line| self.events.add(it, text, line, dialect))
    }

    fn read_jepsen_log(&mut self, name: &str, text: &str, first: u32) -> Result<(), BadLine> {
        self.import(name, text, |import, other| {
            for (line, text) in (first..).zip(text.lines()) {
                match syntax::log_operation(text, line)? {
                    Some(operation) => import.add(&operation, line)?,
                    None if text.trim().is_empty() => {}
                    None => other.add(line),
                }
            }
            Ok(())
        })
    }

    /// Imports a Jepsen history, whose operations `read` supplies. If the times turn out to count from 1970 in another unit than
    /// nanoseconds, the history is read a second time.
    fn import(
        &mut self,
        name: &str,
        text: &str,
        read: impl Fn(&mut Import<'_>, &mut OtherLines) -> Result<(), BadLine>,
    ) -> Result<(), BadLine> {
        self.jepsen = Some(name.to_owned());
        let history = &mut self.events.history;
        // The import keeps every call until the end.
        let room = history.memory.require(text.len().saturating_mul(12));
        room.and_then(|()| input::require_for_values(text, &mut history.memory))
            .map_err(|it| (1, it))?;
        if !history.has_given_unit {
            history.unit = Unit::Nanoseconds;
        }
        let mut import = Import::new(history.unit, &self.dialect);
        read(&mut import, &mut self.events.other)?;
        if let Some(unit) = import.unix_unit().filter(|_| !history.has_given_unit) {
            self.events.has_plain_times = true;
            self.events.unix_units.insert(unit);
            history.unit = unix_times::first_reading(unit);
            import = Import::new(history.unit, &self.dialect);
            read(&mut import, &mut OtherLines::default())?;
        }
        import.finish(history)
    }
}
