//! Works on the tokens of a TOML text: accepts no-break spaces, and finds the cause of a syntax error where the
//! parser would report only a consequence.
//!
//! A token is a pair of its kind (`.0`) and its byte range (`.1`). A *block* is a multi-line string, which model files use for
//! code. A *bare word* is text outside quotes, and a *typographic* quote is a curly quote such as word processors insert.

use std::ops::Range;
use std::sync::Arc;

use toml_parser::Source;
use toml_parser::lexer::TokenKind;

use crate::SpecError;
use crate::characters::{NO_BREAK_SPACES, invisible, is_typographic_quote};
use crate::help::{Change, Help};
use crate::text::{Location, SourceText};
use crate::wording::quoted;

/// Replaces the no-break spaces outside strings by ordinary spaces. The result has the same length in bytes, so that spans stay valid.
pub(crate) fn normalised(written: &str) -> String {
    let mut text = written.to_string();
    for space in NO_BREAK_SPACES {
        text = text.replace(space, &" ".repeat(space.len_utf8()));
    }
    let parts = tokens(&text).map(|(kind, span)| match quotes(kind) {
        Some(_) => (span.start, &written[span]),
        None => (span.start, &text[span]),
    });
    let mut normalised = String::with_capacity(text.len());
    for (start, part) in parts {
        // The lexer skips a byte order mark.
        normalised += &text[normalised.len()..start];
        normalised += part;
    }
    normalised
}

/// Blanks each line that begins with a key that no `=` follows, because the parser would stop there.
pub(crate) fn without_lone_keys(text: &str) -> String {
    let mut repaired = text.to_string();
    let tokens: Vec<_> = tokens(text)
        .filter(|it| it.0 != TokenKind::Whitespace)
        .collect();
    // The number of open brackets. Within a list or an inline table, a line need not have a key.
    let mut depth = 0_usize;
    for line in tokens.split(|it| matches!(it.0, TokenKind::Newline | TokenKind::Eof)) {
        let (Some(first), Some(last)) = (line.first(), line.last()) else {
            continue;
        };
        let is_header = first.0 == TokenKind::LeftSquareBracket;
        // In a dotted key, every second token is a dot. The first such token that is not a dot should be `=`.
        let after_key = line
            .iter()
            .skip(1)
            .step_by(2)
            .find(|it| it.0 != TokenKind::Dot);
        if depth == 0 && !is_header && after_key.is_none_or(|it| it.0 != TokenKind::Equals) {
            let span = first.1.start..last.1.end;
            repaired.replace_range(span.clone(), &" ".repeat(span.len()));
        } else if depth > 0 || !is_header {
            depth = line.iter().fold(depth, |depth, token| match token.0 {
                TokenKind::LeftSquareBracket | TokenKind::LeftCurlyBracket => depth + 1,
                TokenKind::RightSquareBracket | TokenKind::RightCurlyBracket => {
                    depth.saturating_sub(1)
                }
                _ => depth,
            });
        }
    }
    repaired
}

fn tokens(text: &str) -> impl Iterator<Item = (TokenKind, Range<usize>)> {
    let tokens = Source::new(text).lex();
    tokens.map(|it| (it.kind(), it.span().start()..it.span().end()))
}

/// The delimiter of a string token.
fn quotes(kind: TokenKind) -> Option<&'static str> {
    match kind {
        TokenKind::LiteralString => Some("'"),
        TokenKind::BasicString => Some("\""),
        TokenKind::MlLiteralString => Some("'''"),
        TokenKind::MlBasicString => Some("\"\"\""),
        _ => None,
    }
}

/// A text that is not valid TOML. `text` is the [`normalised`] part of `source` from `offset` to its end.
pub(crate) struct Invalid<'a> {
    pub(crate) source: &'a Arc<SourceText>,
    pub(crate) offset: usize,
    pub(crate) text: &'a str,
}

