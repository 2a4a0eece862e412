//! Detects a schedule file passed as a model, and the reverse.

use fencepost_document::SpecError;
use fencepost_document::node::{Entry, Node};
use fencepost_document::wording::for_a_shell;

/// The key that every schedule has and no model.
const SCHEDULE_KEY: &str = "model";

/// Tables that every model has and no schedule.
const MODEL_TABLES: [&str; 4] = ["lock", "service", "resource", "adversary"];

/// Rejects a schedule file.
///
/// # Errors
/// If it is one, naming the right subcommand.
pub fn no_schedule(document: &Node) -> Result<(), SpecError> {
    match (document.entry(SCHEDULE_KEY), model_table(document)) {
        (Some(entry), None) => Err(wrong_kind(entry, ["schedule", "model"])
            .help([format!("to run this schedule, use: fencepost run {}", file(entry))])),
        _ => Ok(()),
    }
}

/// Rejects a model file.
///
/// # Errors
/// If it is one, naming the right subcommand.
pub fn no_model(document: &Node) -> Result<(), SpecError> {
    match (document.entry(SCHEDULE_KEY), model_table(document)) {
        (None, Some(entry)) => Err(wrong_kind(entry, ["model", "schedule"]).help([format!(
            "to check this model, use: fencepost check {}",
            file(entry)
        )])),
        _ => Ok(()),
    }
}

fn model_table(document: &Node) -> Option<&Entry> {
    MODEL_TABLES.iter().find_map(|table| document.entry(table))
}

fn wrong_kind(entry: &Entry, [is, is_not]: [&str; 2]) -> SpecError {
    let title = format!("this is a {is}, not a {is_not}");
    SpecError::at(&entry.key_place, title, format!("only a {is} has this key"))
}

/// The shell-quoted path.
fn file(entry: &Entry) -> String {
    for_a_shell(&entry.key_place.text().origin)
}
