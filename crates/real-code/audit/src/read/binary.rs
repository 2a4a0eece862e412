//! Tells binary data from text in an unknown encoding, and from a few stray bytes.

use crate::stamp;

const NOT_TEXT: &str = "the line is binary data; unpack the file, or remove the data";
const LOST_LINES: &str = "the line has a run of NUL bytes, which a crash leaves in place of lost \
     lines; remove the line to audit the rest";

/// About two fifths of random bytes are not UTF-8, and a tenth are control characters. Text in another encoding has none of these.
const MOST_INVALID: usize = 24;
const MOST_CONTROLS: usize = 2;
/// A shorter line can be valid by chance.
const SHORTEST_TEXT: usize = 12;

/// The lines of a file since the last that was text.
#[derive(Debug, Default)]
pub(super) struct Garbled {
    invalid: usize,
    controls: usize,
    has_text: bool,
}

impl Garbled {
    /// Returns whether the line has bytes that are not UTF-8.
    pub(super) fn add(&mut self, line: &str) -> Result<bool, String> {
        // Rotation by truncation leaves NUL bytes only at the start of a file.
        if self.has_text && line.contains("\0\0") {
            return Err(LOST_LINES.to_owned());
        }
        self.invalid += usize::from(line.starts_with('\0'));
        let line = line.trim_start_matches('\0');
        let first = (!line.is_ascii())
            .then(|| line.find(char::REPLACEMENT_CHARACTER))
            .flatten();
        // A logger can print any bytes after its header.
        if first.map_or(line.len() >= SHORTEST_TEXT, |at| {
            stamp::clocks(&line[..at]).next().is_some()
        }) {
            *self = Garbled {
                has_text: true,
                ..Garbled::default()
            };
            return Ok(first.is_some());
        }
        let is_control = |byte: &u8| byte.is_ascii_control() && !b"\t\n\x1b".contains(byte);
        self.invalid += line.matches(char::REPLACEMENT_CHARACTER).count();
        self.controls += line.bytes().filter(is_control).count();
        if self.invalid > MOST_INVALID && self.controls > MOST_CONTROLS {
            return Err(NOT_TEXT.to_owned());
        }
        Ok(first.is_some())
    }

    /// Refuses a file without a lock event, if none of its lines is text.
    pub(super) fn require_text(&self) -> Result<(), String> {
        if !self.has_text && self.invalid > 0 {
            return Err(NOT_TEXT.to_owned());
        }
        Ok(())
    }
}
