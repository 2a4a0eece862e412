//! Caches what the beginning of a log line says, so that most lines of a long log need not be parsed in full.
//!
//! Most lines are not about the lock, and begin like an earlier line apart from the minutes and seconds. A line's *header* is its
//! text up to the second word after its time. Lines with the same header have the same hour, log and process, unless the rest of the
//! line contains something that changes them, which `exceptions` matches.

use std::collections::HashMap;

use foldhash::fast::FixedState;

use crate::read::names::{MESSAGES, TIMES};
use crate::stamp::{self, CLOCK_LENGTH, Stamp};
use crate::time::{MINUTE, Nanos, SECOND};

const HOUR: Nanos = 60 * MINUTE;
/// The cache is emptied when it reaches this size. A header includes its hour, so old headers are of no use.
const MOST_HEADERS: usize = 4096;
const LONGEST_HEADER: usize = 256;

/// A pattern for what can change the meaning of a line after its header.
pub(super) fn exceptions() -> String {
    let keys = [&MESSAGES[..], &TIMES, &["op", "result", "epochSecond"]].concat();
    let field = format!(
        r#"(?:^|[^a-zA-Z])(?i-u:{})[-_ ]*(?:=|\\*["']\s*:)"#,
        keys.join("|")
    );
    let second_time = ":[0-9]{2}:[0-9]{2}.*:[0-9]{2}:[0-9]{2}";
    // These are the prefixes of `source` that can stand anywhere.
    let process = r#"\[[0-9]+\]:|^(?:[^.]|\.[^g]|\.g[^o]|\.go[^:])*\.?[{ ]pod=""#;
    let no_break_space = "\u{a0}";
    [&field, second_time, process, no_break_space].join("|")
}

/// What a header says of its line.
#[derive(Clone, Copy, Debug)]
pub(super) struct Header {
    pub(super) time: Stamp,
    pub(super) log: usize,
    pub(super) pid: Option<u32>,
}

/// The headers of one file, each with the start of its hour.
#[derive(Debug, Default)]
pub(super) struct Headers {
    known: HashMap<Box<[u8]>, Header, FixedState>,
    /// The key of the latest line.
    key: Vec<u8>,
}

impl Headers {
    /// The header of a line, if it is known. That is valid only if the line has none of the [`exceptions`].
    pub(super) fn get(&mut self, text: &str) -> Option<Header> {
        if self.known.is_empty() {
            return None;
        }
        let (since_hour, _) = self.read(text)?;
        let mut header = *self.known.get(&self.key[..])?;
        header.time.local += since_hour;
        Some(header)
    }

    /// Remembers the header of a line that has none of the [`exceptions`].
    pub(super) fn insert(&mut self, text: &str, mut header: Header) {
        let Some((since_hour, last_word)) = self.read(text) else {
            return;
        };
        header.time.local -= since_hour;
        // The word after a timestamp shows that it ends there.
        let mut stamps = stamp::in_text(text, None);
        if header.time.local % HOUR == 0
            && stamps
                .next()
                .is_some_and(|(place, _)| place.end < last_word)
        {
            if self.known.len() == MOST_HEADERS {
                self.known.clear();
            }
            self.known.insert(self.key[..].into(), header);
        }
    }

    /// Sets the key to the line up to the second word after its time, without the minutes and seconds. Returns the time since the
    /// start of the hour, and the offset of that second word.
    fn read(&mut self, text: &str) -> Option<(Nanos, usize)> {
        let bytes = &text.as_bytes()[..text.len().min(LONGEST_HEADER)];
        let clock = stamp::clocks(text).next()?;
        let number = |digits: &[u8]| {
            digits
                .iter()
                .fold(0, |sum, digit| 10 * sum + Nanos::from(digit - b'0'))
        };
        let mut end = clock + CLOCK_LENGTH;
        let [minutes, seconds] = [bytes.get(clock + 3..clock + 5)?, bytes.get(clock + 6..end)?];
        let mut since_hour = number(minutes) * MINUTE + number(seconds) * SECOND;
        self.key.clear();
        self.key.extend_from_slice(&bytes[..clock + 3]);
        if let [point @ (b'.' | b','), rest @ ..] = &bytes[end..] {
            let digits = rest
                .iter()
                .take(9)
                .take_while(|byte| byte.is_ascii_digit())
                .count();
            let places = u8::try_from(digits).ok()?;
            since_hour += number(&rest[..digits]) * 10_i64.pow(9 - u32::from(places));
            self.key.extend([*point, places]);
            end += 1 + digits;
        }
        let (from, mut word) = (end, end);
        end += bytes[end..].iter().position(u8::is_ascii_whitespace)?;
        for _ in 0..2 {
            word = end
                + bytes[end..]
                    .iter()
                    .position(|byte| !byte.is_ascii_whitespace())?;
            end = word + bytes[word..].iter().position(u8::is_ascii_whitespace)?;
        }
        self.key.extend_from_slice(&bytes[from..end]);
        // What follows `host service:` decides whether these name a process.
        (bytes[end - 1] != b':').then_some((since_hour, word))
    }
}
