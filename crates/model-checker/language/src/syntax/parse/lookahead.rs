//! Tells what kind of statement a line is, for the parser and the formatter.

use super::cursor::Cursor;
use super::reserved::{is_reserved, is_statement};
use super::token::{Lexeme, Token};
use crate::syntax::ast::{Expr, SpannedExpr};

/// Whether a statement begins with a keyword. A variable or a procedure can have the same name, unless it is reserved.
pub(crate) fn begins_with_keyword(lexemes: &[Lexeme]) -> bool {
    let mut line = Cursor::new(lexemes);
    let Some(word) = line
        .peek_word()
        .filter(|it| is_statement(it) || *it == "under")
    else {
        return false;
    };
    match line.ahead(1) {
        Some(Token::Symbol("=" | "," | "." | "[")) => false,
        // `push(x)` calls a procedure, and `push (x) to q` does not.
        Some(Token::Symbol("(")) => {
            let is_call = |it: SpannedExpr| matches!(it.node, Expr::Call(_));
            is_reserved(word) || !(line.place().is_ok_and(is_call) && line.ends_after(0))
        }
        _ => true,
    }
}

/// Whether a line is `assert C`.
pub(crate) fn is_assertion(lexemes: &[Lexeme]) -> bool {
    Cursor::new(lexemes).is_at_assertion()
}
