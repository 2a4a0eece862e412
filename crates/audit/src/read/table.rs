//! CSV, as spreadsheets and databases export it.

use csv::{ReaderBuilder, StringRecord, Trim};

use super::BadLine;
use super::dialect::Dialect;
use super::entries::{Entries, Scalar};
use super::names::{CLIENT, OP, START};
use super::names::{MESSAGES, TIMES, is_named};
use super::syntax::line_after;

/// The delimiter, if the line is a header: it names `op`, and `client` or `start`. The header of a collector's export
/// names a message and, unless it is the first line, a time.
pub(super) fn delimiter(line: &str, is_first: bool, dialect: &Dialect) -> Option<u8> {
    b",;\t|".iter().copied().find(|delimiter| {
        let cells = || {
            line.split(char::from(*delimiter))
                .map(|it| unquoted(it.trim()).trim())
        };
        let has = |field| cells().any(|cell| dialect.fields(cell).any(|it| it == field));
        let names = |names: &[&str]| cells().any(|it| !it.contains(' ') && is_named(it, names));
        let is_export = match names(&TIMES) {
            true => names(&MESSAGES) || dialect.profile.is_some(),
            false => is_first && names(&MESSAGES) && cells().count() > 1,
        };
        has(OP) && (has(CLIENT) || has(START)) || is_export
    })
}

/// Passes on each row of a text that starts with its header.
pub(super) fn rows(
    text: &str,
    mut line: u32,
    delimiter: u8,
    mut add: impl FnMut(Entries<'_>, u32) -> Result<(), BadLine>,
) -> Result<(), BadLine> {
    let mut reader = ReaderBuilder::new()
        .delimiter(delimiter)
        .has_headers(false)
        .flexible(true)
        .trim(Trim::All)
        .from_reader(text.as_bytes());
    let (mut header, mut row, mut from) = (None, StringRecord::new(), 0);
    while reader
        .read_record(&mut row)
        .map_err(|it| (line, it.to_string()))?
    {
        // The reader's own line numbers point at the line breaks before a row.
        let to = usize::try_from(reader.position().byte()).unwrap_or(text.len());
        let written = text[from..to].trim_start_matches('\n');
        let first = line_after(line, &text.as_bytes()[from..to - written.len()]);
        (line, from) = (line_after(first, written.as_bytes()), to);
        if written.trim_end().contains('\n') && written.matches('"').count() % 2 == 1 {
            return Err((first, "a cell is missing its closing quote".to_owned()));
        }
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
            add(Entries(cells.map(entry).collect()), first)?;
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
    match delimiter == b';' && cell.split_once('.').is_some_and(may_be_grouped) {
        true => Scalar::Defective(
            "a number whose point may separate thousands (export it without separators, or with commas between the cells)",
        ),
        false => Scalar::of_cell(cell.into()),
    }
}

/// The reader keeps quotes that follow a space.
fn unquoted(cell: &str) -> &str {
    cell.strip_prefix('"')
        .and_then(|it| it.strip_suffix('"'))
        .unwrap_or(cell)
}
