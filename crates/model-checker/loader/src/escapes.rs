//! Decodes the escapes of a TOML basic string, and maps spans of the result back to the file.

use std::ops::Range;

/// The value of a string with escapes.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Unescaped {
    pub(super) text: String,
    /// For each byte of `text`, the range of the written string that its character comes from.
    spellings: Vec<Range<usize>>,
}

impl Unescaped {
    /// `written` is the text between the quotes. An invalid escape, which the TOML parser reports, stays as it is.
    pub(super) fn new(written: &str) -> Unescaped {
        let (mut text, mut spellings) = (String::new(), Vec::new());
        let mut at = 0;
        while let Some(first) = written[at..].chars().next() {
            let (character, length) =
                escape(&written[at..]).unwrap_or((Some(first), first.len_utf8()));
            text.extend(character);
            spellings.resize(text.len(), at..at + length);
            at += length;
        }
        Unescaped { text, spellings }
    }

    /// Converts a span of the decoded text to the span of the written string.
    pub(super) fn written(&self, span: &Range<usize>) -> Range<usize> {
        let before = self.spellings[..span.end.min(self.spellings.len())].last();
        let end = before.map_or(0, |it| it.end);
        let first = self.spellings.get(span.start);
        first.map_or(end, |it| it.start.min(end))..end
    }
}

/// Decodes the escape at the start of `written`, and returns its character and its length in bytes.
/// The character is `None` for a backslash at the end of a line, which only removes the whitespace
/// after it. Returns `None` if the text does not start with a valid escape.
fn escape(written: &str) -> Option<(Option<char>, usize)> {
    let rest = written.strip_prefix('\\')?;
    let hexadecimal = |digits: usize| {
        let code = u32::from_str_radix(rest.get(1..=digits)?, 16).ok()?;
        Some((Some(char::from_u32(code)?), 2 + digits))
    };
    let character = match rest.chars().next()? {
        'b' => '\u{8}',
        'e' => '\u{1b}',
        'f' => '\u{c}',
        'n' => '\n',
        'r' => '\r',
        't' => '\t',
        same @ ('"' | '\\') => same,
        'x' => return hexadecimal(2),
        'u' => return hexadecimal(4),
        'U' => return hexadecimal(8),
        ' ' | '\t' | '\r' | '\n' => {
            let next = rest.trim_start_matches([' ', '\t', '\r', '\n']);
            return Some((None, written.len() - next.len()));
        }
        _ => return None,
    };
    Some((Some(character), 2))
}

#[cfg(test)]
mod tests {
    use fencepost_document::{SourceText, toml};

    use super::*;

    #[test]
    fn the_text_is_that_of_the_toml_parser() {
        let written = "a\\b\\e\\f\\n\\r\\t\\\"\\\\n \\x41\\u00e9\\U0001F512é \\ \r\n\n  z\n";
        let file = SourceText::file("x.toml", format!("\"\"\"{written}\"\"\""));
        let parsed = toml::parse_value(&file, 0).unwrap();
        assert_eq!(parsed.text(), Some(&*Unescaped::new(written).text));
    }

    #[test]
    fn a_span_covers_the_spelling_of_its_characters() {
        let written = "a\\n\\u0062c\\\n  d";
        let unescaped = Unescaped::new(written);
        assert_eq!(unescaped.text, "a\nbcd");
        assert_eq!(&written[unescaped.written(&(2..4))], "\\u0062c");
        assert_eq!(&written[unescaped.written(&(4..9))], "d");
        assert_eq!(unescaped.written(&(1..1)), 1..1);
    }
}
