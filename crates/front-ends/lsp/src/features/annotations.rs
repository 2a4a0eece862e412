//! Finds the statements of a model that need a `want` or `under` annotation, and builds the edits that insert it.
//!
//! `want` states that a thread begins an attempt to get a lock, and `under` states that a thread acts under its client's newest
//! grant of the lock. `check` asks for these annotations when it cannot prove a property without them. A `Site` is a tuple of a
//! block of compiled code, the position of an instruction in it, and the lock.

use std::ops::Range;

use fencepost_language::program::site::Site;
use fencepost_language::syntax::tokens;
use fencepost_loader::Model;
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::Property;
use gen_lsp_types::{Diagnostic, DiagnosticSeverity};

use crate::analysis::Analysis;
use crate::text::{Edit, line_at, line_break};

/// A statement that may need an annotation before it.
pub(super) struct Missing {
    pub(super) span: Range<usize>,
    pub(super) annotation: String,
    /// Whether the annotation is certainly needed, because the client has no `want` at all. In other cases, only a search can tell.
    is_certain: bool,
}

pub(super) fn missing(analysis: &Analysis) -> Vec<Missing> {
    let Some(model) = &analysis.model else {
        return Vec::new();
    };
    let program = &model.program;
    let needs_want = model.not_asked(Property::StuckLock).is_none();
    let certain = program.missing_want().map(|it| (it, "want", needs_want));
    let wants = program
        .requests_without_want()
        .into_iter()
        .map(|it| (it, "want", false));
    let unders = program
        .writes_without_under()
        .into_iter()
        .map(|it| (it, "under", false));
    let mut found: Vec<Missing> = Vec::new();
    for (site, word, is_certain) in certain.into_iter().chain(wants).chain(unders) {
        let annotation = match &program.locks.raw[..] {
            [_] => word.to_owned(),
            locks => format!("{word} {}", locks[usize::from(site.2)].name),
        };
        if let Some(span) = span(analysis, model, site)
            && !found
                .iter()
                .any(|it| it.span == span && it.annotation == annotation)
        {
            found.push(Missing {
                span,
                annotation,
                is_certain,
            });
        }
    }
    found
}

fn span(analysis: &Analysis, model: &Model, (code, pc, _): Site) -> Option<Range<usize>> {
    let code = &model.program.codes[code];
    let span = code
        .spans
        .get(usize::from(pc))
        .filter(|it| !it.is_empty())?;
    analysis.span(&model.sources.get(usize::from(code.source))?.place(span))
}

impl Missing {
    pub(super) fn diagnostic(&self, analysis: &Analysis) -> Option<Diagnostic> {
        let (severity, message) = (DiagnosticSeverity::Warning, Cutoff::MissingWant.reason());
        self.is_certain
            .then(|| analysis.diagnostic(&self.span, severity, message))
    }

    /// Returns two ways to insert the annotation, which differ in their indentation. After a label, lines are aligned either with
    /// the first statement or with each other.
    pub(super) fn edits(&self, text: &str) -> Vec<Edit> {
        let row = line_at(text, self.span.start);
        let lines = tokens::lines(&text[row.clone()]);
        let Some(first) = lines
            .first()
            .and_then(|it| it.tokens.get(it.statement_start()))
        else {
            return Vec::new();
        };
        let start = row.start + first.span.start;
        let blank = |it: char| if it == '\t' { it } else { ' ' };
        let aligned: String = text[row.start..start].chars().map(blank).collect();
        let next = text[row.end..].trim_start_matches(['\r', '\n']);
        let next = &next[..next.len() - next.trim_start_matches([' ', '\t']).len()];
        let edit = |indent| {
            let lines = format!("{}{}{indent}", self.annotation, line_break(text));
            Edit::new(start..start, lines)
        };
        vec![edit(&*aligned), edit(next)]
    }
}
