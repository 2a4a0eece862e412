//! Reads lines and whole files within the limits on their size.

use std::io::{BufRead, Read};

use crate::memory::Memory;

const CHUNK: u64 = 1 << 20;
const LONGEST_LINE: usize = 256 << 20;

/// Replaces the buffer with the next line, which is empty at the end of the input.
pub(super) fn line(
    input: &mut impl BufRead,
    buffer: &mut Vec<u8>,
    memory: &mut Memory,
) -> Result<(), String> {
    buffer.clear();
    while input
        .take(CHUNK)
        .read_until(b'\n', buffer)
        .map_err(unreadable)?
        > 0
        && !buffer.ends_with(b"\n")
    {
        require_for_line(buffer, memory)?;
    }
    Ok(())
}

/// Checks that a line is not too long to be unwrapped.
pub(super) fn require_for_line(line: &[u8], memory: &mut Memory) -> Result<(), String> {
    if line.len() > LONGEST_LINE {
        return Err(format!(
            "the line is longer than {} MiB; write one event on each line",
            LONGEST_LINE >> 20
        ));
    }
    // Each level of nesting is copied when it is unwrapped.
    memory.require(line.len().saturating_mul(12))
}

/// Appends the rest of the input.
pub(super) fn rest(
    input: &mut impl Read,
    buffer: &mut Vec<u8>,
    memory: &mut Memory,
) -> Result<(), String> {
    while input.take(CHUNK).read_to_end(buffer).map_err(unreadable)? > 0 {
        memory.require(buffer.len().saturating_mul(4))?;
    }
    Ok(())
}

/// Checks that there is room for a parser that stores every value of a line.
pub(super) fn require_for_values(text: &str, memory: &mut Memory) -> Result<(), String> {
    let longest = text.lines().map(str::len).max().unwrap_or(0);
    memory.require(longest.saturating_mul(48))
}

fn unreadable(error: std::io::Error) -> String {
    format!("cannot read the line: {error}")
}
