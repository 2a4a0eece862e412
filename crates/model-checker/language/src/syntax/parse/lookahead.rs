//! Looks at the tokens of a line to decide what kind of statement it is, for the parser and the formatter.
//!
//! This is needed because most keywords are not *reserved*: a variable or a procedure can have the same name as such a keyword.

use super::cursor::Cursor;
use super::reserved::{is_reserved, is_statement};
use super::token::{Lexeme, Token};
use crate::syntax::ast::{Expr, SpannedExpr};

/// Whether the first word of a statement is a keyword, and not a variable or a procedure with the same name.
pub(crate) fn begins_with_keyword(lexemes: &[Lexeme]) -> bool {
    let mut line = Cursor::new(lexemes);
    let Some(word) = line
        .peek_word()
        .filter(|it| is_statement(it) || *it == "under")
    else {
        return false;
    };
    match line.ahead(1) {
        // The word is a name that is assigned, or that has a field or an index.
        Some(Token::Symbol("=" | "," | "." | "[")) => false,
        // `push(x)` calls a procedure, whereas `push (x) to q` is the statement `push`. The word is a procedure only if it is not
        // reserved, and the whole line is a call.
        Some(Token::Symbol("(")) => {
            let is_call = |it: SpannedExpr| matches!(it.node, Expr::Call(_));
            is_reserved(word) || !(line.place().is_ok_and(is_call) && line.ends_after(0))
        }
        _ => true,
    }
}

/// Whether a line has the form `assert CONDITION`.
pub(crate) fn is_assertion(lexemes: &[Lexeme]) -> bool {
    Cursor::new(lexemes).is_at_assertion()
}
