//! The mistakes that are found.

use std::collections::HashSet;

use crate::ast::Span;
use crate::declaration::LocatedDiagnostic;
use crate::diagnostic::Diagnostic;
use crate::document::wording::did_you_mean;
use crate::limits::Limit;

/// Gathers mistakes. While it is quiet, nothing is kept: types are still being worked out then.
#[derive(Debug, Default)]
pub(super) struct Report {
    /// Whether nothing is kept.
    pub quiet: bool,
    /// The code text that is being looked at.
    pub source: Option<u16>,
    found: Vec<LocatedDiagnostic>,
    /// The first exceeded limit, kept even while quiet. It stops the resolver and replaces all other
    /// errors, which may result from stopping.
    exceeded: Option<LocatedDiagnostic>,
}

impl Report {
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
            parameter: None,
        });
    }

    pub(super) fn has_exceeded_limit(&self) -> bool {
        self.exceeded.is_some()
    }

    /// A mistake at this place of the code text.
    pub(super) fn error(&mut self, span: &Span, title: impl Into<String>) -> Mistake<'_> {
        let source = self.source;
        self.mistake(source, span.clone(), None, title.into())
    }

    /// A mistake in the page, at the place that it knows by this key.
    pub(super) fn in_page(&mut self, place: u32, title: impl Into<String>) -> Mistake<'_> {
        self.mistake(None, 0..0, Some(place), title.into())
    }

    /// A mistake that has no place.
    pub(super) fn nowhere(&mut self, title: impl Into<String>) -> Mistake<'_> {
        self.mistake(None, 0..0, None, title.into())
    }

    fn mistake(
        &mut self,
        source: Option<u16>,
        span: Span,
        parameter: Option<u32>,
        title: String,
    ) -> Mistake<'_> {
        let diagnostic = Diagnostic {
            span,
            title,
            label: String::new(),
            notes: Vec::new(),
            help: Vec::new(),
        };
        let located = LocatedDiagnostic {
            source,
            diagnostic,
            beside: None,
            parameter,
        };
        Mistake {
            report: self,
            located: Some(located),
        }
    }

    /// Whether nothing was found.
    pub(super) fn is_empty(&self) -> bool {
        self.found.is_empty() && self.exceeded.is_none()
    }

    /// All that was found, in the order of the texts. Copies of a client share their text: what is wrong
    /// in it is said once.
    pub(super) fn into_found(mut self) -> Vec<LocatedDiagnostic> {
        if let Some(exceeded) = self.exceeded {
            return vec![exceeded];
        }
        self.found
            .sort_by_key(|one| (one.source, one.diagnostic.span.start));
        let mut seen = HashSet::new();
        self.found.retain(|one| {
            let Diagnostic { span, title, .. } = &one.diagnostic;
            seen.insert((one.source, one.parameter, span.clone(), title.clone()))
        });
        self.found
    }
}

/// A mistake that is being described; it is kept when the description is over.
pub(super) struct Mistake<'r> {
    report: &'r mut Report,
    located: Option<LocatedDiagnostic>,
}

impl Mistake<'_> {
    fn change(mut self, change: impl FnOnce(&mut LocatedDiagnostic)) -> Self {
        if let Some(located) = &mut self.located {
            change(located);
        }
        self
    }

    /// What to say beneath the underlined words.
    pub(super) fn label(self, label: impl Into<String>) -> Self {
        self.change(|located| located.diagnostic.label = label.into())
    }

    /// A reason, or a list of what is allowed.
    pub(super) fn note(self, note: impl Into<String>) -> Self {
        self.change(|located| located.diagnostic.notes.push(note.into()))
    }

    /// A way out.
    pub(super) fn help(self, help: impl Into<String>) -> Self {
        self.change(|located| located.diagnostic.help.push(help.into()))
    }

    /// What was probably meant, if a candidate is near.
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

    /// Another place of the same text that takes part.
    pub(super) fn beside(self, span: &Span, label: impl Into<String>) -> Self {
        self.change(|located| located.beside = Some((span.clone(), label.into())))
    }
}

impl Drop for Mistake<'_> {
    fn drop(&mut self) {
        if let Some(located) = self.located.take()
            && !self.report.quiet
        {
            self.report.found.push(located);
        }
    }
}
