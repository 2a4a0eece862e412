//! The space between the tokens of a line.

use crate::parse::token::{Piece, Token};

/// The tokens of a line, or of a part of it that begins a statement, as they should be spaced.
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

/// Whether a space stands before this token, which is not the first.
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

/// Whether the minus there stands before a value and not between two.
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

/// Whether what stands there is called by the parenthesis behind it.
fn is_called(pieces: &[Piece], at: usize) -> bool {
    matches!(pieces[at].token, Token::Word(_)) && !joins(pieces, at)
}

/// Whether the type `yes/no` stands there.
fn is_yes_no(pieces: &[Piece], at: usize) -> bool {
    let word_at = |at: usize| pieces.get(at).and_then(word);
    word_at(at) == Some("yes") && word_at(at + 2) == Some("no")
}

/// Whether the word there joins values or announces one, and names none itself.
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

/// Words at the beginning of a line behind which a value comes.
const ANNOUNCING: [&str; 5] = ["if", "when", "repeat", "return", "wait"];

/// Words at the beginning of a line behind which a name comes.
const NAMING: [&str; 5] = ["operation", "procedure", "fault", "send", "retry"];

/// Words within a line behind which a value comes.
const JOINING: [&str; 22] = [
    "and", "or", "not", "if", "else", "is", "in", "unless", "while", "until", "where", "when",
    "with", "for", "to", "from", "at", "within", "most", "promised", "of", "by",
];
