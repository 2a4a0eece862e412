//! Produces the errors and warnings that the editor shows for a document.
//!
//! The errors come from the loader, which reads a model file. The warnings are about what would make `check` fail or give up. A
//! model's *variants* are its named sets of settings, and each variant can have warnings of its own.

use std::collections::BTreeMap;
use std::ops::Range;

use fencepost_document::{Location, SpecError, harmless};
use fencepost_loader::draft;
use gen_lsp_types::{Diagnostic, DiagnosticRelatedInformation, DiagnosticSeverity, Message};

use super::{annotations, expectations};
use crate::analysis::Analysis;
use crate::text::line_at;
use crate::workspace::Workspace;

pub(crate) fn all(workspace: &Workspace, analysis: &Analysis) -> Vec<Diagnostic> {
    let errors = analysis.errors.iter();
    let errors = errors.map(|it| of_error(workspace, analysis, it));
    let annotations = annotations::missing(analysis).into_iter();
    let annotations = annotations.filter_map(|it| it.diagnostic(analysis));
    let expectations = expectations::missing(analysis).into_iter();
    let expectations = expectations.map(|it| it.diagnostic(analysis));
    let warnings = warnings(analysis).into_iter().chain(annotations);
    errors.chain(warnings).chain(expectations).collect()
}

/// Returns the diagnostic for a document that is too long for `check` to read.
pub(crate) fn too_long() -> Diagnostic {
    Diagnostic {
        severity: Some(DiagnosticSeverity::Error),
        source: Some("fencepost".to_owned()),
        message: Message::String("the file is longer than 1 MiB".to_owned()),
        ..Diagnostic::default()
    }
}

/// Returns the loader's warnings for this document and its variants. Each warning underlines the text from its position to the end
/// of the code in that line, without a trailing comment.
fn warnings(analysis: &Analysis) -> Vec<Diagnostic> {
    let text = analysis.content();
    let variants = analysis.file.iter().flat_map(|file| {
        let models = file
            .variants
            .iter()
            .map(|it| file.model(Some(&it.name), &[]));
        models.flatten()
    });
    // The key is the offset of the warning, so a warning that several variants share is shown only once.
    let mut found = BTreeMap::new();
    for model in analysis.model.iter().cloned().chain(variants) {
        for warning in model
            .warnings()
            .iter()
            .filter(|it| it.origin == analysis.text.origin)
        {
            // Convert the warning's line and column, which both count from 1, to a byte offset.
            let lines = text.split_inclusive('\n').take(warning.line - 1);
            let row = line_at(text, lines.map(str::len).sum());
            let before = text[row.clone()].chars().take(warning.column - 1);
            let start = row.start + before.map(char::len_utf8).sum::<usize>();
            let code = text[start..row.end].split('#').next().unwrap_or_default();
            let span = start..start + code.trim_end().len();
            let diagnostic =
                || analysis.diagnostic(&span, DiagnosticSeverity::Warning, &warning.message);
            found.entry(start).or_insert_with(diagnostic);
        }
    }
    found.into_values().collect()
}

/// Converts an error of the loader to a diagnostic.
pub(super) fn of_error(
    workspace: &Workspace,
    analysis: &Analysis,
    error: &SpecError,
) -> Diagnostic {
    let mut lines = vec![error.title().to_owned()];
    let mut related = Vec::from_iter(error.secondary());
    // If the error is in another file, the message names that file, and the diagnostic links to it.
    if let Some((place, _)) = error.primary()
        && analysis.span(place).is_none()
    {
        let (line, _) = place.line_and_column();
        lines.push(format!("in {}:{line}", place.text().origin));
        related.push((place, error.title()));
    }
    let label = error.primary().map_or("", |(_, label)| label);
    lines.extend(draft::details(error, label));
    let related = related.into_iter().filter_map(|(place, label)| {
        Some(DiagnosticRelatedInformation {
            location: workspace.locate(place)?,
            message: harmless(if label.is_empty() {
                "declared here"
            } else {
                label
            }),
        })
    });
    Diagnostic {
        related_information: Some(related.collect()).filter(|it: &Vec<_>| !it.is_empty()),
        ..analysis.diagnostic(
            &span(analysis, error),
            DiagnosticSeverity::Error,
            &lines.join("\n"),
        )
    }
}

/// Returns the part of the document to underline. An error in another file is shown at the key that includes that file. An error
/// without a location is shown on the first line.
pub(super) fn span(analysis: &Analysis, error: &SpecError) -> Range<usize> {
    let including = |place: &Location| {
        let mut blocks = analysis.outline.blocks.iter();
        let block = blocks.find(|it| it.source.origin() == place.text().origin)?;
        analysis.span(block.included_at.as_ref()?)
    };
    let found = error
        .primary()
        .and_then(|(it, _)| analysis.span(it).or_else(|| including(it)));
    found.unwrap_or_else(|| line_at(analysis.content(), 0))
}
