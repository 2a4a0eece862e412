//! Reads one JSON value from a log, and words its errors for the user. A `BadLine` is the number of a line with a message about it.

use serde::Deserialize;

use super::BadLine;

/// The number of the line on which `text` ends, if it starts on the line with the number `line`.
pub(super) fn line_after(line: u32, text: &[u8]) -> u32 {
    let breaks = text.iter().filter(|it| **it == b'\n');
    breaks.fold(line, |line, _| line.saturating_add(1))
}

/// Reads the first value of `text`, which starts on the line with the number `line`. Returns the value and the offset of its end in
/// bytes.
pub(super) fn read_json<'a, T: Deserialize<'a>>(
    text: &'a str,
    line: u32,
) -> Result<(T, usize), BadLine> {
    let mut values = serde_json::Deserializer::from_str(text).into_iter();
    match values.next() {
        Some(Ok(value)) => Ok((value, values.byte_offset())),
        Some(Err(error)) => Err(json_error(line, &error)),
        None => Err((line, "expected a JSON object".to_owned())),
    }
}

/// The error of a value that begins on a line.
pub(super) fn json_error(line: u32, error: &serde_json::Error) -> BadLine {
    let text = error.to_string();
    let why = text.rsplit_once(" at line ").map_or(&*text, |it| it.0);
    let place = match error.line() {
        ..=1 => format!("at column {}", error.column()),
        2 => "on the next line".to_owned(),
        later => format!("{} lines below", later - 1),
    };
    let message = match error.classify() {
        serde_json::error::Category::Data => why.to_owned(),
        _ if error.is_eof() => "the line is cut off; complete or remove it".to_owned(),
        _ => format!("not valid JSON: {why} {place}; each line must be one JSON object"),
    };
    (line, message)
}
