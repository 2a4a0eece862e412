//! Validates JSON with Python's `jsonschema`. A schema's path starts in `docs`.

use std::io::Write;
use std::path::Path;
use std::process::Command;

/// Checks the schema itself, and then each element of the array on standard input against it.
/// An object whose fields are all described may have no others, so a new field needs a description.
const VALIDATOR: &str = "\
import json, sys
from jsonschema import Draft202012Validator as Validator
def closed(it):
    fields = it.get('properties') if 'required' in it else None
    is_described = fields and all('description' in field for field in fields.values())
    return {'additionalProperties': False, **it} if is_described else it
schema = json.load(open(sys.argv[1]), object_hook=None if 'released' in sys.argv[1] else closed)
Validator.check_schema(schema)
errors = [f'document {i}, {list(e.absolute_path)}: {e.message[:200]}'
          for i, it in enumerate(json.load(sys.stdin)) for e in Validator(schema).iter_errors(it)]
sys.exit('\\n'.join(errors[:5]) or 0)
";

/// The validator's errors for these documents.
pub(crate) fn validation_errors(schema: &str, documents: &[&str]) -> String {
    let schema = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("docs")
        .join(schema);
    let mut python = Command::new("python3")
        .args(["-c", VALIDATOR])
        .arg(schema)
        .stdin(std::process::Stdio::piped())
        .stderr(std::process::Stdio::piped())
        .spawn()
        .expect("python3: apt-get install python3-jsonschema");
    let mut input = python.stdin.take().expect("a pipe");
    input
        .write_all(format!("[{}]", documents.join(",")).as_bytes())
        .expect("the validator reads");
    drop(input);
    let output = python.wait_with_output().expect("the validator ends");
    let errors = String::from_utf8_lossy(&output.stderr).into_owned();
    assert!(output.status.success() || !errors.is_empty());
    errors
}

#[track_caller]
pub(crate) fn assert_valid(schema: &str, document: &str) {
    assert_eq!(validation_errors(schema, &[document]), "");
}
