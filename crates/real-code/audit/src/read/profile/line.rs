//! Gives the rules of a profile access to the messages, fields and times of one log line.
//!
//! A *profile* is a set of rules that turn a library's own log into events. A *collector*, such as Docker or journald, can *wrap* a
//! line: it puts the line into a message field and adds its own fields. This can happen several times. By now the line has been
//! unwrapped into a flat list of fields. Each field has a *path*, which joins the keys around it with dots.

use std::borrow::Cow;

use super::source::{self, Source};
use crate::read::entries::{Entries, Scalar};
use crate::read::names::{MESSAGES, TIMES, is_named};

/// The fields in which collectors name the process, with the most specific first.
const SOURCES: [&str; 10] = [
    "pod",
    "pod_name",
    "podName",
    "logStreamName",
    "logStream",
    "instance",
    "hostname",
    "host",
    "container_name",
    "container",
];

/// The fields in which collectors name the process's container or service.
const UNITS: [&str; 5] = [
    "container_name",
    "containerName",
    "container",
    "systemd_unit",
    "syslog_identifier",
];

/// The fields that may hold the zone of the line's time.
const ZONES: [&str; 4] = ["tz", "timezone", "time_zone", "utc_offset"];

const LOG4J_SECONDS: &str = "instant.epochSecond";

pub(in crate::read) struct Line<'a> {
    /// The line as it is written, unless it is only JSON or a row of a table.
    pub(super) text: &'a str,
    entries: &'a Entries<'a>,
    /// The wrapped messages, from the innermost.
    wrapped: Vec<&'a str>,
}

/// The fields that one logger or collector has put around a message.
#[derive(Default)]
pub(super) struct Wrapper<'a> {
    /// The text before the fields, if another wrapper holds it.
    pub(super) prefix: &'a str,
    /// The values whose names are those of times.
    pub(super) times: Vec<Cow<'a, str>>,
    pub(super) others: Vec<&'a Scalar<'a>>,
}

impl<'a> Line<'a> {
    pub(in crate::read) fn new(text: &'a str, entries: &'a Entries<'a>) -> Line<'a> {
        let wrapped = entries
            .0
            .iter()
            .rev()
            .filter_map(|(path, value)| match value {
                Scalar::Text(text) if is_named(path, &MESSAGES) && !text.starts_with("{\"") => {
                    Some(&**text)
                }
                _ => None,
            });
        let is_json = text.starts_with('{') && text.ends_with('}');
        Line {
            text: if is_json { "" } else { text },
            entries,
            wrapped: wrapped.collect(),
        }
    }

    pub(super) fn messages(&self) -> impl Iterator<Item = &'a str> {
        self.wrapped.iter().copied().chain([self.text])
    }

    /// The outermost field whose path ends with this one.
    pub(super) fn field(&self, path: &str) -> Option<Cow<'a, str>> {
        let fits = |key: &str| {
            key.strip_suffix(path)
                .is_some_and(|it| it.is_empty() || it.ends_with('.'))
        };
        self.entries
            .0
            .iter()
            .find(|it| fits(&it.0))
            .map(|it| it.1.text())
    }

    /// The fields that may hold the times of the wrappers, from the innermost.
    pub(super) fn times(&self) -> impl Iterator<Item = Cow<'a, str>> {
        let Entries(all) = self.entries;
        // A time in the innermost message is only quoted.
        let is_own = |path: &str| depth(path) == 0 || depth(path) <= self.deepest_message();
        let fields = all
            .iter()
            .rev()
            .filter(move |(path, _)| is_named(path, &TIMES) && is_own(path));
        let log4j = self.field(LOG4J_SECONDS).and_then(|seconds| {
            Some(format!("{seconds}.{:0>9}", self.field("instant.nanoOfSecond")?).into())
        });
        log4j.into_iter().chain(fields.map(|it| it.1.text()))
    }

    pub(super) fn has_zone_field(&self) -> bool {
        let Entries(fields) = self.entries;
        fields.iter().any(|(path, _)| is_named(path, &ZONES))
    }

    fn deepest_message(&self) -> usize {
        let Entries(fields) = self.entries;
        let messages = fields.iter().filter(|(path, _)| is_named(path, &MESSAGES));
        messages.map(|(path, _)| depth(path)).max().unwrap_or(0)
    }

    /// Returns the wrappers of the line, beginning with the innermost.
    pub(super) fn wrappers(&self) -> impl Iterator<Item = Wrapper<'a>> {
        let Entries(fields) = self.entries;
        let deepest = self.deepest_message();
        let mut all = Vec::from_iter((0..=deepest).map(|_| Wrapper::default()));
        for (path, value) in fields {
            match (depth(path), value) {
                (level, _) if level > deepest => {}
                (_, Scalar::Object(_)) => {}
                (level, Scalar::Text(text)) if is_named(path, &MESSAGES) => {
                    if let Some(inner) = all.get_mut(level + 1) {
                        inner.prefix = text.split(['{', '=']).next().unwrap_or_default();
                    }
                }
                (level, _) if is_named(path, &TIMES) || path.ends_with(LOG4J_SECONDS) => {
                    all[level].times.push(value.text());
                }
                (level, _) => all[level].others.push(value),
            }
        }
        all.into_iter().rev()
    }

    /// The innermost message that is the value of a field.
    pub(super) fn wrapped_message(&self) -> Option<&'a str> {
        self.wrapped.first().copied()
    }

    /// The text before the line's JSON, or before the fields that wrap its message.
    pub(super) fn outer_text(&self) -> &'a str {
        let end = match self.wrapped_message() {
            Some(_) => self.text.find(['{', '=']),
            None => self.text.find("{\""),
        };
        &self.text[..end.unwrap_or(self.text.len())]
    }

    /// The process that a collector names. `prefix` is the text before the message.
    pub(super) fn source(&self, prefix: &'a str) -> Option<Source<Cow<'a, str>>> {
        let outer = if self.wrapped.is_empty() {
            prefix
        } else {
            self.text
        };
        source::of_prefix(outer).or_else(|| {
            // In a line that is not wrapped, the fields describe what the line is about, and not the process that wrote it.
            self.wrapped.first()?;
            Some(Source {
                name: self.label(&SOURCES)?,
                unit: self.label(&UNITS),
                pid: self.field("_PID").and_then(|it| it.parse().ok()),
            })
        })
    }

    fn label(&self, names: &[&str]) -> Option<Cow<'a, str>> {
        names.iter().find_map(|name| {
            let fields = self.entries.0.iter();
            fields
                .filter(|(path, _)| is_named(path.trim_suffix(".name"), &[name]))
                .find_map(|it| it.1.word())
        })
    }
}

/// The number of messages around a field.
fn depth(path: &str) -> usize {
    let parents = path.rsplit('.').skip(1);
    parents.filter(|key| is_named(key, &MESSAGES)).count()
}
