//! Reads the models under `tests/`, and asserts what `check` says of them.

use crate::process::{check_text, shows, words};

pub(super) fn model(path: &str) -> String {
    std::fs::read_to_string(format!("{}/tests/{path}.toml", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

/// A model of `tests/cli/models`.
pub(super) fn named(name: &str) -> String {
    model(&format!("cli/models/{name}"))
}

/// A report lists most proofs only with `--verbose`.
#[track_caller]
pub(super) fn assert_proved(model: &str, property: &str) {
    let row = format!("{property} never");
    shows(&check_text(model, &["--verbose"]), 0, &[&row]);
}

#[track_caller]
pub(super) fn assert_check(model: &str, code: i32, phrases: &[&str]) {
    shows(&check_text(model, &[]), code, phrases);
}

/// Asserts the exit code and a phrase, and returns the output with its lines unwrapped.
#[track_caller]
pub(super) fn assert_report(model: &str, arguments: &[&str], code: i32, phrase: &str) -> String {
    words(&shows(&check_text(model, arguments), code, &[phrase])).join(" ")
}
