//! The formatter's rules for spacing between tokens.
//!
//! A *lexeme* is a token with its position. The formatter sees only the lexemes of one line, and not a syntax tree. It must
//! therefore guess from the neighbouring tokens whether a word is a keyword or a name, because `if (a)` and `if -1` are spaced
//! differently from `f(a)` and `n - 1`.

use crate::syntax::parse::lookahead::{begins_with_keyword, is_assertion};
use crate::syntax::parse::token::{Lexeme, Token};

/// Returns the text of one line's tokens, with the standard spaces between them.
pub(super) fn spaced(code: &str, lexemes: &[Lexeme]) -> String {
    let mut text = String::new();
    for (at, lexeme) in lexemes.iter().enumerate() {
        if at > 0 && has_space(lexemes, at) {
            text.push(' ');
        }
        // Words come from the token, which turns `==` into `is`.
        text.push_str(word(lexeme).unwrap_or(&code[lexeme.span.clone()]));
    }
    text
}

/// Whether a space precedes token `at`, which must not be the first.
pub(in crate::syntax) fn has_space(lexemes: &[Lexeme], at: usize) -> bool {
    match (&lexemes[at - 1].token, &lexemes[at].token) {
        (Token::Symbol("(" | "[" | "." | ".."), _)
        | (_, Token::Symbol(")" | "]" | "[" | "," | ":" | "." | "..")) => false,
        (Token::Symbol("-"), _) => !is_unary_minus(lexemes, at - 1),
        // A parenthesis follows the previous word directly only in a call. In `push (x) to q`, the first word is a keyword.
        (_, Token::Symbol("(")) => {
            !is_called(lexemes, at - 1)
                || is_group_with_field(&lexemes[at..])
                || at == 1 && begins_with_keyword(lexemes)
        }
        // The type `yes/no` is written without spaces, unlike a division.
        (_, Token::Symbol("/")) => !is_yes_no(lexemes, at - 1),
        (Token::Symbol("/"), _) => at < 2 || !is_yes_no(lexemes, at - 2),
        _ => true,
    }
}

/// Whether the tokens begin like `(first of q).owner`, in which the parentheses group an expression and are not part of a call.
fn is_group_with_field(lexemes: &[Lexeme]) -> bool {
    let mut depth = 0;
    let mut tokens = lexemes.iter().map(|it| &it.token);
    let close = tokens.find(|token| {
        match token {
            Token::Symbol("(") => depth += 1,
            Token::Symbol(")") => depth -= 1,
            _ => {}
        }
        depth <= 0
    });
    close == Some(&Token::Symbol(")")) && tokens.next() == Some(&Token::Symbol("."))
}

/// Whether the minus sign at position `at` negates its operand, instead of subtracting.
fn is_unary_minus(lexemes: &[Lexeme], at: usize) -> bool {
    let Some(before) = at.checked_sub(1) else {
        return true;
    };
    match lexemes[before].token {
        Token::Number(_) | Token::Duration(_) | Token::Fraction(_) | Token::Symbol(")" | "]") => {
            false
        }
        Token::Word(_) => joins(lexemes, before),
        Token::Symbol(_) => true,
    }
}

/// Whether the token at `at` can be the name in a call, if a parenthesis follows it.
fn is_called(lexemes: &[Lexeme], at: usize) -> bool {
    matches!(lexemes[at].token, Token::Word(_)) && !joins(lexemes, at)
}

/// Whether the type `yes/no` begins at position `at`.
fn is_yes_no(lexemes: &[Lexeme], at: usize) -> bool {
    let word_at = |at: usize| lexemes.get(at).and_then(word);
    word_at(at) == Some("yes") && word_at(at + 2) == Some("no")
}

/// Whether the word at position `at` is a keyword that precedes an expression, and not a name.
fn joins(lexemes: &[Lexeme], at: usize) -> bool {
    let Some(word_here) = word(&lexemes[at]) else {
        return false;
    };
    // `assert` at the start of an assertion is a keyword. `implies` is a keyword only in an assertion or after a quantifier.
    if (at == 0 || word_here == "implies") && is_assertion(lexemes)
        || word_here == "implies" && has_quantifier(&lexemes[..at])
    {
        return true;
    }
    // A word after a dot, or after a keyword such as `operation`, is a name even if it is spelled like a keyword.
    match at.checked_sub(1).map(|before| &lexemes[before].token) {
        None => BEFORE_EXPRESSION.contains(&word_here),
        Some(Token::Symbol(".")) => false,
        Some(Token::Word(first)) if at == 1 && BEFORE_NAME.contains(&first.as_str()) => false,
        Some(_) => INFIX.contains(&word_here),
    }
}

/// Whether the tokens contain the start of a quantifier, such as `all c in`.
fn has_quantifier(lexemes: &[Lexeme]) -> bool {
    lexemes.array_windows().any(|[first, _, third]| {
        matches!(
            (word(first), word(third)),
            (Some("all" | "some" | "count"), Some("in"))
        )
    })
}

fn word(lexeme: &Lexeme) -> Option<&str> {
    match &lexeme.token {
        Token::Word(word) => Some(word),
        _ => None,
    }
}

/// Leading keywords followed by an expression.
const BEFORE_EXPRESSION: [&str; 5] = ["if", "when", "repeat", "return", "wait"];

/// Leading keywords followed by a name.
const BEFORE_NAME: [&str; 5] = ["operation", "procedure", "fault", "send", "retry"];

/// Other keywords followed by an expression.
const INFIX: [&str; 23] = [
    "and", "or", "not", "if", "else", "is", "in", "unless", "while", "until", "where", "when",
    "with", "for", "to", "from", "at", "within", "most", "promised", "of", "by", "every",
];
