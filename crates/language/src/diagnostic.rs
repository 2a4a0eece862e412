//! A mistake in code, before anybody knows in which file the code stands.

use super::ast::Span;

/// What is wrong in a code text, where, what is allowed there, and the way out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnostic {
    /// Which bytes of the code text are underlined.
    pub span: Span,
    /// What is wrong, as one line.
    pub title: String,
    /// What to say beneath the underlined words; nothing if it is empty.
    pub label: String,
    /// Reasons, and lists of what is allowed.
    pub notes: Vec<String>,
    /// Ways out.
    pub help: Vec<String>,
}

impl Diagnostic {
    /// A mistake at this place.
    #[must_use]
    pub fn new(span: Span, title: impl Into<String>, label: impl Into<String>) -> Diagnostic {
        Diagnostic {
            span,
            title: title.into(),
            label: label.into(),
            notes: Vec::new(),
            help: Vec::new(),
        }
    }

    /// Adds a reason, or a list of what is allowed.
    #[must_use]
    pub fn note(mut self, note: impl Into<String>) -> Diagnostic {
        self.notes.push(note.into());
        self
    }

    /// Adds ways out.
    #[must_use]
    pub fn help(mut self, help: impl IntoIterator<Item = String>) -> Diagnostic {
        self.help.extend(help);
        self
    }
}
