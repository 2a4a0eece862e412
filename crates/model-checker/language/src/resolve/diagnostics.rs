//! Collects, sorts and deduplicates the errors of the resolver, which type-checks a model's code and lowers it to instructions.
//!
//! The resolver lowers all code several times, and each time is a *pass*. A *source* is the index of one code text of the model,
//! such as the code of one service. A *location key* is a number by which the loader finds a position in the model's TOML.
//! An *omission* is reachable code for which the resolver has emitted no instructions.

use std::collections::HashSet;

use fencepost_document::collections::OrderBy;
use fencepost_document::help::Help;
use fencepost_document::wording::{did_you_mean, listed};

use crate::resolve::declaration::{Dependency, LocatedDiagnostic};
use crate::syntax::ast::{Name, Span};
use crate::syntax::diagnostic::Diagnostic;
use crate::syntax::limits::Limit;

#[derive(Debug, Default)]
pub(super) struct Diagnostics {
    /// Discards errors, while types are still being inferred.
    pub quiet: bool,
    /// The current source text.
    pub source: Option<u16>,
    found: Vec<LocatedDiagnostic>,
    /// The first exceeded limit, kept even while quiet. It stops the resolver and replaces all other
    /// errors, which may result from stopping.
    exceeded: Option<LocatedDiagnostic>,
    /// Whether the current pass has met an error, even a discarded one or one that the parser or the loader reports.
    pub has_failed: bool,
    /// The source texts from which a statement is missing because of a syntax error.
    pub incomplete: HashSet<Option<u16>>,
    /// The first reachable code that the current pass could not lower.
    omitted: Option<(Option<u16>, Span)>,
}

impl Diagnostics {
    pub(super) fn begin_pass(&mut self) {
        (self.has_failed, self.omitted) = (false, None);
    }

    /// Records a statement that the parser has reported.
    pub(super) fn invalid_statement(&mut self) {
        self.has_failed = true;
        self.incomplete.insert(self.source);
    }

    /// Records that reachable code is missing from the program.
    pub(super) fn omit(&mut self, span: &Span) {
        self.omitted.get_or_insert((self.source, span.clone()));
    }

    /// Whether the current pass has left out reachable code, and no error explains it.
    pub(super) fn has_unexplained_omission(&self) -> bool {
        self.omitted.is_some() && !self.has_failed && self.is_empty()
    }

    /// Reports an omission that no error explains, because a proof about the remaining code would be false.
    pub(super) fn reject_omission(&mut self) {
        if self.has_unexplained_omission()
            && let Some((source, span)) = self.omitted.take()
        {
            self.begin(
                source,
                span,
                None,
                "internal error: this code could not be compiled".into(),
            )
            .note("this is a bug in Fencepost, and not in your model")
            // Code that the loader could not read may be the cause.
            .depends_on(Dependency::AllCode);
        }
    }

    /// Whether `count` is within the limit. If not, this is reported.
    pub(super) fn within(&mut self, limit: Limit, count: usize, span: &Span) -> bool {
        if count > limit.max {
            self.exceed(limit, span);
        }
        count <= limit.max
    }

    pub(super) fn exceed(&mut self, limit: Limit, span: &Span) {
        self.exceeded.get_or_insert_with(|| LocatedDiagnostic {
            source: self.source,
            diagnostic: limit.error(span),
            beside: None,
            depends_on: None,
            parameter: None,
        });
    }

    /// Reports a limit that a value in the TOML exceeds, by location key.
    pub(super) fn exceed_in_declaration(&mut self, limit: Limit, place: u32) {
        let error = limit.error(&(0..0));
        self.in_declaration(place, error.title)
            .note(error.notes.concat())
            .change(|located| located.diagnostic.help = error.help);
    }

    pub(super) fn has_exceeded_limit(&self) -> bool {
        self.exceeded.is_some()
    }

