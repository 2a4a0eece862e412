//! Says where a text comes from: a file on disk, the catalogue of built-in models, or an expansion.
//!
//! The *origin* of a text is the name that messages use for it: a path, with a suffix if the text
//! is not a file on disk. An *expansion* is the model with code that Fencepost generates from a
//! short-form model, which has only settings.

use fencepost_language::syntax::ast::Span;

use crate::code::Source;

/// The suffix of a catalogue model's origin.
pub const BUILT_IN: &str = " (built in)";

/// The suffix of an expansion's origin.
const IN_FULL: &str = " (in full)";

/// The file path of an origin; for a catalogue model, its path in the repository.
pub fn path_of(origin: &str) -> &str {
    origin.trim_suffix(BUILT_IN)
}

/// Whether the text is part of Fencepost, instead of a file on disk.
#[must_use]
pub fn is_built_in(origin: &str) -> bool {
    origin.ends_with(BUILT_IN)
}

/// Whether Fencepost has generated the text, from a short form or from jobs.
#[must_use]
pub fn is_expansion(origin: &str) -> bool {
    origin.ends_with(IN_FULL)
}

/// The origin of a short form's expansion.
pub(super) fn in_full(origin: &str) -> String {
    format!("{origin}{IN_FULL}")
}

impl Source {
    /// Whether a source is part of the expansion of a short form.
    #[must_use]
    pub fn is_expansion(&self) -> bool {
        is_expansion(self.origin())
    }

    /// Where a user finds the lines of a source: the path of a file, or "the output of `fencepost models redlock`".
    #[must_use]
    pub fn file_to_open(&self) -> String {
        match &self.command {
            Some(command) => format!("the output of `{command}`"),
            None => self.origin().to_string(),
        }
    }
}

/// What follows the word "line" in a report: "12" in the model file, and otherwise "12 of store.lock".
#[must_use]
pub fn line_number(source: &Source, span: &Span) -> String {
    let (line, _) = source.line_and_column(span);
    if source.is_whole() || source.is_expansion() {
        format!("{line} of {}", source.file_to_open())
    } else {
        line.to_string()
    }
}
