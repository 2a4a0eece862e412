//! Renders reports and counterexamples as named in-memory files. The caller writes them.
//!
//! A *stem* is the name of a counterexample's file without its extension.

use std::fs;
use std::iter::once_with;
use std::path::{Component, Path, PathBuf};

use super::json;
pub use crate::counterexample::file_names::planned_stems;
use crate::counterexample::file_names::stems;
use crate::counterexample::trace_format;
use crate::job::JobCase;
use crate::{Invocation, Replayed, Results, TraceFormat, html};

/// File name of the HTML report.
pub const PAGE: &str = "index.html";
/// File name of the JSON report.
pub const REPORT: &str = "report.json";

/// Returns the absolute path without symbolic links, as it will be when the missing directories
/// have been created.
#[must_use]
pub fn resolved(path: &Path) -> PathBuf {
    let mut result = fs::canonicalize(".").unwrap_or_default();
    for component in path.components() {
        match component {
            Component::ParentDir => drop(result.pop()),
            name => result.push(name),
        }
        result = fs::canonicalize(&result).unwrap_or(result);
    }
    result
}

/// A file to be written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct File {
    /// The name of the file, without directories.
    pub name: String,
    /// The file's text.
    pub content: String,
}

/// Returns the JSON and HTML reports, and every counterexample in every format. Each file is
/// rendered only when the iterator reaches it.
///
/// The JSON report is first, because it marks a directory as one that the next report may replace.
pub fn everything<'a>(
    results: Results<'a>,
    invocation: &'a Invocation,
) -> impl Iterator<Item = serde_json::Result<File>> + 'a {
    let report = once_with(move || file(REPORT, json::report(results, invocation)));
    let formats = TraceFormat::ALL
        .into_iter()
        .filter(|format| *format != TraceFormat::Html);
    report
        .chain(once_with(move || page(results, invocation)))
        .chain(formats.flat_map(move |format| counterexamples(format, results, invocation)))
}

/// Renders one file per counterexample, named after its property. For HTML, the result is a single page.
///
/// # Errors
/// If JSON serialisation fails.
pub fn in_form(
    format: TraceFormat,
    results: Results<'_>,
    invocation: &Invocation,
) -> serde_json::Result<Vec<File>> {
    if format == TraceFormat::Html {
        return Ok(vec![page(results, invocation)?]);
    }
    counterexamples(format, results, invocation).collect()
}

fn page(results: Results<'_>, invocation: &Invocation) -> serde_json::Result<File> {
    file(PAGE, html::page::render(results, invocation))
}

fn counterexamples<'a>(
    format: TraceFormat,
    results: Results<'a>,
    invocation: &'a Invocation,
) -> impl Iterator<Item = serde_json::Result<File>> + 'a {
    let (job_stems, model_stems) = stems(results);
    let of_jobs = results
        .jobs
        .iter()
        .zip(job_stems)
        .flat_map(move |(check, stems)| {
            JobCase::all(check).map(move |case| {
                file(
                    &format!("{}{}", stems[&case.story.harm], format.extension()),
                    case.draw(format, invocation),
                )
            })
        });
    let of_models = results
        .models
        .iter()
        .zip(model_stems)
        .flat_map(move |(check, stems)| {
            let cases = check
                .properties()
                .filter_map(|row| Replayed::of(check, row));
            cases.map(move |case| {
                let name = format!("{}{}", stems[&case.row.id], format.extension());
                file(&name, trace_format::draw(format, &case, invocation))
            })
        });
    of_jobs.chain(of_models)
}

fn file(name: &str, content: serde_json::Result<String>) -> serde_json::Result<File> {
    let name = name.to_owned();
    content.map(|content| File { name, content })
}
