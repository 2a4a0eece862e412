//! Reads files into a history, and tells their formats apart by content.

mod fields;
mod jepsen;
mod syntax;

use std::collections::BTreeSet;
use std::io::{self, BufRead, Read};

use crate::error::Error;
use crate::event::Outcome;
use crate::history::{History, Place};
use crate::time::Unit;

use fields::Fields;
use syntax::{Syntax, Values};

const BYTE_ORDER_MARK: char = '\u{feff}';
/// A warning lists at most this many unknown fields.
const LISTED_FIELDS: usize = 10;

/// What is wrong with a line, and its number.
type BadLine = (u32, String);

/// Builds one history from any number of files.
#[derive(Debug, Default)]
pub struct Reader {
    history: History,
    unit: Option<Unit>,
    files: usize,
    /// The file, if it is a Jepsen history.
    jepsen: Option<String>,
    has_plain_numbers: bool,
    ignored: BTreeSet<String>,
    /// The number of calls with a known result but no end.
    unfinished: usize,
}

impl Reader {
    /// Without a unit, plain numbers are milliseconds, or nanoseconds in a Jepsen history.
    pub fn new(unit: Option<Unit>) -> Reader {
        let mut reader = Reader {
            unit,
            ..Reader::default()
        };
        reader.history.unit = unit.unwrap_or_default();
        reader
    }

    /// Adds the events of a file.
    ///
    /// # Errors
    /// At the first line that cannot be read, or if a Jepsen history is combined with another file.
    pub fn read(&mut self, name: &str, mut input: impl BufRead) -> Result<(), Error> {
        self.files += 1;
        self.history.begin_file(name);
        let read = match input.fill_buf() {
            Ok([0x1f, 0x8b, ..]) => Err((
                1,
                format!("the file is compressed; try `zcat {name} | fencepost audit -`"),
            )),
            Ok([0xff, 0xfe, ..] | [0xfe, 0xff, ..]) => {
                utf16(input).and_then(|text| self.read_text(name, text.as_bytes()))
            }
            Ok(_) => self.read_text(name, input),
            Err(error) => return Err(Error::new(format!("cannot read {name}: {error}"))),
        };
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
        let mut history = self.history;
        if self.has_plain_numbers {
            let unit = history.unit.name();
            history.assumptions.push(format!("numbers are {unit}"));
            // The years 2001 to 2096, as seconds.
            let seconds = 1_000_000_000_000_000..4_000_000_000_000_000;
            if self.unit.is_none() && history.start().is_some_and(|it| seconds.contains(&it)) {
                let warning = "the times look like seconds since 1970; if so, pass `--time-unit s`";
                history.warnings.push(warning.to_owned());
            }
        }
        if self.unfinished > 0 {
            let what = "calls that count as `unknown` because they have no `end`";
            (history.warnings).push(format!("{what}: {}", self.unfinished));
        }
        if !self.ignored.is_empty() {
            let names = self.ignored.iter().take(LISTED_FIELDS);
            let names: Vec<_> = names.map(|it| format!("`{it}`")).collect();
            let more = (self.ignored.len() > LISTED_FIELDS).then_some(" and more");
            let (names, more) = (names.join(", "), more.unwrap_or_default());
            (history.warnings).push(format!("ignored fields: {names}{more}"));
        }
        history
    }

    /// JSON Lines are streamed. Any other format is read into memory first.
    fn read_text(&mut self, name: &str, mut input: impl BufRead) -> Result<(), BadLine> {
        let (mut buffer, mut is_first) = (String::new(), true);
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
            if std::mem::take(&mut is_first) && !is_json_line(text) {
                let text = read_rest(buffer, input, line)?;
                return self.read_document(name, text.trim_start_matches(BYTE_ORDER_MARK), line);
            }
            let fields = serde_json::from_str(text);
            self.add(fields.map_err(|it| syntax::json_error(line, &it))?, line)?;
        }
        Err((u32::MAX, "the file has too many lines; split it".to_owned()))
    }

    fn read_document(&mut self, name: &str, text: &str, line: u32) -> Result<(), BadLine> {
        let syntax = Syntax::of(text);
        if syntax == Syntax::Json && !Values::new(text, line).starts_with_jepsen() {
            return Values::new(text, line).each_json(|fields, line| self.add(fields, line));
        }
        self.jepsen = Some(name.to_owned());
        self.history.unit = self.unit.unwrap_or(Unit::Nanoseconds);
        let mut import = jepsen::Import::new(self.history.unit);
        syntax.operations(text, line, |operation, line| import.add(&operation, line))?;
        import.finish(&mut self.history)
    }

    fn add(&mut self, mut fields: Fields<'_>, line: u32) -> Result<(), BadLine> {
        for name in std::mem::take(&mut fields.ignored) {
            if self.ignored.len() <= LISTED_FIELDS && !self.ignored.contains(&*name) {
                self.ignored.insert(name.into_owned());
            }
        }
        self.has_plain_numbers = self.has_plain_numbers || fields.has_plain_number();
        let event = fields.event(self.history.unit).map_err(|it| (line, it))?;
        let is_unfinished = event.end.is_none() && event.result != Outcome::Unknown;
        self.unfinished += usize::from(is_unfinished);
        self.history.push(&event, line).map_err(|it| (line, it))
    }
}

/// Whether the first line of a file is that of a history in JSON Lines.
fn is_json_line(text: &str) -> bool {
    serde_json::from_str::<serde_json::Value>(text)
        .is_ok_and(|it| it.is_object() && !jepsen::is_operation(&it))
}

fn read_rest(first: String, mut input: impl Read, line: u32) -> Result<String, BadLine> {
    let mut bytes = first.into_bytes();
    (input.read_to_end(&mut bytes)).map_err(|it| unreadable(line, &it))?;
    String::from_utf8(bytes).map_err(|error| {
        let valid = &error.as_bytes()[..error.utf8_error().valid_up_to()];
        let line = syntax::line_after(line, valid);
        unreadable(line, &io::ErrorKind::InvalidData.into())
    })
}

fn utf16(mut input: impl Read) -> Result<String, BadLine> {
    let mut bytes = Vec::new();
    (input.read_to_end(&mut bytes)).map_err(|it| unreadable(1, &it))?;
    let unit = match bytes[0] {
        0xff => u16::from_le_bytes,
        _ => u16::from_be_bytes,
    };
    let units: Vec<u16> = bytes.as_chunks().0.iter().copied().map(unit).collect();
    String::from_utf16(&units).map_err(|_| unreadable(1, &io::ErrorKind::InvalidData.into()))
}

fn unreadable(line: u32, error: &io::Error) -> BadLine {
    match error.kind() {
        io::ErrorKind::InvalidData => (line, "the line is not UTF-8; convert the file".to_owned()),
        _ => (line, format!("cannot read the line: {error}")),
    }
}