    pub(super) fn error(&mut self, span: &Span, title: impl Into<String>) -> DiagnosticBuilder<'_> {
        let source = self.source;
        self.begin(source, span.clone(), None, title.into())
    }

    /// Reports an unknown name, suggests the nearest known one, and lists them all after `intro`.
    pub(super) fn unknown(&mut self, name: &Name, title: String, intro: &str, known: &[&str]) {
        let error = self.error(&name.span, title).nearest(&name.node, known);
        if !known.is_empty() {
            error.note(format!("{intro} {}", listed(known, "and")));
        }
    }

    /// An error in the TOML, by location key.
    pub(super) fn in_declaration(
        &mut self,
        place: u32,
        title: impl Into<String>,
    ) -> DiagnosticBuilder<'_> {
        self.begin(None, 0..0, Some(place), title.into())
    }

    /// Begins an error that has no position in the model.
    pub(super) fn unlocated(&mut self, title: impl Into<String>) -> DiagnosticBuilder<'_> {
        self.begin(None, 0..0, None, title.into())
    }

    /// Begins an error at a span of a source, or at the location key `parameter`.
    fn begin(
        &mut self,
        source: Option<u16>,
        span: Span,
        parameter: Option<u32>,
        title: String,
    ) -> DiagnosticBuilder<'_> {
        self.has_failed = true;
        let located = LocatedDiagnostic {
            source,
            diagnostic: Diagnostic::new(span, title, ""),
            beside: None,
            depends_on: None,
            parameter,
        };
        DiagnosticBuilder {
            report: self,
            located: Some(located),
        }
    }

    /// The number of errors so far.
    pub(super) fn count(&self) -> usize {
        self.found.len()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.found.is_empty() && self.exceeded.is_none()
    }

    /// All errors in source order, deduplicated because copies of a client share their code.
    pub(super) fn into_sorted(mut self) -> Vec<LocatedDiagnostic> {
        if let Some(exceeded) = self.exceeded {
            return vec![exceeded];
        }
        self.found
            .order_by(|one| (one.source, one.diagnostic.span.start));
        let mut seen = HashSet::new();
        self.found.retain(|one| {
            let Diagnostic { span, title, .. } = &one.diagnostic;
            seen.insert((one.source, one.parameter, span.clone(), title.clone()))
        });
        self.found
    }
}

/// The first four bytes of a statement or declaration, which an error underlines in place of the whole span.
pub(super) fn head(span: &Span) -> Span {
    span.start..span.end.min(span.start + 4)
}

/// Records the diagnostic when dropped.
pub(super) struct DiagnosticBuilder<'r> {
    report: &'r mut Diagnostics,
    located: Option<LocatedDiagnostic>,
}

impl DiagnosticBuilder<'_> {
    fn change(mut self, change: impl FnOnce(&mut LocatedDiagnostic)) -> Self {
        if let Some(located) = &mut self.located {
            change(located);
        }
        self
    }

    pub(super) fn label(self, label: impl Into<String>) -> Self {
        self.change(|located| located.diagnostic.label = label.into())
    }

    pub(super) fn note(self, note: impl Into<String>) -> Self {
        self.change(|located| located.diagnostic.notes.push(note.into()))
    }

    pub(super) fn help(self, help: impl Into<Help>) -> Self {
        self.change(|located| located.diagnostic.help.push(help.into()))
    }

    /// Adds a spelling suggestion, if one is close.
    pub(super) fn nearest<S: AsRef<str>>(
        self,
        word: &str,
        candidates: impl IntoIterator<Item = S>,
    ) -> Self {
        match did_you_mean(word, candidates) {
            Some(question) => self.help(question),
            None => self,
        }
    }

    /// Makes the diagnostic also point to a declaration in the TOML. `place` is the key by which the loader finds that location.
    pub(super) fn declared_at(self, place: Option<u32>) -> Self {
        self.change(|located| located.parameter = place)
    }

    pub(super) fn depends_on(self, dependency: Dependency) -> Self {
        self.change(|located| located.depends_on = Some(dependency))
    }

    /// Adds a secondary span.
    pub(super) fn beside(self, span: &Span, label: impl Into<String>) -> Self {
        self.change(|located| located.beside = Some((span.clone(), label.into())))
    }
}

impl Drop for DiagnosticBuilder<'_> {
    fn drop(&mut self) {
        if let Some(located) = self.located.take()
            && !self.report.quiet
        {
            self.report.found.push(located);
        }
    }
}
