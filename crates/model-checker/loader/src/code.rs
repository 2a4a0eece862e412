//! Maps positions in the code that a model file embeds to locations in that file, and caches the
//! results of parsing the code.
//!
//! A model file is TOML, and its strings contain code in Fencepost's model language. The parser
//! sees only the code, so its offsets must be translated before an error can point into the file.
//! The *library* is the model code that is built into Fencepost.

use std::collections::HashMap;
use std::ops::Range;
use std::sync::{Arc, Mutex, PoisonError};

use fencepost_document::{Location, SourceText, SpecError};
use fencepost_language::syntax::ast::{Code, Span};
use fencepost_language::syntax::diagnostic::Diagnostic;

use crate::escapes::Unescaped;

/// A code text: part of a model file, an included file or a library component.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Source {
    /// The whole file that contains the code.
    text: Arc<SourceText>,
    /// The bytes of `text` that are the code.
    span: Range<usize>,
    /// The decoded code, if the span has TOML escapes.
    unescaped: Option<Arc<Unescaped>>,
    /// The code with a library procedure appended, if `extend` has been called.
    extended: Option<Arc<Extended>>,
    /// The command that prints the whole text, if that is not a file on disk.
    pub(super) command: Option<Arc<str>>,
}

/// Code that is followed by a procedure of the library.
#[derive(Debug, PartialEq, Eq)]
struct Extended {
    code: String,
    /// The length in bytes of the model's own code, at the start of `code`.
    own_length: usize,
    /// The call of the procedure. Messages about any part of the procedure point here.
    call: Span,
}

impl Source {
    /// Appends a procedure of the library. `own` replaces the existing code, and must have the same offsets. Errors inside the
    /// procedure are reported at `call`.
    pub(crate) fn extend(&mut self, own: &str, procedure: &str, call: Span) {
        let (own_length, code) = (own.len(), format!("{own}\n{procedure}"));
        self.extended = Some(Arc::new(Extended {
            code,
            own_length,
            call,
        }));
    }

    /// The code without any procedure of the library.
    pub(crate) fn own_code(&self) -> &str {
        let code = self.code();
        &code[..self
            .extended
            .as_ref()
            .map_or(code.len(), |extended| extended.own_length)]
    }

    /// A file that has only code.
    #[must_use]
    pub fn whole(text: &Arc<SourceText>) -> Source {
        Source {
            text: Arc::clone(text),
            span: 0..text.content.len(),
            unescaped: None,
            command: None,
            extended: None,
        }
    }

    /// The content of a TOML string.
    #[must_use]
    pub fn of_string(string: &Location) -> Source {
        let (text, span) = (Arc::clone(string.text()), content(string));
        let written = &text.content[string.span()];
        let has_escapes = written.starts_with('"') && written.contains('\\');
        let unescaped = has_escapes.then(|| Arc::new(Unescaped::new(&text.content[span.clone()])));
        Source {
            text,
            span,
            unescaped,
            command: None,
            extended: None,
        }
    }

    /// Whether the code is a whole file, instead of a string inside a TOML file.
    pub(super) fn is_whole(&self) -> bool {
        self.span.len() == self.text.content.len()
    }

    /// Returns this code with its position in `text`. `text` must differ from the current text only by lines added before the
    /// code.
    pub(super) fn moved_to(&self, text: &Arc<SourceText>) -> Source {
        let added = text.content.len() - self.text.content.len();
        Source {
            text: Arc::clone(text),
            span: self.span.start + added..self.span.end + added,
            ..self.clone()
        }
    }

    /// Whether the file spells the code with TOML escapes.
    #[must_use]
    pub fn has_escapes(&self) -> bool {
        self.unescaped.is_some()
    }

    /// The file path, or a name in its place.
    #[must_use]
    pub fn origin(&self) -> &str {
        &self.text.origin
    }

    /// The code.
    #[must_use]
    pub fn code(&self) -> &str {
        if let Some(extended) = &self.extended {
            return &extended.code;
        }
        match &self.unescaped {
            Some(unescaped) => &unescaped.text,
            None => &self.text.content[self.span.clone()],
        }
    }

    /// Line and column in the whole file, both from 1, of a span of the code.
    #[must_use]
    pub fn line_and_column(&self, span: &Span) -> (usize, usize) {
        self.place(span).line_and_column()
    }

