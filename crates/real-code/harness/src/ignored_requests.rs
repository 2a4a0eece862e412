//! Recognises the requests that a server file tells the test to ignore, such as handshakes and heartbeats.
//!
//! A *server file* describes a lock server for which `fencepost test` has no built-in support. Each of its `ignored-requests` and
//! `ignored-patterns` is one *entry* here. The test does not inject faults at an ignored request, and does not count it as a renewal
//! of the lock. A match is *loose* if the entry may match only the data of a request, as `PING` does in `SET SHIPPING`.

use regex::bytes::{Regex, RegexBuilder};

#[derive(Clone, Debug)]
struct Entry {
    name: String,
    pattern: Regex,
}

impl PartialEq for Entry {
    fn eq(&self, other: &Entry) -> bool {
        self.name == other.name && self.pattern.as_str() == other.pattern.as_str()
    }
}

impl Eq for Entry {}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct IgnoredRequests {
    entries: Vec<Entry>,
    /// Whether a message that ends with a newline has a command on each line.
    pub(crate) has_lines: bool,
    /// Whether a request gets faults after all if its match is loose.
    pub(crate) excludes_loose_matches: bool,
}

impl IgnoredRequests {
    /// Adds a regular expression over bytes, in which `.` is any byte.
    pub(crate) fn add(&mut self, name: &str, pattern: &str) -> Result<(), String> {
        let pattern = RegexBuilder::new(pattern)
            .unicode(false)
            .dot_matches_new_line(true)
            .build()
            .map_err(|error| {
                let error = error.to_string();
                let reason = error.rsplit("error: ").next().unwrap_or_default();
                format!("is not a valid regular expression: {reason}")
            })?;
        self.entries.push(Entry {
            name: name.to_owned(),
            pattern,
        });
        Ok(())
    }

    pub(crate) fn names(&self) -> Vec<String> {
        self.entries.iter().map(|it| it.name.clone()).collect()
    }

    /// Splits a message into its commands. In a protocol of lines, a real command can follow a heartbeat in the same message.
    fn commands<'a>(&self, bytes: &'a [u8]) -> impl Iterator<Item = &'a [u8]> + use<'a> {
        let has_lines = self.has_lines && bytes.ends_with(b"\n");
        bytes.split_inclusive(move |it| has_lines && *it == b'\n')
    }

    /// Whether every command of the message matches an entry.
    pub(crate) fn matches(&self, bytes: &[u8]) -> bool {
        self.commands(bytes)
            .all(|command| self.entries.iter().any(|it| it.pattern.is_match(command)))
    }

    /// Whether each command has an entry that matches at the start of the command, so that the match is not loose.
    ///
    /// To find that out, the entry is tried again with padding before the command. It must then match exactly where the command
    /// starts, or not at all if it is anchored with `^`. A pattern such as `^.*PING` matches from the start of the padding, and so
    /// counts as loose.
    pub(crate) fn matches_from_start(&self, bytes: &[u8]) -> bool {
        const PADDING: &[u8] = &[b'~'; 64];
        self.commands(bytes).all(|command| {
            let padded = [PADDING, command].concat();
            self.entries.iter().any(|Entry { pattern, .. }| {
                let start = pattern.find(&padded).map(|it| it.start());
                pattern.is_match(command) && start.is_none_or(|it| it == PADDING.len())
            })
        })
    }

    /// If this request is ignored, removes all entries that match it.
    pub(crate) fn stop_ignoring(&mut self, bytes: &[u8]) {
        if self.matches(bytes) {
            for command in self.commands(bytes) {
                self.entries.retain(|it| !it.pattern.is_match(command));
            }
        }
    }
}
