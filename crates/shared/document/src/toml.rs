//! Parses TOML into a document tree with the location of every key and value.

use std::sync::Arc;

use toml::Spanned;
use toml::de::{DeTable, DeValue, Error};

use crate::SpecError;
use crate::collections::OrderBy;
use crate::node::{Entry, Node, Table, Value};
use crate::text::{Location, SourceText};
use crate::toml_tokens::{Invalid, normalised, without_lone_keys};

/// If there are more syntax errors than this, they probably have a common cause, so only the first error is reported.
const MAX_RECOVERED: usize = 60;

/// The tree of a whole file.
///
/// # Errors
/// If the text is not TOML.
pub fn parse(text: &Arc<SourceText>) -> Result<Node, SpecError> {
    let content = normalised(&text.content);
    let spanned = DeTable::parse(&content).map_err(|error| syntax(text, 0, &content, &error))?;
    let converter = Converter { text, offset: 0 };
    Ok(converter.node(spanned.span(), DeValue::Table(spanned.into_inner())))
}

/// What can be read of a text that may have syntax errors.
#[derive(Debug)]
pub struct Recovered {
    /// The tree, in which invalid parts are missing or have placeholders.
    pub root: Node,
    /// At most one error for each line.
    pub errors: Vec<SpecError>,
    /// Whether the lines without errors were parsed as intended. They are not if the quotes of a multi-line string are missing.
    pub is_reliable: bool,
}

/// Like [`parse`], but continues after a syntax error.
#[must_use]
pub fn parse_recovering(text: &Arc<SourceText>) -> Recovered {
    let content = normalised(&text.content);
    let (spanned, mut found) = DeTable::parse_recoverable(&content);
    // The parser stops at a key without `=`, so blank such lines and parse again.
    let repaired = (!found.is_empty()).then(|| without_lone_keys(&content));
    let spanned = repaired.as_deref().map_or(spanned, |repaired| {
        let (spanned, later) = DeTable::parse_recoverable(repaired);
        found.extend(later);
        spanned
    });
    let converter = Converter { text, offset: 0 };
    let root = converter.node(spanned.span(), DeValue::Table(spanned.into_inner()));
    let invalid = Invalid {
        source: text,
        offset: 0,
        text: &content,
    };
    let is_reliable = found.is_empty()
        || found.len() <= MAX_RECOVERED && invalid.cause().is_none() && invalid.has_paired_quotes();
    // If the result is not reliable, the later errors may only be consequences of the first error.
    let reported = found.iter().take(if is_reliable { found.len() } else { 1 });
    let mut errors: Vec<_> = reported.map(|it| syntax(text, 0, &content, it)).collect();
    let line = |error: &SpecError| error.line_and_column().map(|(line, _)| line);
    errors.order_by(line);
    errors.dedup_by_key(|error| line(error));
    Recovered {
        root,
        errors,
        is_reliable,
    }
}

/// The tree of the value that begins at this position and ends with the text.
///
/// # Errors
/// If it is not TOML.
pub fn parse_value(text: &Arc<SourceText>, offset: usize) -> Result<Node, SpecError> {
    let content = normalised(&text.content[offset..]);
    let spanned =
        DeValue::parse(&content).map_err(|error| syntax(text, offset, &content, &error))?;
    let converter = Converter { text, offset };
    Ok(converter.node(spanned.span(), spanned.into_inner()))
}

/// Converts an error of the TOML parser. If a more basic mistake is found, such as an unclosed string, that mistake is reported
/// instead. `content` is the parsed text, which begins at `offset` in `text`.
fn syntax(text: &Arc<SourceText>, offset: usize, content: &str, error: &Error) -> SpecError {
    let invalid = Invalid {
        source: text,
        offset,
        text: content,
    };
    if let Some(cause) = invalid.cause() {
        return cause;
    }
    let span = error.span().unwrap_or(0..0);
    let place = Location::new(text, span.start + offset..span.end + offset);
    let help = if error.message().contains("escape") {
        Some("put text with backslashes, such as a pattern, in single quotes")
    } else {
        opens_text(&text.content[..place.span().start])
            .then_some("put multi-line text, such as code, between `'''` and `'''`")
    };
    SpecError::at(&place, "this is not valid TOML", error.message()).help(help)
}

