//! Renders reports and counterexamples as named in-memory files. The caller writes them.

use std::path::{Path, PathBuf};

use super::file_names::stems;
use super::{Case, Invocation, TraceFormat, html, json, trace_format};
use crate::check::{Conclusion, Run};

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
    runs: &[Run],
    conclusion: Conclusion,
    invocation: &Invocation,
) -> serde_json::Result<Vec<File>> {
    let mut files = vec![
        File {
            name: PAGE.to_string(),
            content: html::page(runs, invocation)?,
        },
        File {
            name: REPORT.to_string(),
            content: json::report(runs, conclusion, invocation)?,
        },
    ];
    for format in TraceFormat::ALL
        .into_iter()
        .filter(|format| *format != TraceFormat::Html)
    {
        files.extend(in_form(format, runs, invocation)?);
    }
    Ok(files)
}

/// One file per counterexample, named after its property. HTML gives a single file.
///
/// # Errors
/// If JSON serialisation fails.
pub fn in_form(
    format: TraceFormat,
    runs: &[Run],
    invocation: &Invocation,
) -> serde_json::Result<Vec<File>> {
    if format == TraceFormat::Html {
        let content = html::page(runs, invocation)?;
        let name = PAGE.to_string();
        return Ok(vec![File { name, content }]);
    }
    let file = |(run, row): (&Run, _), stem: String| {
        let case = Case::of(run, row)?;
        let name = format!("{stem}{}", format.extension());
        Some(trace_format::draw(format, &case, invocation).map(|content| File { name, content }))
    };
    let mut files = Vec::new();
    for (run, names) in runs.iter().zip(stems(runs)) {
        for (row, stem) in run.rows.iter().zip(names) {
            files.extend(file((run, row), stem).transpose()?);
        }
    }
    Ok(files)
}
