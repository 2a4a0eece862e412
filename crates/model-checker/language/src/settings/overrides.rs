//! Parses `--set KEY=VALUE` overrides and the `set` tables of files.
//!
//! An *override* replaces one value of a model file without editing the file. Overrides also come from a *variant*, which is a
//! named set of settings in the model file, and from a *sweep*, which checks a model for a range of values. An *axis* of a sweep
//! is one key with its range.

use std::collections::HashMap;
use std::sync::Arc;

use fencepost_document::collections::OrderBy;
use fencepost_document::fields::Field;
use fencepost_document::node::{Entry, Node, Table, Value};
use fencepost_document::text::{Location, SourceText};
use fencepost_document::wording::quoted;
use fencepost_document::{SpecError, toml};

/// An override of one value: `--set KEY=VALUE`.
///
/// Keys are dotted: `lock.ttl`, `client.A.rounds`, or `client.*.rounds` for all clients. A value
/// that is not TOML is read as a string, so `resource.fencing=on` needs no quotes.
#[derive(Clone, Debug)]
pub struct Override {
    text: Arc<SourceText>,
    entry: Entry,
}

impl Override {
    /// Parses the argument of `--set`. The key and value are validated when applied to a model.
    ///
    /// # Errors
    /// If the key or `=` is missing, or a quoted string, list or table is malformed.
    pub fn parse(argument: &str) -> Result<Override, SpecError> {
        let text = SourceText::argument("--set", argument);
        let Some(equals) = argument.find('=') else {
            let place = Location::new(&text, 0..argument.len());
            return Err(no_equals(&place));
        };
        let key = argument[..equals].trim();
        let start = argument[..equals].len() - argument[..equals].trim_start().len();
        let key_place = Location::new(&text, start..start + key.len());
        if key.is_empty() {
            let place = Location::new(&text, 0..equals + 1);
            return Err(no_equals(&place));
        }
        let entry = Entry {
            key: key.to_string(),
            key_place,
            node: value(&text, equals + 1)?,
        };
        Ok(Override { text, entry })
    }

    /// An override with a string value, for options such as `--fencing on`.
    #[must_use]
    pub fn new(key: &str, value: &str) -> Override {
        let text = SourceText::argument("--set", format!("{key}={value}"));
        let entry = Entry {
            key: key.to_string(),
            key_place: Location::new(&text, 0..key.len()),
            node: word(&text, key.len() + 1),
        };
        Override { text, entry }
    }

    /// Converts a setting of a variant to an override, as if it had been given with `--set`.
    #[must_use]
    pub fn of_entry(entry: &Entry) -> Override {
        Override {
            text: SourceText::argument(
                "--set",
                format!("{}={}", entry.key, entry.node.value.written()),
            ),
            entry: entry.clone(),
        }
    }

    /// An override for one value of a sweep's axis. `key_place` and `place` are where the axis has its key and its values, so that
    /// errors can point there.
    pub fn number(key: &str, key_place: Location, number: u16, place: Location) -> Override {
        Override {
            text: SourceText::argument("--set", format!("{key}={number}")),
            entry: Entry {
                key: key.to_string(),
                key_place,
                node: Node {
                    value: Value::Whole(i64::from(number)),
                    place,
                },
            },
        }
    }

    /// Like [`Override::number`], for a value that is a duration.
    pub fn duration(
        key: &str,
        key_place: Location,
        nanos: fencepost_document::duration::Nanos,
        place: Location,
    ) -> Override {
        Override::literal(
            key,
            key_place,
            &fencepost_document::duration::literal(nanos),
            place,
        )
    }

    /// As [`Override::number`], for a value with a unit.
    pub fn literal(key: &str, key_place: Location, value: &str, place: Location) -> Override {
        let mut setting = Override::new(key, value);
        (setting.entry.key_place, setting.entry.node.place) = (key_place, place);
        setting
    }

    /// The dotted key that the override changes.
    pub fn key(&self) -> &str {
        &self.entry.key
    }

