//! The TOML document tree. Every key and value keeps its own source location, so errors point to
//! the right text even after overrides are merged in.
//!
//! An *override* is a setting that replaces a value of the file, as `--set` does. Overrides are applied in numbered *layers*, and a later
//! layer takes precedence.

use crate::collections::OrderBy;
use crate::fraction::Fraction;
use crate::text::Location;
use crate::wording::quoted;

/// A value with its location.
#[derive(Clone, Debug)]
pub struct Node {
    /// The parsed value.
    pub value: Value,
    /// The location of the value in its source text.
    pub place: Location,
}

/// A TOML value.
#[derive(Clone, Debug)]
pub enum Value {
    /// A string.
    Text(String),
    /// A whole number.
    Whole(i64),
    /// A float or out-of-range integer, as written.
    Number(String),
    /// `true` or `false`.
    Flag(bool),
    /// A date or a time. No key accepts such a value.
    Date(String),
    /// A list.
    List(Vec<Node>),
    /// A table.
    Table(Table),
}

/// Keys and their values, in the order of the file.
#[derive(Clone, Debug, Default)]
pub struct Table {
    /// The entries, in source order.
    pub entries: Vec<Entry>,
}

/// One key and its value.
#[derive(Clone, Debug)]
pub struct Entry {
    /// The key, unquoted.
    pub key: String,
    /// The source location of the key.
    pub key_place: Location,
    /// The value.
    pub node: Node,
}

impl Value {
    /// The value as inline TOML.
    pub fn written(&self) -> String {
        match self {
            Value::Text(text) => written_text(text),
            Value::Whole(number) => number.to_string(),
            Value::Number(number) | Value::Date(number) => number.clone(),
            Value::Flag(flag) => flag.to_string(),
            Value::List(list) => {
                let items: Vec<String> = list.iter().map(|node| node.value.written()).collect();
                format!("[{}]", items.join(", "))
            }
            Value::Table(table) => {
                let entry = |entry: &Entry| {
                    format!(
                        "{} = {}",
                        written_text(&entry.key),
                        entry.node.value.written()
                    )
                };
                let entries: Vec<String> = table.entries.iter().map(entry).collect();
                format!("{{ {} }}", entries.join(", "))
            }
        }
    }
}

fn written_text(text: &str) -> String {
    let mut written = String::from('"');
    for character in text.chars() {
        match character {
            '"' => written.push_str("\\\""),
            '\\' => written.push_str("\\\\"),
            control if control.is_control() => {
                written.push_str(&format!("\\u{:04X}", u32::from(control)));
            }
            plain => written.push(plain),
        }
    }
    written.push('"');
    written
}

impl Table {
    /// The entry with this key.
    pub fn get(&self, key: &str) -> Option<&Entry> {
        self.entries.iter().find(|entry| entry.key == key)
    }

    /// The entries in the order of their keys.
    pub fn sorted(&self) -> Vec<&Entry> {
        let mut entries = Vec::from_iter(&self.entries);
        entries.order_by(|entry| &entry.key);
        entries
    }

    /// The value of this key.
    pub fn get_mut(&mut self, key: &str) -> Option<&mut Node> {
        let entry = self.entries.iter_mut().find(|entry| entry.key == key);
        entry.map(|entry| &mut entry.node)
    }

    /// Replaces the entry with the same key, or appends it.
    pub fn put(&mut self, entry: Entry) {
        match self.entries.iter_mut().find(|old| old.key == entry.key) {
            Some(old) => *old = entry,
            None => self.entries.push(entry),
        }
    }
}

impl Node {
    /// The value, if it is a table.
    pub fn table(&self) -> Option<&Table> {
        match &self.value {
            Value::Table(table) => Some(table),
            _ => None,
        }
    }

    /// The value, if it is a table.
    pub fn table_mut(&mut self) -> Option<&mut Table> {
        match &mut self.value {
            Value::Table(table) => Some(table),
            _ => None,
        }
    }

