//! The errors that the parser and the resolver report about a model's code.
//!
//! The code is often embedded in a TOML file, but the spans here are byte ranges in the code alone. The loader converts them to
//! positions in the file.

use fencepost_document::help::Help;

use crate::syntax::ast::Span;

/// An error in a code text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnostic {
    /// The underlined bytes.
    pub span: Span,
    /// The one-line message.
    pub title: String,
    /// The label under the span; may be empty.
    pub label: String,
    /// Explanations and lists of allowed values.
    pub notes: Vec<String>,
    /// Suggested fixes.
    pub help: Vec<Help>,
}

impl Diagnostic {
    /// An error at this span.
    #[must_use]
    pub fn new(span: Span, title: impl Into<String>, label: impl Into<String>) -> Self {
        Diagnostic {
            span,
            title: title.into(),
            label: label.into(),
            notes: Vec::new(),
            help: Vec::new(),
        }
    }

    /// Adds an explanation.
    #[must_use]
    pub fn note(mut self, note: impl Into<String>) -> Self {
        self.notes.push(note.into());
        self
    }

    /// Adds suggested fixes.
    #[must_use]
    pub fn help(mut self, help: impl IntoIterator<Item = Help>) -> Self {
        self.help.extend(help);
        self
    }
}
