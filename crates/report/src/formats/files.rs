//! Renders reports and counterexamples as named in-memory files. The caller writes them.

use std::path::{Path, PathBuf};

use fencepost_check::{CheckResult, Conclusion};

use super::json;
use crate::counterexample::file_names::stems;
use crate::counterexample::trace_format;
use crate::{Invocation, Replayed, TraceFormat, html};

/// File name of the HTML report.
pub const PAGE: &str = "index.html";
/// File name of the JSON report.
pub const REPORT: &str = "report.json";

/// Canonicalises a path whose file may not exist yet, to detect paths that name the same file.
#[must_use]
pub fn place(path: &Path) -> PathBuf {
    if let Ok(there) = path.canonicalize() {
        return there;
    }
    let parent = path
        .parent()
        .filter(|parent| !parent.as_os_str().is_empty());
    let parent = parent.unwrap_or(Path::new(".")).canonicalize();
    match (parent, path.file_name()) {
        (Ok(parent), Some(name)) => parent.join(name),
        _ => path.to_path_buf(),
    }
}

/// A file to be written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct File {
    /// Its name, without directories.
    pub name: String,
    /// The file's text.
    pub content: String,
}

/// The HTML and JSON reports, and every counterexample in every format.
///
/// # Errors
/// If JSON serialisation fails.
pub fn everything(
    checks: &[CheckResult],
    conclusion: Conclusion,
    invocation: &Invocation,
) -> serde_json::Result<Vec<File>> {
    let mut files = in_form(TraceFormat::Html, checks, invocation)?;
    files.push(File {
        name: REPORT.to_string(),
        content: json::report(checks, conclusion, invocation)?,
    });
    for format in TraceFormat::ALL {
        if format != TraceFormat::Html {
            files.extend(in_form(format, checks, invocation)?);
        }
    }
    Ok(files)
}

/// One file per counterexample, named after its property. HTML gives a single file.
///
/// # Errors
/// If JSON serialisation fails.
pub fn in_form(
    format: TraceFormat,
    checks: &[CheckResult],
    invocation: &Invocation,
) -> serde_json::Result<Vec<File>> {
    if format == TraceFormat::Html {
        let content = html::page::render(checks, invocation)?;
        let name = PAGE.to_string();
        return Ok(vec![File { name, content }]);
    }
    let mut files = Vec::new();
    for (check, stems) in checks.iter().zip(stems(checks)) {
        for case in check.rows().filter_map(|row| Replayed::of(check, row)) {
            files.push(File {
                name: format!("{}{}", stems[&case.row.id], format.extension()),
                content: trace_format::draw(format, &case, invocation)?,
            });
        }
    }
    Ok(files)
}
