//! Splits a document into its values, each with the line on which it begins.
//!
//! A *document* is a file of JSON or EDN values that is not simply one event on each line. *EDN* is Clojure's data format, in which
//! the testing tool Jepsen writes its histories. An *operation* is one entry of such a history. This module also reads operations
//! from Jepsen's text log.

use clojure_reader::edn::{self, Edn};
use clojure_reader::error::Code;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::{Value, json};

use super::json::{line_after, read_json};
use super::{BadLine, clojure, jepsen, joined};

/// The loggers of the operations in Jepsen's text log, in older and newer versions.
const LOGGERS: [&str; 2] = ["jepsen.util", "jepsen.print"];

/// Whether the first line of a file, apart from comments, begins a document: either EDN, or JSON that is not one event on each line.
pub(super) fn begins_document(line: &str) -> bool {
    let values = Values::new(line, 1);
    let begins_value = values.rest.starts_with('{') || values.is_edn();
    match values.closer {
        Some(closer) => begins_value || values.rest.trim_start_matches(closer).is_empty(),
        None if !begins_value || values.is_edn() => begins_value,
        None => match read_json(line, 1) {
            Ok((first, length)) => {
                jepsen::is_operation(&first) || line[length..].trim_start().starts_with([',', '{'])
            }
            Err(_) => serde_json::from_str::<IgnoredAny>(line).is_err_and(|it| it.is_eof()),
        },
    }
}

/// A sequence of values, which may be in one pair of brackets.
#[derive(Clone, Copy)]
pub(super) struct Values<'a> {
    rest: &'a str,
    line: u32,
    /// The bracket that is still to come.
    closer: Option<char>,
}

