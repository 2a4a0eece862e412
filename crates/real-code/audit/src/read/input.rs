//! Turns a file into text, and reads its lines within the limits on their size.

use std::io::{self, BufRead, BufReader};

use encoding_rs_io::DecodeReaderBytesBuilder;

use super::compression;
use crate::memory::Memory;

const LONGEST_LINE: usize = 256 << 20;

/// The file as valid UTF-8. An invalid byte becomes U+FFFD, which is an error only in the fields of an event.
pub(super) fn text<'a>(file: impl BufRead + 'a) -> io::Result<impl BufRead + 'a> {
    let decoder = DecodeReaderBytesBuilder::new()
        .encoding(Some(encoding_rs::UTF_8))
        .bom_override(true)
        .build(compression::unpacked(file)?);
    Ok(BufReader::new(decoder))
}

/// Replaces the buffer with the next line, which is empty at the end of the input. Each kind of line end becomes a newline.
pub(super) fn line(
    input: &mut impl BufRead,
    buffer: &mut Vec<u8>,
    memory: &mut Memory,
) -> Result<(), String> {
    buffer.clear();
    while let chunk @ [_, ..] = input.fill_buf().map_err(unreadable)? {
        let end = memchr::memchr2(b'\n', b'\r', chunk);
        let length = end.map_or(chunk.len(), |end| end + 1);
        buffer.extend_from_slice(&chunk[..length]);
        input.consume(length);
        if end.is_some() {
            break;
        }
        require_for_line(buffer, memory)?;
    }
    if buffer.pop_if(|last| *last == b'\r').is_some() {
        buffer.push(b'\n');
        let is_crlf = input.fill_buf().map_err(unreadable)?.starts_with(b"\n");
        input.consume(is_crlf.into());
    }
    require_text(buffer)
}

/// Rejects a line with three or more separate runs of NUL bytes. No pattern could match such a line, so it would otherwise be
/// mistaken for a line that is not about the lock. Two runs are allowed, because a truncation leaves a run at the start of an
/// ordinary log, and a message can have a stray NUL byte.
fn require_text(line: &[u8]) -> Result<(), String> {
    let mut runs = memchr::memchr_iter(0, line).filter(|at| line.get(at + 1) != Some(&0));
    if runs.nth(2).is_some() {
        let cause = "like UTF-16 without a byte order mark, UTF-32 or binary data";
        return Err(format!(
            "the line has NUL bytes, {cause}; save the file as UTF-8"
        ));
    }
    Ok(())
}

/// The text of bytes that come from [`text`].
pub(super) fn as_str(bytes: &[u8]) -> &str {
    str::from_utf8(bytes).expect("the decoder writes UTF-8, and lines end between characters")
}

/// Checks that a line is not too long, and that there is enough memory to *unwrap* it, which means to take it out of the JSON in
/// which log collectors have wrapped it.
pub(super) fn require_for_line(line: &[u8], memory: &mut Memory) -> Result<(), String> {
    if line.len() > LONGEST_LINE {
        return Err(format!(
            "the line is longer than {} MiB; write one event on each line",
            LONGEST_LINE >> 20
        ));
    }
    // Each level of nesting is copied when it is unwrapped. The factor is an estimate of the bytes needed for each byte of the line.
    memory.require(line.len().saturating_mul(12))
}

/// Checks that there is room for a parser that stores every value of a line.
pub(super) fn require_for_values(text: &str, memory: &mut Memory) -> Result<(), String> {
    let longest = text.lines().map(str::len).max().unwrap_or(0);
    // The factor is an estimate of the bytes that such a parser needs for each byte of text.
    memory.require(longest.saturating_mul(48))
}

fn unreadable(error: io::Error) -> String {
    format!("cannot read the line: {error}")
}
