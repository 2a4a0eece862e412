//! Generates the JSON Schema of model files, for completion and validation in editors.
//!
//! Keys, words and ranges come from the loader's own tables. Only the loader checks code and
//! constraints between values.

use serde_json::{Value, json};

use crate::{jobs, keys, short};

/// The schema as JSON, with a trailing newline.
///
/// # Errors
/// If serialisation fails.
pub fn text() -> Result<String, serde_json::Error> {
    serde_json::to_string_pretty(&schema()).map(|text| text + "\n")
}

/// Builds the schema in draft 7, which editors' TOML extensions support. The conditions detect the
/// form of the file as the loader does. The forms are the long form (with code), a file of jobs,
/// and the short form (only settings).
fn schema() -> Value {
    json!({
        "$schema": "http://json-schema.org/draft-07/schema#",
        "title": "A model file of Fencepost",
        "if": { "anyOf": [
            { "required": ["service"] },
            { "required": ["parameter"] },
            { "required": ["node"] },
            {
                "anyOf": [{ "required": ["network"] }, { "required": ["clock"] }],
                "properties": { "lock": false, "resource": false },
            },
            {
                "required": ["client"],
                "properties": { "client": { "type": "object" }, "lock": false, "resource": false },
            },
        ] },
        "then": keys::schema(),
        "else": {
            "if": { "required": [jobs::JOBS] },
            "then": jobs::schema(),
            "else": short::keys::schema(),
        },
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_key_is_described() {
        let text = super::text().unwrap();
        assert!(text.contains(r#""description": "The name of the model.""#));
        assert!(!text.contains(r#""description": """#), "{text}");
    }
}