impl<'a> Values<'a> {
    pub(super) fn new(text: &'a str, line: u32) -> Values<'a> {
        let mut values = Values {
            rest: text,
            line,
            closer: None,
        };
        values.advance(0);
        values.closer = match values.rest.chars().next() {
            Some('[') => Some(']'),
            Some('(') => Some(')'),
            _ => return values,
        };
        values.advance(1);
        values
    }

    pub(super) fn is_edn(&self) -> bool {
        let key = self.rest.strip_prefix('{').map(str::trim_start);
        self.rest.starts_with("#jepsen") || key.is_some_and(|it| it.starts_with(':'))
    }

    /// Passes on each operation of a Jepsen history, as JSON.
    pub(super) fn each_operation(
        self,
        mut add: impl FnMut(Value, u32) -> Result<(), BadLine>,
    ) -> Result<(), BadLine> {
        let add = |value, _: &str, line| add(value, line);
        if !self.is_edn() {
            return self.each_json(add);
        }
        let rest = &clojure::to_edn(self.rest, self.line)?;
        Values { rest, ..self }.each(read_edn, add)
    }

    pub(super) fn starts_with_jepsen(&self) -> bool {
        read_json(self.rest, self.line).is_ok_and(|it| jepsen::is_operation(&it.0))
    }

    pub(super) fn each_json<T: Deserialize<'a>>(
        self,
        add: impl FnMut(T, &'a str, u32) -> Result<(), BadLine>,
    ) -> Result<(), BadLine> {
        self.each(read_json, add)
    }

    /// `read` returns the first value of a text, and its length. `add` gets each value with its text and line.
    fn each<T>(
        mut self,
        read: impl Fn(&'a str, u32) -> Result<(T, usize), BadLine>,
        mut add: impl FnMut(T, &'a str, u32) -> Result<(), BadLine>,
    ) -> Result<(), BadLine> {
        while !self.rest.is_empty() {
            if self
                .closer
                .take_if(|it| self.rest.starts_with(*it))
                .is_some()
            {
                self.advance(1);
                continue;
            }
            let (value, length) = read(self.rest, self.line)?;
            add(value, &self.rest[..length], self.line)?;
            self.advance(length);
        }
        match self.closer {
            Some(closer) => Err((self.line, format!("the file ends before its `{closer}`"))),
            None => Ok(()),
        }
    }

    /// Skips some bytes, and the separators and EDN comments after them.
    fn advance(&mut self, length: usize) {
        let is_separator = |it: char| it.is_whitespace() || it == ',';
        let mut rest = self.rest[length..].trim_start_matches(is_separator);
        while rest.starts_with(';') {
            let next_line = rest.split_once('\n').map_or("", |it| it.1);
            rest = next_line.trim_start_matches(is_separator);
        }
        if !rest.is_empty() {
            let skipped = &self.rest.as_bytes()[..self.rest.len() - rest.len()];
            self.line = line_after(self.line, skipped);
        }
        self.rest = rest;
    }
}

fn read_edn(text: &str, line: u32) -> Result<(Value, usize), BadLine> {
    match edn::read(text) {
        Ok((value, rest)) => Ok((to_json(&value, 4), text.len() - rest.len())),
        Err(error) => {
            let why = match error.code {
                Code::UnexpectedEOF => "it is cut off",
                Code::UnmatchedDelimiter(_) => "its brackets do not match",
                Code::HashMapDuplicateKey | Code::SetDuplicateKey => "it repeats a key",
                _ => "it has a malformed value",
            };
            Err((line, format!("the operation is not valid EDN: {why}")))
        }
    }
}

/// Converts the outer `levels` of a value, which hold all that the import reads. Deeper collections become null.
fn to_json(value: &Edn<'_>, levels: u8) -> Value {
    let inner = |value| to_json(value, levels - 1);
    match value {
        Edn::Key(text) | Edn::Str(text) | Edn::Symbol(text) => json!(text.trim_start_matches(':')),
        Edn::Bool(value) => json!(value),
        Edn::Int(number) => json!(number),
        Edn::Double(number) => json!(number.0),
        _ if levels == 0 => Value::Null,
        Edn::Tagged(_, value) => inner(value),
        Edn::Vector(items) => items.iter().map(inner).collect(),
        Edn::Map(entries) => (entries.iter())
            .filter_map(|(key, value)| match key {
                Edn::Key(key) => Some((key.trim_start_matches(':'), inner(value))),
                _ => None,
            })
            .collect(),
        _ => Value::Null,
    }
}

/// The operation in a line such as `3 :ok :acquire nil`, alone or after the name of a logger.
fn operation_text(line: &str) -> Option<&str> {
    let logged = LOGGERS.iter().find_map(|it| line.split_once(it));
    let text = logged
        .map_or(line, |it| it.1)
        .trim_start_matches([' ', '-', ':']);
    let mut words = text.split_whitespace();
    let (process, kind) = (words.next()?, words.next()?);
    let is_process = process == "nemesis" || process.parse::<i64>().is_ok();
    let is_jepsen = logged.is_some() || words.next()?.starts_with(':');
    (is_process && is_jepsen && is_kind(kind.trim_start_matches(':'))).then_some(text)
}

fn is_kind(word: &str) -> bool {
    matches!(word, "invoke" | "ok" | "fail" | "info")
}

/// Reads the operation in a line of Jepsen's text log, if it has one.
pub(super) fn log_operation(text: &str, line: u32) -> Result<Option<Value>, BadLine> {
    let Some(text) = operation_text(text) else {
        return Ok(None);
    };
    let text = clojure::to_edn(text, line)?;
    let words = text.split_whitespace().skip(2);
    // If another process, kind and function follow, two lines have been joined.
    let mut later = words.clone().zip(words.clone().skip(1)).zip(words.skip(2));
    if later.any(|((process, kind), function)| {
        process.ends_with(|last: char| last.is_ascii_digit())
            && kind.strip_prefix(':').is_some_and(is_kind)
            && function.starts_with(':')
    }) {
        return Err((line, joined::RUNS_ON.to_owned()));
    }
    let mut rest = text.as_str();
    let mut next = || {
        let (value, length) = read_edn(rest, 0).ok()?;
        rest = &rest[length..];
        Some(value)
    };
    let mut operation = || {
        let (process, kind, function) = (next()?, next()?, next()?);
        Some(json!({"process": process, "type": kind, "f": function, "value": next()}))
    };
    Ok(operation())
}
