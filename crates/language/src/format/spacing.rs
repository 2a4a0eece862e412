//! The formatter's rules for spacing between tokens.

use crate::parse::token::{Piece, Token};

pub(super) fn spaced(code: &str, pieces: &[Piece]) -> String {
    let mut text = String::new();
    for (at, piece) in pieces.iter().enumerate() {
        if at > 0 && has_space(pieces, at) {
            text.push(' ');
        }
        // Words come from the token, which turns `==` into `is`.
        text.push_str(word(piece).unwrap_or(&code[piece.span.clone()]));
    }
    text
}

/// Whether a space precedes token `at`, which must not be the first.
fn has_space(pieces: &[Piece], at: usize) -> bool {
    match (&pieces[at - 1].token, &pieces[at].token) {
        (Token::Sign("(" | "[" | "." | ".."), _)
        | (_, Token::Sign(")" | "]" | "[" | "," | ":" | "." | "..")) => false,
        (Token::Sign("-"), _) => !is_negative(pieces, at - 1),
        (_, Token::Sign("(")) => !is_called(pieces, at - 1),
        (_, Token::Sign("/")) => !is_yes_no(pieces, at - 1),
        (Token::Sign("/"), _) => at < 2 || !is_yes_no(pieces, at - 2),
        _ => true,
    }
}

/// Whether the minus is unary.
fn is_negative(pieces: &[Piece], at: usize) -> bool {
    let Some(before) = at.checked_sub(1) else {
        return true;
    };
    match pieces[before].token {
        Token::Number(_) | Token::Sign(")" | "]") => false,
        Token::Word(_) => joins(pieces, before),
        Token::Sign(_) => true,
    }
}

fn is_called(pieces: &[Piece], at: usize) -> bool {
    matches!(pieces[at].token, Token::Word(_)) && !joins(pieces, at)
}

fn is_yes_no(pieces: &[Piece], at: usize) -> bool {
    let word_at = |at: usize| pieces.get(at).and_then(word);
    word_at(at) == Some("yes") && word_at(at + 2) == Some("no")
}

/// Whether the word is a keyword that precedes an expression.
fn joins(pieces: &[Piece], at: usize) -> bool {
    let Some(word_here) = word(&pieces[at]) else {
        return false;
    };
    match at.checked_sub(1).map(|before| &pieces[before].token) {
        None => ANNOUNCING.contains(&word_here),
        Some(Token::Sign(".")) => false,
        Some(Token::Word(first)) if at == 1 && NAMING.contains(&first.as_str()) => false,
        Some(_) => JOINING.contains(&word_here),
    }
}

fn word(piece: &Piece) -> Option<&str> {
    match &piece.token {
        Token::Word(word) => Some(word),
        _ => None,
    }
}

/// Leading keywords followed by an expression.
const ANNOUNCING: [&str; 5] = ["if", "when", "repeat", "return", "wait"];

/// Leading keywords followed by a name.
const NAMING: [&str; 5] = ["operation", "procedure", "fault", "send", "retry"];

/// Other keywords followed by an expression.
const JOINING: [&str; 22] = [
    "and", "or", "not", "if", "else", "is", "in", "unless", "while", "until", "where", "when",
    "with", "for", "to", "from", "at", "within", "most", "promised", "of", "by",
];
