//! The lexer: splits code into non-empty lines of tokens with their indentation, dropping comments.

use std::collections::HashSet;
use std::fmt;

use fencepost_document::characters::{invisible, is_space, is_typographic_quote};
use fencepost_document::duration;
use fencepost_document::fraction::Fraction;
use fencepost_document::help::{Change, Help};
use fencepost_document::wording::quoted;
use winnow::ascii::digit1;
use winnow::combinator::{alt, repeat};
use winnow::prelude::*;
use winnow::token::{one_of, take_while};

use super::indent::{Levels, width};
use crate::syntax::ast::Span;
use crate::syntax::diagnostic::Diagnostic;
use crate::syntax::hints;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Token {
    /// Letters, digits, `_` and inner hyphens.
    Word(String),
    Number(i64),
    /// A number with a unit, not yet validated.
    Duration(String),
    /// A decimal or a percentage.
    Fraction(String),
    Symbol(&'static str),
}

impl fmt::Display for Token {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Token::Word(text) | Token::Duration(text) | Token::Fraction(text) => text.fmt(out),
            Token::Number(number) => number.fmt(out),
            Token::Symbol(symbol) => symbol.fmt(out),
        }
    }
}

/// A token with its position in the text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Lexeme {
    pub(crate) token: Token,
    pub(crate) span: Span,
    /// The number of characters before the token in its line.
    pub(crate) column: usize,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Line {
    /// The column of the line's first token.
    pub(crate) indent: usize,
    /// Whether its indentation contains a tab.
    pub(crate) has_tabs: bool,
    /// The tokens of the line. There is always at least one token.
    pub(crate) lexemes: Vec<Lexeme>,
}

/// Each symbol comes before the symbols that are its prefixes, so that the longest symbol matches.
const SYMBOLS: [&str; 17] = [
    "..", "<=", ">=", "(", ")", "[", "]", ",", ":", ".", "+", "-", "*", "/", "<", ">", "=",
];

/// Splits code into lines of tokens. The lexer continues after an error, so it returns both the lines and the errors.
pub(crate) fn lines(text: &str) -> (Vec<Line>, Vec<Diagnostic>) {
    let mut lines = Vec::new();
    let mut errors = Vec::new();
    let mut levels = Levels::default();
    let mut reported = HashSet::new();
    let mut start = 0;
    for line in text.split_inclusive('\n') {
        let content = line.trim_end_matches(['\n', '\r']);
        if let Some(line) = self::line(content, start, &mut errors, &mut reported) {
            let first = &line.lexemes[0].span;
            if !levels.enter(indentation(content)) {
                errors.push(mixed_indentation(first.clone()));
            }
            lines.push(line);
        }
        start += line.len();
    }
    (lines, errors)
}

fn indentation(content: &str) -> &str {
    &content[..content.len() - content.trim_start_matches(is_space).len()]
}

fn mixed_indentation(span: Span) -> Diagnostic {
    Diagnostic::new(
        span,
        "inconsistent use of tabs and spaces",
        "the block of this line depends on the width of a tab",
    )
    .help(["indent this line and those above it with only tabs or only spaces".into()])
}

/// Splits one line into tokens, or returns `None` if it has no tokens. `start` is the line's byte offset in the text.
///
/// `reported` has the titles of errors that one mistake repeats, such as pasted quotes. Each of these errors is reported once.
fn line(
    content: &str,
    start: usize,
    errors: &mut Vec<Diagnostic>,
    reported: &mut HashSet<String>,
) -> Option<Line> {
    let indent = indentation(content);
    let mut lexemes = Vec::new();
    let mut rest = content;
    // The byte offset of the current token in the whole text, and the token's column in this line.
    let (mut at, mut column) = (start, 0);
    loop {
        rest = rest.trim_start_matches(is_space);
        if rest.is_empty() || rest.starts_with('#') {
            break;
        }
        let position = content.len() - rest.len();
        column += content[at - start..position].chars().count();
        at = start + position;
        if rest.starts_with("//") {
            let comment =
                Diagnostic::new(at..at + 2, "`//` does not start a comment", "unexpected");
            errors.push(comment.help([Help::replace("a comment begins with `{}`", &["#"])]));
            break;
        }
        // A C-style operator is replaced by the language's words for it. Only `==` and `!=` are accepted without an error.
        if let Some((symbol, words)) = hints::operator(rest) {
            let span = at..at + symbol.len();
            if !matches!(symbol, "==" | "!=") {
                let title = format!("the language does not have the operator `{symbol}`");
                let help = Help::write(&words.join(" "));
                errors.push(Diagnostic::new(span.clone(), title, "unexpected").help([help]));
            }
            lexemes.extend(words.iter().map(|word| Lexeme {
                token: Token::Word((*word).to_string()),
                span: span.clone(),
                column,
            }));
            rest = &rest[symbol.len()..];
            continue;
        }
        match token.parse_next(&mut rest) {
            Ok(token) => {
                let end = content.len() - rest.len();
                let (span, written) = (at..start + end, &content[position..end]);
                let error = invalid_token(&token, written, span.clone());
                errors.extend(error.filter(|it| reported.insert(it.title.clone())));
                lexemes.push(Lexeme {
                    token,
                    span,
                    column,
                });
            }
            Err(_) => {
                let wrong = rest.chars().next().unwrap_or(' ');
                let error = unexpected_character(wrong, at);
                // A wrong ASCII character is reported each time. Any other character is reported only once.
                if wrong.is_ascii() || reported.insert(error.title.clone()) {
                    errors.push(error);
                }
                rest = &rest[wrong.len_utf8()..];
            }
        }
    }
    (!lexemes.is_empty()).then_some(Line {
        indent: width(indent),
        has_tabs: indent.contains('\t'),
        lexemes,
    })
}

