//! A key of a model file, and the building blocks for the JSON Schema of its values.

use std::ops::RangeInclusive;

use fencepost_document::keys;
pub(super) use fencepost_document::keys::key;
use fencepost_language::settings::client;
use serde_json::{Map, Value, json};

/// A key of a model file. `S` is the function that builds the schema of its value, so a `Key<()>`
/// does not have a schema.
pub(super) type Key<S = fn() -> Value> = keys::Key<S>;

/// The schema of each key, under the name that `rename` gives it.
pub(super) fn properties(keys: &[Key], rename: impl Fn(&str) -> String) -> Map<String, Value> {
    let property = |key: &Key| (rename(key.name), described((key.schema)(), key.description));
    keys.iter().map(property).collect()
}

/// A table with these keys and no others.
pub(super) fn table(keys: &[Key], required: &[&str]) -> Value {
    json!({
        "type": "object",
        "properties": properties(keys, str::to_owned),
        "required": required,
        "additionalProperties": false,
    })
}

pub(super) fn described(mut schema: Value, description: &str) -> Value {
    schema["description"] = json!(description);
    schema
}

pub(super) fn one_of(words: impl IntoIterator<Item = &'static str>) -> Value {
    json!({ "enum": words.into_iter().collect::<Vec<_>>() })
}

pub(super) fn number(range: &RangeInclusive<u16>) -> Value {
    json!({ "type": "integer", "minimum": range.start(), "maximum": range.end() })
}

/// A number, or `any` for no bound.
pub(super) fn bound(range: &RangeInclusive<u16>) -> Value {
    json!({ "anyOf": [{ "const": "any" }, number(range)] })
}

/// How often a fault can happen: a number, `any` or `none`.
pub(super) fn budget(range: &RangeInclusive<u16>) -> Value {
    json!({ "anyOf": [one_of(["any", "none"]), number(range)] })
}

pub(super) fn list(items: Value, max: usize) -> Value {
    json!({ "type": "array", "items": items, "minItems": 1, "maxItems": max })
}

/// A string that is not blank.
pub(super) fn words() -> Value {
    json!({ "type": "string", "pattern": r"\S" })
}

pub(super) fn kebab_case() -> Value {
    json!({ "type": "string", "pattern": "^[a-z0-9]+(-[a-z0-9]+)*$" })
}

/// The regular expression for the name of a client.
pub(super) fn client_name() -> String {
    format!("^[A-Za-z][A-Za-z0-9_-]{{0,{}}}$", client::MAX_NAME_LEN - 1)
}

/// A duration with a unit.
pub(super) fn with_unit() -> Value {
    json!({ "type": "string", "pattern": r"^([0-9]+(\.[0-9]+)? *[A-Za-zµ]+ *)+$" })
}

/// The schema of a value that either matches the schema `ticks` or, in a model with real durations,
/// is a duration with a unit.
pub(super) fn or_duration(ticks: Value) -> Value {
    json!({ "anyOf": [ticks, with_unit()] })
}

/// A number, or an expression in a string.
pub(super) fn number_or_expression(range: &RangeInclusive<u16>) -> Value {
    json!({ "anyOf": [number(range), words()] })
}

pub(super) fn boolean() -> Value {
    json!({ "type": "boolean" })
}

pub(super) fn any_table() -> Value {
    json!({ "type": "object" })
}

pub(super) fn array(items: Value) -> Value {
    json!({ "type": "array", "items": items })
}
