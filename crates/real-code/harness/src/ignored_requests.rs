//! The handshakes and heartbeats of a server file, which get no faults and are no renewals.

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
    /// Whether a request gets faults after all, if an entry may match only its data.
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

    /// In a protocol of lines, a command can follow a heartbeat at once.
    fn commands<'a>(&self, bytes: &'a [u8]) -> impl Iterator<Item = &'a [u8]> + use<'a> {
        let has_lines = self.has_lines && bytes.ends_with(b"\n");
        bytes.split_inclusive(move |it| has_lines && *it == b'\n')
    }

    pub(crate) fn matches(&self, bytes: &[u8]) -> bool {
        self.commands(bytes)
            .all(|command| self.entries.iter().any(|it| it.pattern.is_match(command)))
    }

    /// Whether each command has an entry that matches at its start, and not somewhere within it, as `PING` does in
    /// `SET SHIPPING`. Behind padding, such an entry matches where the command starts, or not at all. `^.*PING` does neither.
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

    /// Removes the entries because of which this request is ignored, if it is.
    pub(crate) fn stop_ignoring(&mut self, bytes: &[u8]) {
        if self.matches(bytes) {
            for command in self.commands(bytes) {
                self.entries.retain(|it| !it.pattern.is_match(command));
            }
        }
    }
}