impl Invalid<'_> {
    /// Finds the first unclosed multi-line string, typographic quote, invisible character or Markdown fence.
    pub(crate) fn cause(&self) -> Option<SpecError> {
        let mut previous = TokenKind::Newline;
        for (kind, span) in tokens(self.text) {
            let cause = match quotes(kind) {
                None if kind == TokenKind::Atom => self.in_bare_word(span),
                None => None,
                Some(quote @ ("'" | "\"")) => self.in_string(span, quote),
                Some(quotes) if previous == TokenKind::Equals => self.in_block(span, quotes),
                // The opening quotes may be missing. In that case the lexer takes strings for TOML, and TOML for strings, from here on.
                Some(_) => return None,
            };
            if cause.is_some() {
                return cause;
            }
            if kind != TokenKind::Whitespace {
                previous = kind;
            }
        }
        None
    }

    /// Whether every multi-line string is the value of a key.
    pub(crate) fn has_paired_quotes(&self) -> bool {
        tokens(self.text).all(|(kind, span)| {
            quotes(kind).is_none_or(|it| it.len() == 1)
                || self.line_before(span.start).1.trim_end().ends_with('=')
        })
    }

    fn in_bare_word(&self, span: Range<usize>) -> Option<SpecError> {
        let word = &self.text[span.clone()];
        if word.starts_with("```") {
            let error = SpecError::at(&self.place(span), "this is a Markdown code fence", "");
            return Some(error.help(["delete this line, and the fence at the other end"]));
        }
        // The lexer does not look for the start of a string within a word.
        let bare = word.split(['"', '\'']).next()?;
        bare.char_indices().find_map(|(at, character)| {
            let place = self.character(span.start + at, character);
            match invisible(character) {
                Some((title, help)) => Some(SpecError::at(&place, title, "").help([help])),
                None => is_typographic_quote(character).then(|| typographic(&place)),
            }
        })
    }

    /// Reports a single-line string that ends in a typographic quote instead of its closing quote.
    fn in_string(&self, span: Range<usize>, quote: &str) -> Option<SpecError> {
        let content = &self.text[span.start + 1..span.end];
        let (at, last) = content
            .char_indices()
            .rfind(|(_, it)| is_typographic_quote(*it))?;
        // An apostrophe within a word is not meant as a closing quote.
        let is_closing = !content[at + last.len_utf8()..].starts_with(char::is_alphanumeric);
        (is_closing && !content.ends_with(quote))
            .then(|| typographic(&self.character(span.start + 1 + at, last)))
    }

    /// Reports a multi-line string without closing quotes. Such a string runs to the end of the text, or to the quotes that open the
    /// next multi-line string.
    fn in_block(&self, span: Range<usize>, quotes: &str) -> Option<SpecError> {
        let start = span.start + quotes.len();
        let content = &self.text[start..span.end];
        // Quotes that follow `key =` on a later line were meant to open the next string, and not to close this string.
        let opens_next = |it: &str| it.contains('\n') && it.trim_end_matches(' ').ends_with('=');
        if content
            .strip_suffix(quotes)
            .is_some_and(|it| !opens_next(it))
        {
            return None;
        }
        let (line_start, key) = self.line_before(span.start);
        let mut headers = self.text[..line_start].lines().rev();
        let table = headers
            .find_map(header)
            .map(|it| format!(" of {}", quoted(it)));
        let title = format!(
            "{}{} has no closing `{quotes}`",
            quoted(key.trim_matches([' ', '\t', '='])),
            table.unwrap_or_default()
        );
        let mut error =
            SpecError::at(&self.place(span.start..start), title, "opened here").help([Help::new(
                Change::CloseString,
                "end it with `{}` on a line of its own",
                &[quotes],
            )]);
        // Look for where the string was meant to end: at a line that begins with a typographic quote, or before the next table
        // header.
        let mut at = start;
        for line in content.split_inclusive('\n') {
            if let Some(quote) = line.chars().next().filter(|it| is_typographic_quote(*it)) {
                return Some(typographic(&self.character(at, quote)));
            }
            if header(line).is_some() {
                let place = self.place(at..at + line.trim_end().len());
                error = error.beside(&place, "it should end before this table");
                break;
            }
            at += line.len();
        }
        Some(error)
    }

    /// The start of the line that contains the position, and its text up to there.
    fn line_before(&self, position: usize) -> (usize, &str) {
        let start = self.text[..position].rfind('\n').map_or(0, |it| it + 1);
        (start, &self.text[start..position])
    }

    fn character(&self, at: usize, character: char) -> Location {
        self.place(at..at + character.len_utf8())
    }

    fn place(&self, span: Range<usize>) -> Location {
        Location::new(
            self.source,
            self.offset + span.start..self.offset + span.end,
        )
    }
}

/// The table header that a line consists of.
fn header(line: &str) -> Option<&str> {
    let line = line.split('#').next()?.trim();
    (line.starts_with('[') && line.ends_with(']')).then_some(line)
}

fn typographic(place: &Location) -> SpecError {
    SpecError::at(place, "typographic quotes cannot start or end a string", "")
        .help(["use straight quotes throughout: `\"` around a value, `'''` around code"])
}
