//! Rejects a file of binary data, but accepts text in an unknown encoding and text with a few stray bytes.
//!
//! The lines have already been decoded, so each byte that is not valid UTF-8 appears as the replacement character U+FFFD.

use crate::stamp;

const NOT_TEXT: &str = "the line is binary data; unpack the file, or remove the data";
const LOST_LINES: &str = "the line has a run of NUL bytes, which a crash leaves in place of lost \
     lines; remove the line to audit the rest";

/// Lines count as binary data if they exceed both this limit and the next limit. About two fifths of random bytes are not UTF-8, and
/// a tenth are control characters. Text in another encoding does not have such control characters.
const MOST_INVALID: usize = 24;
const MOST_CONTROLS: usize = 2;
/// A valid line counts as text only from this length, because a shorter run of random bytes can be valid by chance.
const SHORTEST_TEXT: usize = 12;

/// Counts the invalid bytes and the control characters of a file since the last line that was clearly text.
#[derive(Debug, Default)]
pub(super) struct Garbled {
    invalid: usize,
    controls: usize,
    /// Whether any line so far was clearly text.
    has_text: bool,
}

impl Garbled {
    /// Examines the next line, and returns whether it has bytes that are not UTF-8. Fails if the line is binary data, or shows that
    /// lines were lost.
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
        // A line is clearly text if it is valid and long enough. It is also text if a time of day precedes its first invalid byte,
        // because a logger can print any bytes after its header.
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

    /// Rejects a file that has invalid bytes and no line that is clearly text. This is for files in which no lock event was found.
    pub(super) fn require_text(&self) -> Result<(), String> {
        if !self.has_text && self.invalid > 0 {
            return Err(NOT_TEXT.to_owned());
        }
        Ok(())
    }
}
