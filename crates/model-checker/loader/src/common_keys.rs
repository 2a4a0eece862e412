//! The TOML keys that both forms of a model file have: the short form, which has only settings, and the long form, which has code.
//!
//! A `Key` has a name, an example value, a description and a JSON schema. A `Key<()>` does not have a schema yet, because its
//! values differ between the forms, and each form adds its own schema.

use fencepost_semantics::property::PropertyId;
use serde_json::{Map, Value, json};

use crate::expected_verdict::{ExpectedVerdict, UNKNOWN, fits};
use crate::key::{Key, described, kebab_case, key, one_of, table, words};
use crate::times;
use crate::variant_kind::VariantKind;

/// The key that `--clients` sets. `clients` means the same, unless a parameter has that name.
pub const CLIENT_COUNT: &str = "client.count";

/// The key that `--fencing` sets.
pub const FENCING: &str = "resource.fencing";

pub(super) const NAME: Key = key("name", r#""my-lock""#)
    .about("The name of the model.")
    .takes(kebab_case);

pub(super) const SUMMARY: Key = key("summary", r#""a one-line description""#)
    .about("A one-line description of the system that the model describes.")
    .takes(words);

pub(super) const SOURCE: Key = key("source", r#""where this comes from""#)
    .about("The document or the code on which the model is based.")
    .takes(words);

pub(super) const REQUIRE: Key = key("require", r#"["stale-overwrite", "lost-update"]"#)
    .about(
        "The properties whose violation fails a check. Violations of other properties are \
         only reported.",
    )
    .takes(|| json!({ "type": "array", "items": words(), "minItems": 1 }));

pub(super) const ACCEPT: Key = key("accept", r#"["stale-overwrite", "false-rejection"]"#)
    .about("The properties whose violation does not fail a check.")
    .takes(|| {
        let conditional = table(ACCEPT_WHEN, &["properties", "when"]);
        json!({ "type": "array", "items": { "anyOf": [words(), conditional] } })
    });

pub(super) const ACCEPT_WHEN: &[Key] = &[
    key("properties", r#"["stale-overwrite"]"#)
        .about("The properties whose violation is accepted.")
        .takes(|| json!({ "type": "array", "items": words() })),
    key("when", r#"{ fencing = "cas" }"#)
        .about(
            "The violations are accepted only if the configuration has these settings. The \
             keys are the same as for `--set`.",
        )
        .takes(|| json!({ "type": "object" })),
];

pub(super) const TIME: Key = key("time", "[time]")
    .about("Makes the model timed: times are durations with units instead of ticks.")
    .takes(|| table(times::KEYS, &["step"]));

pub(super) const GAP: Key = key("gap", r#""1m""#)
    .about(
        "In a timed model, the shortest time from the end of a pause to the next pause of \
         the same thread.",
    )
    .takes(words);

/// Unlike the other top-level keys, `format` cannot be overridden.
pub(super) const FORMAT: Key<()> = key("format", "9").about(
    "The version of the file format. A release of Fencepost that is older than this \
         format rejects the file.",
);

pub(super) const VARIANTS: Key<()> = key("variant", "[[variant]]")
    .about("Named sets of settings, each with the results that are expected for these settings.");

pub(super) const VARIANT_NAME: Key<()> =
    key("name", r#""fenced""#).about("The name of the variant.");

pub(super) const VARIANT_SUMMARY: Key = key("summary", r#""what is different, in one line""#)
    .about("A one-line description of what is different in this variant.")
    .takes(words);

pub(super) const KIND: Key = key("kind", r#""configurable""#)
    .about("How the variant relates to the real system.")
    .takes(|| one_of(VariantKind::ALL.map(VariantKind::word)));

pub(super) const SET: Key<()> = key("set", r#"{ "resource.fencing" = "on" }"#);

pub(super) const EXPECT: Key<()> = key("expect", r#"{ stale-overwrite = "proved" }"#)
    .about("The expected verdict of each property.");

/// The JSON schema of an `expect` table. Only the long form can declare properties of its own, so only it allows further names.
pub(super) fn expectations(is_long: bool) -> Value {
    let all = ExpectedVerdict::ALL.into_iter();
    let vacuous = all.filter_map(crate::vacuous_word);
    let others = Vec::from_iter(vacuous.chain([UNKNOWN]));
    let predefined = |id: PropertyId| {
        let verdicts = ExpectedVerdict::ALL
            .into_iter()
            .filter(|verdict| fits(*verdict, id, false));
        let schema = one_of(verdicts.map(ExpectedVerdict::word).chain(others.clone()));
        let schema = match id.built_in() {
            Some(property) => described(schema, &format!("Proved: {}.", property.promise())),
            None => schema,
        };
        (id.name().to_string(), schema)
    };
    let properties: Map<_, _> = PropertyId::predefined().map(predefined).collect();
    let words = ExpectedVerdict::ALL.into_iter().map(ExpectedVerdict::word);
    let declared = if is_long {
        one_of(
            words
                .chain(["unreachable", "unreachable within bounds"])
                .chain(others),
        )
    } else {
        json!(false)
    };
    json!({ "type": "object", "properties": properties, "additionalProperties": declared })
}