/// Whether one of the last two lines has an unterminated single-line string.
fn opens_text(before: &str) -> bool {
    let opens = |line: &str| {
        let value = line.split_once('=').map_or("", |(_, value)| value.trim());
        let is_open = |mark| value.starts_with(mark) && value.matches(mark).count() == 1;
        is_open('"') || is_open('\'')
    };
    before.lines().rev().take(2).any(opens)
}

/// Converts the tree of the `toml` crate to a tree of `Node`s, which have locations in the source text.
struct Converter<'a> {
    text: &'a Arc<SourceText>,
    /// The start of the parsed part within the text.
    offset: usize,
}

impl Converter<'_> {
    fn node(&self, span: std::ops::Range<usize>, value: DeValue<'_>) -> Node {
        Node {
            value: self.value(value),
            place: self.place(span),
        }
    }

    fn place(&self, span: std::ops::Range<usize>) -> Location {
        Location::new(self.text, span.start + self.offset..span.end + self.offset)
    }

    fn value(&self, value: DeValue<'_>) -> Value {
        match value {
            DeValue::String(text) => Value::Text(text.into_owned()),
            DeValue::Integer(number) => i64::from_str_radix(number.as_str(), number.radix())
                .map_or_else(|_| Value::Number(number.to_string()), Value::Whole),
            DeValue::Float(number) => Value::Number(number.to_string()),
            DeValue::Boolean(flag) => Value::Flag(flag),
            DeValue::Datetime(date) => Value::Date(date.to_string()),
            DeValue::Array(list) => Value::List(
                list.into_iter()
                    .map(|item| self.node(item.span(), item.into_inner()))
                    .collect(),
            ),
            DeValue::Table(table) => Value::Table(self.table(table)),
        }
    }

    fn table(&self, table: DeTable<'_>) -> Table {
        let mut entries: Vec<_> = table
            .into_iter()
            .map(|(key, value)| self.entry(key, value))
            .collect();
        entries.order_by(|entry| entry.key_place.span().start);
        Table { entries }
    }

    fn entry(&self, key: Spanned<toml::de::DeString<'_>>, value: Spanned<DeValue<'_>>) -> Entry {
        Entry {
            key_place: self.place(key.span()),
            key: key.into_inner().into_owned(),
            node: self.node(value.span(), value.into_inner()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(content: &str) -> Node {
        parse(&SourceText::file("x.toml", content)).unwrap()
    }

    fn shown<'a>(content: &'a str, place: &Location) -> &'a str {
        &content[place.span()]
    }

    #[test]
    fn keys_and_values_have_source_locations() {
        let content = "a = 1\n[b]\nc = { d = \"x\" }\n[[e]]\nf = [ 2 ]\n";
        let root = parsed(content);
        let a = root.entry("a").unwrap();
        assert_eq!(shown(content, &a.key_place), "a");
        assert_eq!(shown(content, &a.node.place), "1");
        let b = &root.entry("b").unwrap().node;
        assert_eq!(shown(content, &b.place), "[b]");
        let d = b.entry("c").unwrap().node.entry("d").unwrap();
        assert_eq!(shown(content, &d.node.place), "\"x\"");
        let e = root.entry("e").unwrap();
        assert_eq!(shown(content, &e.node.list().unwrap()[0].place), "[[e]]");
    }

    #[test]
    fn an_overflowing_number_keeps_its_digits() {
        let root = parsed("a = 99999999999999999999");
        assert_eq!(
            root.entry("a").unwrap().node.described(),
            "`99999999999999999999`"
        );
    }
}
