//! Reads files into a history, and tells their formats apart by content.

mod clojure;
mod dialect;
mod encoding;
mod entries;
mod events;
mod fields;
mod jepsen;
mod listed;
mod logfmt;
mod names;
mod syntax;
mod table;

use std::io::{self, BufRead, Read};

use crate::error::Error;
use crate::history::History;
use crate::place::Place;
use crate::time::Unit;

pub use dialect::{Alias, Dialect};
use events::{Events, OtherLines};
use fields::Fields;
use jepsen::Import;
use names::OP;
use syntax::Values;

const BYTE_ORDER_MARK: char = '\u{feff}';

/// What is wrong with a line, and its number.
type BadLine = (u32, String);

/// Builds one history from any number of files.
#[derive(Debug, Default)]
pub struct Reader {
    events: Events,
    dialect: Dialect,
    unit: Option<Unit>,
    files: usize,
    /// The file, if it is a Jepsen history.
    jepsen: Option<String>,
}

impl Reader {
    /// Without a unit, plain numbers are milliseconds, or nanoseconds in a Jepsen history.
    pub fn new(unit: Option<Unit>) -> Reader {
        Reader::with_dialect(unit, Dialect::default())
    }

    /// The same, for files with their own names, unit of leases, or zone.
    pub fn with_dialect(unit: Option<Unit>, dialect: Dialect) -> Reader {
        let mut events = Events::default();
        events.history.unit = unit.unwrap_or_default();
        events.history.ttl_unit = dialect.ttl_unit;
        Reader {
            events,
            dialect,
            unit,
            ..Reader::default()
        }
    }

    /// Adds the events of a file.
    ///
    /// # Errors
    /// At the first line that cannot be read, if no line is a lock event, or if a Jepsen history is combined with
    /// another file.
    pub fn read(&mut self, name: &str, input: impl BufRead) -> Result<(), Error> {
        self.files += 1;
        self.events.history.begin_file(name);
        let input = encoding::decoded(input);
        let input = input.map_err(|why| Error::new(format!("cannot read {name}: {why}")))?;
        let before = self.events.history.len();
        let read = self.read_text(name, input).and_then(|()| {
            let has_events = self.events.history.len() > before || self.jepsen.is_some();
            self.events.end_file(name, has_events, &self.dialect)
        });
        let file = Some(name.to_owned());
        read.map_err(|(line, message)| Error::at(Place { file, line }, message))?;
        match &self.jepsen {
            Some(jepsen) if self.files > 1 => Err(Error::new(format!(
                "{jepsen} is a Jepsen history, which has its own clock and processes; audit it alone"
            ))),
            _ => Ok(()),
        }
    }

    /// The history of all files.
    pub fn finish(self) -> History {
        self.events.finish(self.unit.is_some(), &self.dialect)
    }

    /// JSON Lines and logfmt are streamed. A line before the first event can begin another format, which is read into
    /// memory first.
    fn read_text(&mut self, name: &str, mut input: impl BufRead) -> Result<(), BadLine> {
        let (mut buffer, mut is_first) = (String::new(), true);
        let before = self.events.history.len();
        for line in 1..=u32::MAX {
            buffer.clear();
            if input
                .read_line(&mut buffer)
                .map_err(|it| unreadable(line, &it))?
                == 0
            {
                return Ok(());
            }
            let text = buffer.trim_start_matches(BYTE_ORDER_MARK).trim();
            if text.is_empty() {
                continue;
            }
            if line == 1 && !buffer.ends_with('\n') && text.contains('\r') {
                // This is the whole file, and its lines end with a carriage return alone.
                return self.read_text(name, buffer.replace('\r', "\n").as_bytes());
            }
            let is_undecided = self.events.history.len() == before;
            if is_first && syntax::begins_document(text) {
                self.events.other = OtherLines::default();
                return self.read_document(name, &read_rest(&buffer, input, line)?, line);
            }
            // EDN can begin with comments.
            is_first &= text.starts_with(';');
            if is_undecided && syntax::log_operation(text).is_some() {
                return self.read_jepsen_log(name, &read_rest(&buffer, input, line)?, line);
            }
            let (events, dialect) = (&mut self.events, &self.dialect);
            if is_undecided
                && !text.contains(['{', '='])
                && let Some(delimiter) = table::delimiter(text, dialect)
            {
                let text = read_rest(&buffer, input, line)?;
                return table::rows(&text, line, delimiter, |row, line| {
                    events.add(&Fields::of(row, dialect), line, dialect)
                });
            }
            match &fields_of_line(text, dialect) {
                Ok(fields) => events.add(fields, line, dialect)?,
                Err(error) => return Err(syntax::json_error(line, error)),
            }
        }
        Err((u32::MAX, "the file has too many lines; split it".to_owned()))
    }

