//! Reads a history from CSV, as spreadsheets and databases export it.
//!
//! A table either has one event in each row, or is the export of a *collector* (a log store), with one log message in each row.

use std::io::{self, BufRead, Read};

use csv::{ReaderBuilder, StringRecord, Trim};

use super::dialect::Dialect;
use super::entries::{Entries, Scalar};
use super::events::Events;
use super::json::line_after;
use super::names::{CLIENT, OP, START};
use super::names::{MESSAGES, TIMES, is_named};
use super::{BadLine, input};

/// Returns the delimiter, if the line is a header. A header names `op`, and `client` or `start`. The header of a collector's export
/// instead names a message and, unless it is the first line, a time.
pub(super) fn delimiter(line: &str, is_first: bool, dialect: &Dialect) -> Option<u8> {
    b",;\t|".iter().copied().find(|delimiter| {
        let cells = || {
            line.split(char::from(*delimiter))
                .map(|it| unquoted(it.trim()).trim())
        };
        let has = |field| cells().any(|cell| dialect.fields(cell).any(|it| it == field));
        let names = |names: &[&str]| cells().any(|it| !it.contains(' ') && is_named(it, names));
        let is_export = if names(&TIMES) {
            names(&MESSAGES) || dialect.profile.is_some()
        } else {
            is_first && names(&MESSAGES) && cells().count() > 1
        };
        has(OP) && (has(CLIENT) || has(START)) || is_export
    })
}

/// Hands the CSV reader one line at a time, so that it never reads beyond a row.
struct Rows<'a, R> {
    input: R,
    events: &'a mut Events,
    /// The lines of the current row, and how many of their bytes have been handed over.
    text: String,
    taken: usize,
    /// The number of the last of these lines.
    line: u32,
    bytes: Vec<u8>,
}

impl<R: BufRead> Rows<'_, R> {
    fn add_line(&mut self) -> Result<(), String> {
        input::line(
            &mut self.input,
            &mut self.bytes,
            &mut self.events.history.memory,
        )?;
        self.line = self.line.saturating_add((!self.bytes.is_empty()).into());
        let line = self.events.plain(&self.bytes)?;
        let memory = &mut self.events.history.memory;
        input::require_for_values(&line, memory)?;
        self.text += &line;
        input::require_for_line(self.text.as_bytes(), memory)
    }
}

impl<R: BufRead> Read for Rows<'_, R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.taken == self.text.len() {
            self.add_line().map_err(io::Error::other)?;
        }
        let length = (&self.text.as_bytes()[self.taken..]).read(buffer)?;
        self.taken += length;
        Ok(length)
    }
}

/// Adds each row of a table. `header` is its first line, which has the number `line`.
pub(super) fn read(
    header: &str,
    input: impl BufRead,
    line: u32,
    delimiter: u8,
    events: &mut Events,
    dialect: &Dialect,
) -> Result<(), BadLine> {
    input::require_for_values(header, &mut events.history.memory).map_err(|why| (line, why))?;
    let mut reader = ReaderBuilder::new()
        .delimiter(delimiter)
        .has_headers(false)
        .flexible(true)
        .trim(Trim::All)
        .from_reader(Rows {
            input,
            events,
            text: header.to_owned(),
            taken: 0,
            line,
            bytes: Vec::new(),
        });
    let (mut header, mut row) = (None, StringRecord::new());
    while reader
        .read_record(&mut row)
        .map_err(|error| (reader.get_ref().line, error.to_string()))?
    {
        let rows = reader.get_mut();
        let written = rows.text.trim_start_matches('\n');
        let breaks = line_after(0, written.trim_suffix('\n').as_bytes());
        let first = rows.line.saturating_sub(breaks);
        if written.trim_end().contains('\n') && written.matches('"').count() % 2 == 1 {
            return Err((first, "a cell is missing its closing quote".to_owned()));
        }
        rows.text.drain(..std::mem::take(&mut rows.taken));
        let header = header.get_or_insert_with(|| row.clone());
        if row.iter().skip(header.len()).any(|it| !it.is_empty()) {
            return Err((
                first,
                format!(
                    "the row has {} cells and the header {}; quote the cells that contain {:?}",
                    row.len(),
                    header.len(),
                    char::from(delimiter)
                ),
            ));
        }
        // Exports that were joined repeat the header.
        if row != *header && row.iter().any(|it| !it.is_empty()) {
            let cells = header.iter().zip(&row).filter(|it| !it.0.is_empty());
            let entry = |(key, cell)| (unquoted(key).into(), value(unquoted(cell), delimiter));
            rows.events
                .add(Entries(cells.map(entry).collect()), "", first, dialect)?;
        }
    }
    Ok(())
}

/// Spreadsheets use semicolons in the countries where `1.500` means 1500.
fn value(cell: &str, delimiter: u8) -> Scalar<'_> {
    let may_be_grouped = |(whole, rest): (&str, &str)| {
        matches!(whole.parse::<u16>(), Ok(1..1000))
            && rest.len() == 3
            && rest.parse::<u16>().is_ok()
    };
    if delimiter == b';' && cell.split_once('.').is_some_and(may_be_grouped) {
        Scalar::Defective(
            "a number whose point may separate thousands (export it without separators, or with commas between the cells)",
        )
    } else {
        Scalar::of_cell(cell.into())
    }
}

/// Removes the quotes that the CSV reader keeps if they follow a space.
fn unquoted(cell: &str) -> &str {
    cell.strip_circumfix('"', '"').unwrap_or(cell)
}
