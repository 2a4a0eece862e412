//! Maps spans in embedded code to locations in the enclosing file, and caches parse results.

use std::collections::HashMap;
use std::ops::Range;
use std::sync::{Arc, Mutex, PoisonError};

use fencepost_language::document::{Location, SourceText, SpecError};
use fencepost_language::syntax::ast::{Code, Span};
use fencepost_language::syntax::diagnostic::Diagnostic;

/// A code text: part of a model file, an included file or a library component.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Source {
    text: Arc<SourceText>,
    span: Range<usize>,
}

impl Source {
    pub(super) fn whole(text: &Arc<SourceText>) -> Source {
        Source {
            text: Arc::clone(text),
            span: 0..text.content.len(),
        }
    }

    /// The content of a TOML string, which must have no escapes so that offsets are exact.
    pub(super) fn of_string(string: &Location) -> Result<Source, SpecError> {
        let span = verbatim(string).ok_or_else(|| {
            SpecError::at(
                string,
                "code must be enclosed in `'''`",
                "a string with escapes",
            )
            .note("between `'''` and `'''` nothing is escaped, so error locations are exact")
            .help(["write `code = '''`, the code on lines of its own, and `'''` at the end"])
        })?;
        Ok(Source {
            text: Arc::clone(string.text()),
            span,
        })
    }

    /// The file path, or a name in its place.
    #[must_use]
    pub fn origin(&self) -> &str {
        &self.text.origin
    }

    /// The code.
    #[must_use]
    pub fn code(&self) -> &str {
        &self.text.content[self.span.clone()]
    }

    /// Line and column in the whole file, both from 1, of a span of the code.
    #[must_use]
    pub fn line_and_column(&self, span: &Span) -> (usize, usize) {
        self.place(span).line_and_column()
    }

    /// The place in the whole file of a span of the code.
    pub fn place(&self, span: &Span) -> Location {
        let end = self.span.end;
        let shifted = |byte: usize| self.span.start.saturating_add(byte).min(end);
        Location::new(&self.text, shifted(span.start)..shifted(span.end))
    }

    pub(super) fn to_spec_error(&self, found: &Diagnostic) -> SpecError {
        let error = SpecError::at(&self.place(&found.span), &*found.title, &*found.label);
        with_notes(error, found)
    }
}

pub(super) fn with_notes(error: SpecError, found: &Diagnostic) -> SpecError {
    let error = found
        .notes
        .iter()
        .fold(error, |error, note| error.note(&**note));
    error.help(found.help.iter())
}

/// The span of a string's content, unless it has escapes.
fn verbatim(string: &Location) -> Option<Range<usize>> {
    let span = string.span();
    let written = &string.text().content[span.clone()];
    let quotes = ["'''", "\"\"\"", "'", "\""]
        .into_iter()
        .find(|quotes| written.starts_with(quotes));
    // The value of `--set` needs no quotes.
    let Some(quotes) = quotes else {
        return Some(span);
    };
    let content = written
        .strip_prefix(quotes)
        .and_then(|rest| rest.strip_suffix(quotes))?;
    if quotes.starts_with('"') && content.contains('\\') {
        return None;
    }
    // TOML drops a newline directly after the opening quotes.
    let newline = match quotes.len() {
        3 if content.starts_with("\r\n") => 2,
        3 if content.starts_with('\n') => 1,
        _ => 0,
    };
    let start = span.start + quotes.len() + newline;
    Some(start..start + content.len() - newline)
}

#[derive(Debug)]
pub(super) struct Parsed {
    pub code: Code,
    pub errors: Vec<Diagnostic>,
}

/// A sweep loads the same code for every cell.
#[derive(Debug, Default)]
pub(super) struct ParseCache(Mutex<HashMap<String, Arc<Parsed>>>);

impl ParseCache {
    pub(super) fn parse(&self, code: &str) -> Arc<Parsed> {
        let mut known = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(parsed) = known.get(code) {
            return Arc::clone(parsed);
        }
        let (tree, errors) = fencepost_language::parse(code);
        let parsed = Arc::new(Parsed { code: tree, errors });
        known.insert(code.to_string(), Arc::clone(&parsed));
        parsed
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn source(content: &str) -> Option<(usize, String)> {
        let file = SourceText::file("x.toml", content);
        let document = fencepost_language::document::toml::parse(&file).unwrap();
        let place = &document.entry("code").unwrap().node.place;
        let source = Source::of_string(place).ok()?;
        Some((source.span.start, source.code().to_string()))
    }

    #[test]
    fn code_offset_is_the_start_of_its_first_line() {
        let toml = "a = 1\ncode = '''\nstate\n  x: id\n'''\n";
        let start = toml.find("state").unwrap();
        assert_eq!(source(toml), Some((start, "state\n  x: id\n".into())));
        let windows = toml.replace('\n', "\r\n");
        let start = windows.find("state").unwrap();
        assert_eq!(
            source(&windows),
            Some((start, "state\r\n  x: id\r\n".into()))
        );
        assert_eq!(source("code = 'loop'"), Some((8, "loop".into())));
        assert_eq!(
            source("code = \"\"\"\nloop\n\"\"\""),
            Some((11, "loop\n".into()))
        );
    }

    #[test]
    fn code_strings_with_escapes_are_rejected() {
        assert_eq!(source(r#"code = "state\n  x: id""#), None);
        assert_eq!(source("code = '''a\\n'''"), Some((10, "a\\n".into())));
    }

    #[test]
    fn spans_in_code_map_to_spans_in_the_file() {
        let text = SourceText::file("x.toml", "code = '''\n  a b\n'''");
        let source = Source { text, span: 11..17 };
        assert_eq!(source.line_and_column(&(2..3)), (2, 3));
        assert_eq!(source.place(&(4..99)).span(), 15..17);
    }
}