    fn read_document(&mut self, name: &str, text: &str, line: u32) -> Result<(), BadLine> {
        let (values, dialect) = (Values::new(text, line), &self.dialect);
        if values.is_edn() || values.starts_with_jepsen() {
            return self.import(name, |import, _| {
                values.each_operation(|it, line| import.add(&it, line))
            });
        }
        values.each_json(|it, line| self.events.add(&Fields::of(it, dialect), line, dialect))
    }

    fn read_jepsen_log(&mut self, name: &str, text: &str, first: u32) -> Result<(), BadLine> {
        self.import(name, |import, other| {
            for (line, text) in (first..).zip(text.lines()) {
                match syntax::log_operation(text) {
                    Some(operation) => import.add(&operation, line)?,
                    None if text.trim().is_empty() => {}
                    None => other.add(line),
                }
            }
            Ok(())
        })
    }

    fn import(
        &mut self,
        name: &str,
        read: impl FnOnce(&mut Import<'_>, &mut OtherLines) -> Result<(), BadLine>,
    ) -> Result<(), BadLine> {
        self.jepsen = Some(name.to_owned());
        let history = &mut self.events.history;
        history.unit = self.unit.unwrap_or(Unit::Nanoseconds);
        let mut import = Import::new(history.unit, &self.dialect);
        read(&mut import, &mut self.events.other)?;
        import.finish(history)
    }
}

/// A line is JSON or logfmt, after any prefix. Broken JSON is an error if it may have been an event.
fn fields_of_line<'a>(text: &'a str, dialect: &Dialect) -> serde_json::Result<Fields<'a>> {
    let json = |text| serde_json::from_str(text).map(|it| Fields::of(it, dialect));
    if text.starts_with('{') {
        return json(text);
    }
    let pairs = Fields::of(logfmt::entries(text), dialect);
    if pairs.is_event(dialect) {
        return Ok(pairs);
    }
    let mut objects = text.match_indices('{').map(|it| &text[it.0..]);
    let object = objects.find(|it| it[1..].trim_start().starts_with('"'));
    let op = dialect.name(OP).rsplit('.').next().unwrap_or_default();
    match json(object.unwrap_or(text)) {
        Err(_) if !text.contains(&format!("\"{op}\":")) => Ok(pairs),
        fields => fields,
    }
}

fn read_rest(first: &str, mut input: impl Read, line: u32) -> Result<String, BadLine> {
    let mut bytes = Vec::from(first.trim_start_matches(BYTE_ORDER_MARK));
    (input.read_to_end(&mut bytes)).map_err(|it| unreadable(line, &it))?;
    String::from_utf8(bytes).map_err(|error| {
        let valid = &error.as_bytes()[..error.utf8_error().valid_up_to()];
        let line = syntax::line_after(line, valid);
        unreadable(line, &io::ErrorKind::InvalidData.into())
    })
}

fn unreadable(line: u32, error: &io::Error) -> BadLine {
    match error.kind() {
        io::ErrorKind::InvalidData => (line, "the line is not UTF-8; convert the file".to_owned()),
        _ => (line, format!("cannot read the line: {error}")),
    }
}
