//! The JSON Schema of model files, so that an editor can complete them and underline what is wrong.
//!
//! Keys, words and ranges are those that the parser uses. What takes more than one value to be wrong,
//! such as a deadline under leases that never expire, and what is wrong in code, is beyond a schema; the
//! parser says it.

mod long;
mod parts;
mod short;

use serde_json::{Value, json};

/// The schema, as JSON that ends with a line break.
///
/// # Errors
/// If the JSON library refuses a value, which none of ours gives it reason to.
pub fn text() -> Result<String, serde_json::Error> {
    serde_json::to_string_pretty(&schema()).map(|text| text + "\n")
}

/// Version 7 of the language, which the editors' TOML extensions know. Which form a file has is told by
/// the same keys by which the parser tells.
fn schema() -> Value {
    json!({
        "$schema": "http://json-schema.org/draft-07/schema#",
        "title": "A model file of Fencepost",
        "if": { "anyOf": [
            { "required": ["service"] },
            { "required": ["parameter"] },
            { "required": ["node"] },
            { "required": ["network"] },
            { "required": ["clock"] },
            {
                "required": ["client"],
                "properties": { "client": { "type": "object" }, "lock": false, "resource": false },
            },
        ] },
        "then": long::model(),
        "else": short::model(),
    })
}