    /// The items, if the value is a list.
    pub fn list(&self) -> Option<&[Node]> {
        match &self.value {
            Value::List(list) => Some(list),
            _ => None,
        }
    }

    /// The items, if the value is a list.
    pub fn list_mut(&mut self) -> Option<&mut Vec<Node>> {
        match &mut self.value {
            Value::List(list) => Some(list),
            _ => None,
        }
    }

    /// The value, if it is a string.
    pub fn text(&self) -> Option<&str> {
        match &self.value {
            Value::Text(text) => Some(text),
            _ => None,
        }
    }

    /// An integer, written with or without quotes.
    pub fn whole(&self) -> Option<i64> {
        match &self.value {
            Value::Whole(number) => Some(*number),
            Value::Text(text) => text.trim().parse().ok(),
            _ => None,
        }
    }

    /// A decimal or a percentage, written with or without quotes.
    pub fn fraction(&self) -> Option<Fraction> {
        match &self.value {
            Value::Number(text) | Value::Text(text) => Fraction::literal(text),
            _ => None,
        }
    }

    /// The entry of a key, if this is a table that has it.
    pub fn entry(&self, key: &str) -> Option<&Entry> {
        self.table()?.get(key)
    }

    /// The value of a key, if this is a table that has it.
    pub fn get(&self, key: &str) -> Option<&Node> {
        Some(&self.entry(key)?.node)
    }

    /// Works like [`Node::get`], but allows the value to be changed.
    pub fn get_mut(&mut self, key: &str) -> Option<&mut Node> {
        self.table_mut()?.get_mut(key)
    }

    /// The entries of the table. The slice is empty if the value is not a table.
    pub fn entries(&self) -> &[Entry] {
        self.table().map_or(&[], |table| &table.entries)
    }

    /// The entries of the table under a key, or none if there is no such table.
    pub fn entries_of(&self, key: &str) -> &[Entry] {
        self.get(key).map_or(&[], Node::entries)
    }

    /// The items of the list under a key, or none if there is no such list.
    pub fn items_of(&self, key: &str) -> &[Node] {
        self.get(key).and_then(Node::list).unwrap_or_default()
    }

    /// A description for error messages: "the word `ten`".
    pub fn described(&self) -> String {
        let is_proportion = |text: &str| {
            text.ends_with(['%', 'm']) && Fraction::parse(text.trim_start_matches('-')).is_some()
        };
        match &self.value {
            Value::Text(text) if text.trim().is_empty() => "an empty string".into(),
            Value::Text(text) if is_proportion(text) => quoted(text),
            Value::Text(text) if text.contains(char::is_whitespace) => {
                format!("the words {}", quoted(text))
            }
            Value::Text(text) => format!("the word {}", quoted(text)),
            Value::Whole(number) => number.to_string(),
            Value::Number(number) | Value::Date(number) => quoted(number),
            Value::Flag(flag) => format!("`{flag}`"),
            Value::List(list) if list.is_empty() => "an empty list".into(),
            Value::List(_) => "a list".into(),
            Value::Table(_) => "a table".into(),
        }
    }

    /// Assigns the value, and all values inside it, to an override layer (see [`Location::layer`]).
    pub fn in_layer(self, layer: usize) -> Node {
        let value = match self.value {
            Value::List(list) => {
                Value::List(list.into_iter().map(|node| node.in_layer(layer)).collect())
            }
            Value::Table(table) => Value::Table(Table {
                entries: table
                    .entries
                    .into_iter()
                    .map(|entry| entry.in_layer(layer))
                    .collect(),
            }),
            simple => simple,
        };
        Node {
            value,
            place: self.place.in_layer(layer),
        }
    }
}

impl Entry {
    /// Assigns the key and value to an override layer.
    pub fn in_layer(self, layer: usize) -> Entry {
        Entry {
            key: self.key,
            key_place: self.key_place.in_layer(layer),
            node: self.node.in_layer(layer),
        }
    }
}
