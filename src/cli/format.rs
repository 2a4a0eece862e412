//! The formats of reports, and the helpers that several commands use to render them.

use std::path::PathBuf;

use clap::ValueEnum;
use fencepost_output::sanitise::Sanitised;
use fencepost_output::test_suite::{self, Suite};
use fencepost_report::formats::parts::markdown;

use super::CliError;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum Format {
    /// Plain text
    Human,
    /// JSON in a documented, versioned format
    Json,
    /// JUnit XML, with one test case for each property
    Junit,
    /// GitHub Actions annotations
    Github,
    /// A self-contained HTML page
    Html,
    /// A summary for a CI job or a pull request
    Markdown,
}

pub(super) fn junit_xml(suites: &[Suite]) -> Result<Sanitised, CliError> {
    let xml = test_suite::xml(suites).map_err(CliError::internal)?;
    Ok(Sanitised::plain(&xml))
}

/// A text report or an error, as a code block.
pub(super) fn as_markdown(text: &str) -> Sanitised {
    Sanitised::plain(&markdown::code_block(text))
}

/// The directory from which GitHub resolves the paths of annotations.
pub(super) fn base() -> PathBuf {
    std::env::current_dir().unwrap_or_default()
}

pub(super) fn name(value: impl ValueEnum) -> String {
    let value = value.to_possible_value();
    value.map_or_else(String::new, |value| value.get_name().to_string())
}
