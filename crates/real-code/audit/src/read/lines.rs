//! Numbers the lines of a file, and joins those that a container runtime has split.
//!
//! A runtime that follows the Container Runtime Interface (CRI) of Kubernetes writes a long line in several *parts*. The parts of
//! `stdout` and `stderr` can be interleaved, so each of these *streams* is joined separately.

use std::collections::BTreeMap;
use std::io::BufRead;

use super::input;
use crate::memory::Memory;

#[derive(Default)]
pub(super) struct Lines {
    /// The number of lines that have been read.
    pub(super) count: u32,
    /// For each stream, the number and the text of its unfinished line.
    partial: BTreeMap<&'static str, (u32, Vec<u8>)>,
}

/// One part of a line in the CRI format: `TIME stdout P text`. The last part has `F` in place of `P`. The `header` is everything
/// before the text.
struct Part<'a> {
    stream: &'static str,
    is_last: bool,
    header: &'a [u8],
    text: &'a [u8],
}

impl Lines {
    /// Replaces the buffer with the next whole line, and returns the line number of its first part. Returns `None` at the end of the
    /// file.
    pub(super) fn read(
        &mut self,
        input: &mut impl BufRead,
        buffer: &mut Vec<u8>,
        memory: &mut Memory,
    ) -> Result<Option<u32>, String> {
        loop {
            self.count =
                (self.count.checked_add(1)).ok_or("the file has too many lines; split it")?;
            input::line(input, buffer, memory)?;
            let whole = match Part::of(buffer) {
                // At the end of the file, each call returns one of the lines that are still unfinished.
                None if buffer.is_empty() => self.partial.pop_first().map(|(_, line)| line),
                None => return Ok(Some(self.count)),
                Some(part) => {
                    let (_, text) = self
                        .partial
                        .entry(part.stream)
                        .or_insert_with(|| (self.count, part.header.to_vec()));
                    text.extend(part.text);
                    input::require_for_line(text, memory)?;
                    if !part.is_last {
                        text.pop_if(|it| *it == b'\n');
                        continue;
                    }
                    self.partial.remove(part.stream)
                }
            };
            return Ok(whole.map(|(number, text)| {
                *buffer = text;
                number
            }));
        }
    }
}

impl Part<'_> {
    fn of(line: &[u8]) -> Option<Part<'_>> {
        line.first().filter(|it| it.is_ascii_digit())?;
        let mut words = line.splitn(4, |it| *it == b' ');
        let stream = words.nth(1)?;
        let stream = ["stdout", "stderr"]
            .into_iter()
            .find(|it| it.as_bytes() == stream)?;
        let is_last = match words.next()?.trim_ascii_end() {
            b"F" => true,
            b"P" => false,
            _ => return None,
        };
        let (header, text) = line.split_at(line.len() - words.next().map_or(0, <[u8]>::len));
        Some(Part {
            stream,
            is_last,
            header,
            text,
        })
    }
}
