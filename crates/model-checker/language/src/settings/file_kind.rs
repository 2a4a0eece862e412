//! Detects that the user has passed a schedule file where a model file is expected, or the other way round.
//!
//! Both kinds of file are TOML. A *model* describes a system, and `fencepost check` explores all its executions. A *schedule*
//! describes one execution of a model, and `fencepost run` runs it.

use fencepost_document::SpecError;
use fencepost_document::node::{Entry, Node};
use fencepost_document::wording::for_a_shell;

/// The key that every schedule has, and that a model never has.
const SCHEDULE_KEY: &str = "model";

/// The tables that identify a model. A schedule never has any of them.
const MODEL_TABLES: [&str; 4] = ["lock", "service", "resource", "adversary"];

/// Rejects a schedule file.
///
/// # Errors
/// If the document is that kind of file. The help names the right subcommand.
pub fn no_schedule(document: &Node) -> Result<(), SpecError> {
    match (document.entry(SCHEDULE_KEY), model_table(document)) {
        (Some(entry), None) => Err(wrong_kind(entry, ["schedule", "model"]).help([format!(
            "to run this schedule, use: fencepost run {}",
            file(entry)
        )])),
        _ => Ok(()),
    }
}

/// Rejects a model file.
///
/// # Errors
/// If the document is that kind of file. The help names the right subcommand.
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

/// The path of the file that contains the entry, quoted for a shell.
fn file(entry: &Entry) -> String {
    for_a_shell(&entry.key_place.text().origin)
}
