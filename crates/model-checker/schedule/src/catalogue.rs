//! Finds the schedule that the argument of `fencepost run` names: a file, or a built-in schedule
//! from `models/schedules/`.
//!
//! A *schedule* is a file that fixes one execution of a model.

use std::path::Path;

use fencepost_catalogue::{self as models, SCHEDULES};
use fencepost_document::SpecError;
use fencepost_document::wording::{did_you_mean, listed, quoted};

use crate::ScheduleFile;

/// The name and source text of every built-in schedule, in reading order.
#[must_use]
pub fn entries() -> &'static [(&'static str, &'static str)] {
    SCHEDULES
}

/// Loads a schedule file or a built-in schedule. Files take precedence.
///
/// # Errors
/// If the schedule is missing, unreadable or invalid.
pub fn resolve(argument: &str) -> Result<ScheduleFile, Vec<SpecError>> {
    let path = Path::new(argument);
    let is_built_in = SCHEDULES.iter().any(|(name, _)| *name == argument);
    // Try to read directories too, to get the operating system's error message.
    if path.is_file() || (path.exists() && !is_built_in) {
        ScheduleFile::read(path)
    } else {
        resolve_built_in(argument)
    }
}

/// Loads a built-in schedule, ignoring files on disk.
///
/// # Errors
/// If the name is unknown.
pub fn resolve_built_in(name: &str) -> Result<ScheduleFile, Vec<SpecError>> {
    match SCHEDULES.iter().find(|(known, _)| *known == name) {
        Some((name, text)) => {
            let origin = format!("models/schedules/{name}.toml (built in)");
            ScheduleFile::parse(&origin, text, None)
        }
        None => Err(vec![not_found(name)]),
    }
}

fn not_found(argument: &str) -> SpecError {
    let names = || SCHEDULES.iter().map(|(name, _)| *name);
    let stem = Path::new(argument).file_stem().unwrap_or_default();
    let is_model = models::entries().iter().any(|(name, _)| *name == argument);
    let model = is_model.then(|| {
        format!(
            "this is the name of a model, not of a schedule; to check the model, run: \
             fencepost check {argument}"
        )
        .into()
    });
    SpecError::new(format!("there is no schedule {}", quoted(argument)))
        .note("there is no file of this name")
        .note(format!(
            "the built-in schedules are {}",
            listed(names(), "and")
        ))
        .help(model.or_else(|| did_you_mean(&stem.to_string_lossy(), names())))
}