    /// The place in the whole file of a span of the code.
    pub fn place(&self, span: &Span) -> Location {
        // An appended procedure is not in the file, so a span inside it is replaced by its call.
        let added = self
            .extended
            .as_ref()
            .filter(|extended| span.start > extended.own_length);
        let span = added.map_or(span, |extended| &extended.call);
        let span = match &self.unescaped {
            Some(unescaped) => unescaped.written(span),
            None => span.clone(),
        };
        let end = self.span.end;
        let shifted = |byte: usize| self.span.start.saturating_add(byte).min(end);
        Location::new(&self.text, shifted(span.start)..shifted(span.end))
    }

    /// The error of a diagnostic for this code.
    #[must_use]
    pub fn to_spec_error(&self, found: &Diagnostic) -> SpecError {
        let error = SpecError::at(&self.place(&found.span), &*found.title, &*found.label);
        with_notes(error, found)
    }
}

pub(super) fn with_notes(error: SpecError, found: &Diagnostic) -> SpecError {
    let error = found
        .notes
        .iter()
        .fold(error, |error, note| error.note(&**note));
    error.help(found.help.clone())
}

/// The span between a string's quotes.
fn content(string: &Location) -> Range<usize> {
    let span = string.span();
    let written = &string.text().content[span.clone()];
    let quoted = ["'''", "\"\"\"", "'", "\""]
        .into_iter()
        .find_map(|quotes| Some((quotes, written.strip_prefix(quotes)?)));
    // A value that comes from `--set` does not need to have quotes.
    let Some((quotes, rest)) = quoted else {
        return span;
    };
    let content = rest.trim_suffix(quotes);
    // TOML drops a newline directly after the opening quotes.
    let newline = match quotes.len() {
        3 if content.starts_with("\r\n") => 2,
        3 if content.starts_with('\n') => 1,
        _ => 0,
    };
    let start = span.start + quotes.len() + newline;
    start..start + content.len() - newline
}

#[derive(Debug)]
pub(super) struct Parsed {
    pub code: Code,
    pub errors: Vec<Diagnostic>,
}

/// The parse results by source text. They are cached because `sweep` loads the same code for every combination of settings.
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

/// Each name in the code, outside comments, with its offset.
pub(crate) fn names(code: &str) -> impl Iterator<Item = (usize, &str)> {
    let lines = code.lines().filter_map(|line| line.split('#').next());
    let is_separator = |letter: char| !letter.is_alphanumeric() && letter != '-';
    let names = lines.flat_map(move |line| line.split(is_separator));
    names.filter_map(|name| Some((code.substr_range(name)?.start, name)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn source(content: &str) -> (usize, String) {
        let file = SourceText::file("x.toml", content);
        let document = fencepost_document::toml::parse(&file).unwrap();
        let place = &document.entry("code").unwrap().node.place;
        let source = Source::of_string(place);
        (source.span.start, source.code().to_string())
    }

    #[test]
    fn code_offset_is_the_start_of_its_first_line() {
        let toml = "a = 1\ncode = '''\nstate\n  x: id\n'''\n";
        let start = toml.find("state").unwrap();
        assert_eq!(source(toml), (start, "state\n  x: id\n".into()));
        let windows = toml.replace('\n', "\r\n");
        let start = windows.find("state").unwrap();
        assert_eq!(source(&windows), (start, "state\r\n  x: id\r\n".into()));
        assert_eq!(source("code = 'loop'"), (8, "loop".into()));
        assert_eq!(source("code = \"\"\"\nloop\n\"\"\""), (11, "loop\n".into()));
    }

    #[test]
    fn only_basic_strings_have_escapes() {
        assert_eq!(
            source(r#"code = "state\n  x: id""#),
            (8, "state\n  x: id".into())
        );
        assert_eq!(source("code = '''a\\n'''"), (10, "a\\n".into()));
    }

    #[test]
    fn spans_in_code_map_to_spans_in_the_file() {
        let text = SourceText::file("x.toml", "code = '''\n  a b\n'''");
        let source = Source {
            span: 11..17,
            ..Source::whole(&text)
        };
        assert_eq!(source.line_and_column(&(2..3)), (2, 3));
        assert_eq!(source.place(&(4..99)).span(), 15..17);
    }
}