    /// The original `KEY=VALUE`, not shell-quoted.
    #[must_use]
    pub fn argument(&self) -> String {
        self.text.content.clone()
    }

    /// The key and its new value.
    pub fn entry(&self) -> &Entry {
        &self.entry
    }
}

fn no_equals(place: &Location) -> SpecError {
    SpecError::at(
        place,
        "an override must have the form KEY=VALUE",
        "expected a key, `=` and a value",
    )
    .help(["for example --set lock.ttl=25"])
}

/// Parses the text from `start` as a TOML value. Invalid TOML is read as a string, unless it begins like a quoted string, a list or
/// a table.
fn value(text: &Arc<SourceText>, start: usize) -> Result<Node, SpecError> {
    let written = text.content[start..].trim_start();
    match toml::parse_value(text, text.content.len() - written.len()) {
        Ok(node) => Ok(node),
        Err(error) if written.starts_with(['"', '\'', '[', '{']) => Err(error),
        Err(_) => Ok(word(text, start)),
    }
}

/// The remaining text as a string.
fn word(text: &Arc<SourceText>, start: usize) -> Node {
    let rest = &text.content[start..];
    let word = rest.trim();
    let start = start + rest.len() - rest.trim_start().len();
    Node {
        value: Value::Text(word.to_string()),
        place: Location::new(text, start..start + word.len()),
    }
}

/// The error for an override of `format`.
#[must_use]
pub fn format_is_fixed(place: &Location) -> SpecError {
    SpecError::at(
        place,
        "`format` cannot be overridden",
        "it describes the whole file",
    )
    .help(["change it at the top of the file"])
}

/// The dotted keys and values of a `set`, in source order. `lock.ttl = 3` means `"lock.ttl" = 3`.
///
/// # Errors
/// If it is not a table, or has a key in both spellings.
pub fn settings(field: &Field<'_>) -> Result<Vec<Entry>, SpecError> {
    let table = field.node.table();
    let table = table.ok_or_else(|| field.must_be("a table of keys and values"))?;
    let mut entries = Vec::new();
    flatten(table, "", &mut entries);
    entries.order_by(|entry| entry.key_place.span().start);
    let mut places = HashMap::new();
    for entry in &entries {
        if let Some(first) = places.insert(&entry.key, &entry.key_place) {
            let title = format!("{} is set twice", quoted(&entry.key));
            let error = SpecError::at(&entry.key_place, title, "set again");
            return Err(error.beside(first, "set here"));
        }
    }
    Ok(entries)
}

/// Appends the values of nested tables to `entries`, each with its full dotted key.
fn flatten(table: &Table, prefix: &str, entries: &mut Vec<Entry>) {
    for entry in &table.entries {
        let key = format!("{prefix}{}", entry.key);
        match entry.node.table() {
            Some(inner) if !inner.entries.is_empty() && !is_one_value(&key, entry) => {
                flatten(inner, &format!("{key}."), entries);
            }
            _ => entries.push(Entry {
                key,
                ..entry.clone()
            }),
        }
    }
}

/// Whether a table replaces the value of `key`, like `{ count = 1, length = 14 }`, or only groups further keys.
fn is_one_value(key: &str, entry: &Entry) -> bool {
    let place = &entry.node.place;
    let is_inline = place.text().content[place.span()].starts_with('{');
    // A table with the key `value` defines a parameter. If it is written inline, it counts as one value even at the top level.
    let is_choice = entry.node.entry("value").is_some();
    // A top-level table, or a table such as `client.A`, is a section of the model file, and normally only groups keys.
    let is_section = matches!(
        key.split('.').collect::<Vec<_>>()[..],
        [_] | ["client" | "service" | "node" | "property", _]
    );
    // Below the sections, a table is one value if it is written inline, or if its key is a quoted key with dots in it.
    !is_section && (is_inline || entry.key.contains('.')) || is_inline && is_choice
}
