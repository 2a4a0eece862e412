//! JSON Schema building blocks shared by both forms.

use fencepost_language::document::client;
use fencepost_language::document::keys::{Key, TIME, names};
use fencepost_semantics::property::{Property, PropertyId};
use serde_json::{Map, Value, json};

use crate::expectation::{UNKNOWN, fits};
use crate::{ExpectedVerdict, FileFormat, VariantKind};

/// A table with these keys and no others.
pub(super) fn table(keys: &[Key], required: &[&str], of: impl Fn(&str) -> Value) -> Value {
    let properties: Map<_, _> = names(keys)
        .map(|name| (name.to_string(), of(name)))
        .collect();
    json!({
        "type": "object",
        "properties": properties,
        "required": required,
        "additionalProperties": false,
    })
}

/// Only the long form can declare properties.
pub(super) fn expectations(is_long: bool) -> Value {
    let predefined = |id: PropertyId| {
        let is_note = id.built_in().is_some_and(Property::is_note);
        let verdicts = ExpectedVerdict::ALL
            .into_iter()
            .filter(|verdict| fits(*verdict, is_note));
        let schema = one_of(verdicts.map(ExpectedVerdict::word).chain([UNKNOWN]));
        let schema = match id.built_in() {
            Some(property) => described(schema, &format!("Proved: {}.", property.promise())),
            None => schema,
        };
        (id.name().to_string(), schema)
    };
    let properties: Map<_, _> = PropertyId::predefined().map(predefined).collect();
    let words = ExpectedVerdict::ALL.into_iter().map(ExpectedVerdict::word);
    let declared = match is_long {
        true => one_of(words.chain(["unreachable", "unreachable within bounds", UNKNOWN])),
        false => json!(false),
    };
    json!({ "type": "object", "properties": properties, "additionalProperties": declared })
}

pub(super) fn file_format(is_long: bool) -> Value {
    described(
        number(&FileFormat::range(is_long)),
        "The file format. Properties added in later formats only produce warnings.",
    )
}

pub(super) fn required() -> Value {
    described(
        json!({ "type": "array", "items": words(), "minItems": 1 }),
        "The properties whose violation fails a check. All others are notes. Needs `format = 4`.",
    )
}

pub(super) fn variant_kind() -> Value {
    described(
        one_of(VariantKind::ALL.map(VariantKind::word)),
        "How the variant relates to the real system. Needs `format = 4`.",
    )
}

pub(super) fn described(mut schema: Value, description: &str) -> Value {
    schema["description"] = json!(description);
    schema
}

pub(super) fn one_of(words: impl IntoIterator<Item = &'static str>) -> Value {
    json!({ "enum": words.into_iter().collect::<Vec<_>>() })
}

pub(super) fn number(range: &std::ops::RangeInclusive<u16>) -> Value {
    json!({ "type": "integer", "minimum": range.start(), "maximum": range.end() })
}

/// A number, or `any` for no bound.
pub(super) fn bound(range: &std::ops::RangeInclusive<u16>) -> Value {
    json!({ "anyOf": [{ "const": "any" }, number(range)] })
}

pub(super) fn budget(range: &std::ops::RangeInclusive<u16>) -> Value {
    json!({ "anyOf": [one_of(["any", "none"]), number(range)] })
}

pub(super) fn list(items: Value, max: usize) -> Value {
    json!({ "type": "array", "items": items, "minItems": 1, "maxItems": max })
}

pub(super) fn words() -> Value {
    json!({ "type": "string", "pattern": r"\S" })
}

pub(super) fn kebab_case() -> Value {
    json!({ "type": "string", "pattern": "^[a-z0-9]+(-[a-z0-9]+)*$" })
}

pub(super) fn client_name() -> String {
    format!("^[A-Za-z][A-Za-z0-9_-]{{0,{}}}$", client::MAX_NAME_LEN - 1)
}

/// A duration with a unit.
fn duration() -> Value {
    json!({ "type": "string", "pattern": r"^([0-9]+(\.[0-9]+)? *[A-Za-zµ]+ *)+$" })
}

/// Also allows a duration, for timed models.
pub(super) fn or_duration(ticks: Value) -> Value {
    json!({ "anyOf": [ticks, duration()] })
}

pub(super) fn time() -> Value {
    described(
        table(TIME, &["step"], |_| step()),
        "Makes the model timed: times are durations with units instead of ticks.",
    )
}

pub(super) fn step() -> Value {
    described(
        duration(),
        "The longest time that a ready thread takes for its next step.",
    )
}

pub(super) fn pause_gap() -> Value {
    described(
        words(),
        "In a timed model, the shortest time from the end of a pause to the next one of the same thread.",
    )
}
