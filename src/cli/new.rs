//! `fencepost new`: creates a model file from the template. Never overwrites a file.

use std::io::Write as _;
use std::path::PathBuf;

use clap::Args;
use fencepost_loader::template;

use super::output::emit;
use super::{CliError, CliResult};

/// Create a model file from a template
///
/// The template is a small, commented model of a lock and a store. It passes `check` as generated.
#[derive(Args)]
#[command(after_help = "Examples:
  fencepost new my-lock                writes my-lock.toml
  fencepost check my-lock.toml")]
pub(super) struct New {
    /// Model name: lower-case letters, digits and single hyphens
    #[arg(value_name = "NAME", value_parser = name)]
    name: String,
}

fn name(text: &str) -> Result<String, String> {
    let is_fine = text.starts_with(|first: char| first.is_ascii_lowercase())
        && text
            .chars()
            .all(|it| it.is_ascii_lowercase() || it.is_ascii_digit() || it == '-')
        && !text.ends_with('-')
        && !text.contains("--");
    if is_fine {
        Ok(text.to_string())
    } else {
        Err(
            "a name has lower-case letters, digits and single hyphens, and begins with a letter"
                .to_string(),
        )
    }
}

impl New {
    pub(super) fn run(&self) -> CliResult {
        let path = PathBuf::from(format!("{}.toml", self.name));
        let shown = path.display();
        let mut file = std::fs::File::create_new(&path).map_err(|error| {
            let reason = match error.kind() {
                std::io::ErrorKind::AlreadyExists => "it already exists".to_string(),
                _ => error.to_string(),
            };
            CliError::InvalidInput(format!("error: {shown} cannot be written: {reason}"))
        })?;
        file.write_all(template::text(&self.name).as_bytes())
            .map_err(|error| {
                CliError::InvalidInput(format!("error: {shown} cannot be written: {error}"))
            })?;
        emit(&format!(
            "Created {shown}\n\nCheck it:  fencepost check {shown}\n"
        ))
        .map(|()| 0)
    }
}
