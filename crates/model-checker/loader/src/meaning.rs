//! [`Meaning`]: compares values whatever their spelling, so that `30000ms` is `30s` and `0.25` is `25%`.

use std::collections::BTreeMap;

use fencepost_document::collections::IntoTree;
use fencepost_document::fields::Field;
use fencepost_document::node::{Node, Value};
use fencepost_language::settings::amount::Amount;

use crate::evaluate;

/// A value in a form that all its spellings share.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Meaning {
    /// Zero, with or without a unit, so that `0` equals `0s`.
    Zero,
    Amount(Amount),
    List(Vec<Meaning>),
    Table(BTreeMap<String, Meaning>),
    /// Anything else, as TOML.
    Written(String),
}

impl Meaning {
    pub(crate) fn of(node: &Node) -> Meaning {
        match &node.value {
            Value::List(items) => Meaning::List(items.iter().map(Meaning::of).collect()),
            Value::Table(table) => {
                let entries = table.entries.iter();
                let entries = entries.map(|entry| (entry.key.clone(), Meaning::of(&entry.node)));
                Meaning::Table(entries.into_map())
            }
            value => match constant(node) {
                Some(amount) if amount.magnitude() == 0.into() => Meaning::Zero,
                Some(amount) => Meaning::Amount(amount),
                None => Meaning::Written(value.written()),
            },
        }
    }
}

/// Evaluates a number, a duration, or an expression that has only numbers and durations.
fn constant(node: &Node) -> Option<Amount> {
    // Most strings are words or code. They are skipped here, because the evaluator would build an
    // error message for each of them.
    let is_word =
        |text: &str| !text.starts_with(|first: char| first.is_ascii_digit() || first == '(');
    if node.text().is_some_and(is_word) {
        return None;
    }
    let path = String::new();
    evaluate::field(&Field { path, node }, &mut []).ok()
}
