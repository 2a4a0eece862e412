//! The lexer: splits code into non-empty lines of tokens with their indentation, dropping comments.

use winnow::ascii::digit1;
use winnow::combinator::{alt, repeat};
use winnow::prelude::*;
use winnow::token::{one_of, take_while};

use super::indent::{Levels, width};
use crate::ast::Span;
use crate::diagnostic::Diagnostic;
use crate::syntax_hints;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Token {
    /// Letters, digits, `_` and inner hyphens.
    Word(String),
    Number(i64),
    Sign(&'static str),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Piece {
    pub(crate) token: Token,
    pub(crate) span: Span,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Line {
    /// The column of its first token.
    pub(crate) indent: usize,
    /// Whether its indentation contains a tab.
    pub(crate) has_tabs: bool,
    /// Never empty.
    pub(crate) pieces: Vec<Piece>,
}

/// Ordered for longest match.
const SIGNS: [&str; 17] = [
    "..", "<=", ">=", "(", ")", "[", "]", ",", ":", ".", "+", "-", "*", "/", "<", ">", "=",
];

pub(crate) fn lines(text: &str) -> (Vec<Line>, Vec<Diagnostic>) {
    let mut lines = Vec::new();
    let mut mistakes = Vec::new();
    let mut levels = Levels::default();
    let mut start = 0;
    for line in text.split_inclusive('\n') {
        let content = line.trim_end_matches(['\n', '\r']);
        if let Some(line) = self::line(content, start, &mut mistakes) {
            let first = &line.pieces[0].span;
            if !levels.enter(indentation(content)) {
                mistakes.push(mixed_indentation(first.clone()));
            }
            lines.push(line);
        }
        start += line.len();
    }
    (lines, mistakes)
}

fn indentation(content: &str) -> &str {
    &content[..content.len() - content.trim_start_matches([' ', '\t']).len()]
}

fn mixed_indentation(span: Span) -> Diagnostic {
    Diagnostic::new(
        span,
        "inconsistent use of tabs and spaces",
        "the block of this line depends on the width of a tab",
    )
    .help(["indent this line and those above it with only tabs or only spaces".to_string()])
}

fn line(content: &str, start: usize, mistakes: &mut Vec<Diagnostic>) -> Option<Line> {
    let indent = indentation(content);
    let mut pieces = Vec::new();
    let mut rest = content;
    loop {
        rest = rest.trim_start_matches([' ', '\t']);
        if rest.is_empty() || rest.starts_with('#') {
            break;
        }
        let at = start + content.len() - rest.len();
        if rest.starts_with("//") {
            let comment = Diagnostic::new(at..at + 2, "`//` begins no comment", "not here");
            mistakes.push(comment.help(["a comment begins with `#`".to_string()]));
            break;
        }
        if let Some((sign, words)) = syntax_hints::operator(rest) {
            let span = at..at + sign.len();
            if !matches!(sign, "==" | "!=") {
                let title = format!("`{sign}` has no meaning");
                let help = format!("write `{}`", words.join(" "));
                mistakes.push(Diagnostic::new(span.clone(), title, "not here").help([help]));
            }
            pieces.extend(words.iter().map(|word| Piece {
                token: Token::Word((*word).to_string()),
                span: span.clone(),
            }));
            rest = &rest[sign.len()..];
            continue;
        }
        match token.parse_next(&mut rest) {
            Ok(token) => {
                let end = start + content.len() - rest.len();
                pieces.push(Piece {
                    token,
                    span: at..end,
                });
            }
            Err(_) => {
                let wrong = rest.chars().next().unwrap_or(' ');
                mistakes.push(strange(wrong, at));
                rest = &rest[wrong.len_utf8()..];
            }
        }
    }
    (!pieces.is_empty()).then_some(Line {
        indent: width(indent),
        has_tabs: indent.contains('\t'),
        pieces,
    })
}

fn strange(wrong: char, at: usize) -> Diagnostic {
    let span = at..at + wrong.len_utf8();
    if wrong == '"' || wrong == '\'' {
        return Diagnostic::new(span, "a quotation mark", "not here")
            .note("code has no texts; words stand for themselves");
    }
    if let '{' | '}' | ';' = wrong {
        return Diagnostic::new(span, format!("`{wrong}` has no meaning"), "not here").help([
            "leave it out: lines end by themselves, and indentation makes blocks".to_string(),
        ]);
    }
    let shown: String = wrong.escape_debug().collect();
    Diagnostic::new(
        span,
        format!("the character `{shown}` has no meaning"),
        "not here",
    )
}

fn token(input: &mut &str) -> ModalResult<Token> {
    alt((word, number, sign)).parse_next(input)
}

fn word(input: &mut &str) -> ModalResult<Token> {
    let is_inner = |c: char| c.is_ascii_alphanumeric() || c == '_';
    let more = ('-', take_while(1.., is_inner));
    let first = one_of(|c: char| c.is_ascii_alphabetic() || c == '_');
    let word = (
        first,
        take_while(0.., is_inner),
        repeat::<_, _, (), _, _>(0.., more),
    )
        .take();
    word.map(|word: &str| Token::Word(word.to_string()))
        .parse_next(input)
}

fn number(input: &mut &str) -> ModalResult<Token> {
    // Overflow saturates, and every later range check rejects the result.
    digit1
        .map(|digits: &str| Token::Number(digits.parse().unwrap_or(i64::MAX)))
        .parse_next(input)
}

fn sign(input: &mut &str) -> ModalResult<Token> {
    for sign in SIGNS {
        if let Some(rest) = input.strip_prefix(sign) {
            *input = rest;
            return Ok(Token::Sign(sign));
        }
    }
    Err(winnow::error::ErrMode::Backtrack(
        winnow::error::ContextError::new(),
    ))
}