/// The error for a number that is too large, or for a word that is not ASCII. The caller keeps the token, so that the rest of its
/// line causes no further errors.
fn invalid_token(token: &Token, written: &str, span: Span) -> Option<Diagnostic> {
    let (cause, note) = match token {
        Token::Number(_) if written.parse::<i64>().is_err() => {
            ("is too large", "a number must be between -30000 and 30000")
        }
        Token::Word(word) if !word.is_ascii() => (
            "has a letter that is not ASCII",
            "a name can only contain the letters A to Z and a to z, digits, `_` and `-`",
        ),
        _ => return None,
    };
    Some(Diagnostic::new(span, format!("{} {cause}", quoted(written)), "").note(note))
}

fn unexpected_character(wrong: char, at: usize) -> Diagnostic {
    let span = at..at + wrong.len_utf8();
    if let Some((title, help)) = invisible(wrong) {
        return Diagnostic::new(span, title, "unexpected").help([help.into()]);
    }
    if wrong == '"' || wrong == '\'' || is_typographic_quote(wrong) {
        return Diagnostic::new(
            span,
            "quotation marks are not allowed in code",
            "unexpected",
        )
        .note("the language does not have strings, so write words without quotes");
    }
    if let '{' | '}' | ';' = wrong {
        return Diagnostic::new(
            span,
            format!("`{wrong}` is not allowed in code"),
            "unexpected",
        )
        .help([Help::new(
            Change::Remove,
            "leave it out: a statement ends at the end of its line, and blocks are marked by \
                 indentation",
            &[&wrong.to_string()],
        )]);
    }
    let shown: String = wrong.escape_debug().collect();
    Diagnostic::new(
        span,
        format!("the character `{shown}` is not allowed in code"),
        "unexpected",
    )
}

fn token(input: &mut &str) -> ModalResult<Token> {
    alt((word, number, symbol)).parse_next(input)
}

fn word(input: &mut &str) -> ModalResult<Token> {
    let is_inner = |c: char| c.is_alphanumeric() || c == '_';
    let more = ('-', take_while(1.., is_inner));
    let first = one_of(|c: char| c.is_alphabetic() || c == '_');
    let word = (
        first,
        take_while(0.., is_inner),
        repeat::<_, _, (), _, _>(0.., more),
    )
        .take();
    word.map(|word: &str| Token::Word(word.to_string()))
        .parse_next(input)
}

/// Parses a fraction such as `0.9` or `1%`, a duration such as `200ms`, or a whole number.
fn number(input: &mut &str) -> ModalResult<Token> {
    let length = duration::literal_len(input);
    let (literal, rest) = input.split_at(length + usize::from(input[length..].starts_with('%')));
    if Fraction::literal(literal).is_some() {
        *input = rest;
        return Ok(Token::Fraction(literal.to_string()));
    }
    let (literal, rest) = input.split_at(length);
    let suffix = literal.trim_start_matches(|c: char| c.is_ascii_digit());
    // A reserved word directly after the digits, as in `1or`, is not a unit.
    if duration::has_unit(literal) && !super::reserved::is_reserved(suffix) {
        *input = rest;
        return Ok(Token::Duration(literal.to_string()));
    }
    // The caller reports an overflow.
    digit1
        .map(|digits: &str| Token::Number(digits.parse().unwrap_or(i64::MAX)))
        .parse_next(input)
}

fn symbol(input: &mut &str) -> ModalResult<Token> {
    for symbol in SYMBOLS {
        if let Some(rest) = input.strip_prefix(symbol) {
            *input = rest;
            return Ok(Token::Symbol(symbol));
        }
    }
    Err(winnow::error::ErrMode::Backtrack(
        winnow::error::ContextError::new(),
    ))
}
