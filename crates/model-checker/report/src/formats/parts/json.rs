//! Errors and statuses in the JSON report.

use fencepost_check::Status;
use fencepost_document::SpecError;
use serde::Serialize;

#[derive(Serialize)]
pub(crate) struct ErrorView<'a> {
    message: &'a str,
    file: Option<&'a str>,
    line: Option<usize>,
    column: Option<usize>,
    path: &'a [String],
}

pub(crate) fn error_view<'a>(error: &'a SpecError, path: &'a [String]) -> ErrorView<'a> {
    let place = error.line_and_column();
    ErrorView {
        message: error.title(),
        file: error.origin(),
        line: place.map(|(line, _)| line),
        column: place.map(|(_, column)| column),
        path,
    }
}

/// The name of a status in the JSON report.
pub(crate) fn standing(standing: Status) -> &'static str {
    match standing {
        Status::Good => "good",
        Status::Violated => "violated",
        Status::Finding => "finding",
        Status::Note => "note",
        Status::Unknown => "unknown",
        Status::Unexpected(_) => "unexpected",
    }
}
