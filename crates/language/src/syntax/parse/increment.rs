//! Errors for `x += 1`, `x++` and their relatives. Types are not known yet, so they show the form for each.

use super::cursor::ParseResult;
use super::token::{Lexeme, Token};
use crate::syntax::ast::{BinaryOp, Expr, SpannedExpr};
use crate::syntax::diagnostic::Diagnostic;
use crate::syntax::format::spacing::has_space;

/// Rejects a statement that has such an operator.
pub(super) fn reject(line: &[Lexeme]) -> ParseResult<()> {
    let operator = line.windows(2).enumerate().find_map(|(at, pair)| {
        match (&pair[0].token, &pair[1].token) {
            (Token::Symbol(sign @ ("+" | "-" | "*" | "/")), Token::Symbol(second @ "="))
            | (Token::Symbol(sign @ "+"), Token::Symbol(second @ "+")) => Some((at, sign, second)),
            // Elsewhere it subtracts a negative number.
            (Token::Symbol(sign @ "-"), Token::Symbol(second @ "-"))
                if at == 0 || at + 2 == line.len() =>
            {
                Some((at, sign, second))
            }
            _ => None,
        }
    });
    let Some((at, &sign, &second)) = operator else {
        return Ok(());
    };
    let (before, after) = (&line[..at], &line[at + 2..]);
    let variable = match before.rsplit(ends_prefix).next() {
        Some([]) | None => text(after),
        Some(variable) => text(variable),
    };
    let amount = match after {
        [_] if second == "=" => text(after),
        [_, ..] if second == "=" => format!("({})", text(after)),
        _ => "1".to_string(),
    };
    let span = line[at].span.start..line[at + 1].span.end;
    let error = Diagnostic::new(span, format!("there is no `{sign}{second}`"), "");
    Err(error.help(alternatives(&variable, sign, &amount)))
}

/// What to write for a statement that is only `x + 1`.
pub(super) fn instead_of_sum(sum: &SpannedExpr) -> Vec<String> {
    match &sum.node {
        Expr::Binary(left, operator, right) if operator.node == BinaryOp::Plus => {
            match (&left.node, &right.node) {
                (Expr::Name(name), Expr::Number(amount)) => {
                    alternatives(name, "+", &amount.to_string())
                }
                _ => Vec::new(),
            }
        }
        _ => Vec::new(),
    }
}

fn alternatives(variable: &str, sign: &str, amount: &str) -> Vec<String> {
    let assignment = format!("for a number, write `{variable} = {variable} {sign} {amount}`");
    match sign {
        _ if variable.is_empty() => Vec::new(),
        "+" => vec![
            format!("for a counter, write `raise {variable}`"),
            assignment,
        ],
        "-" => vec![assignment, "a counter cannot be decreased".to_string()],
        _ => vec![format!(
            "`{sign}` takes only constants; choose between values with `if`"
        )],
    }
}

/// Whether the token ends what precedes the operand in `token = last++` or `return ++last`.
fn ends_prefix(lexeme: &Lexeme) -> bool {
    match &lexeme.token {
        Token::Word(word) => word == "return",
        token => matches!(token, Token::Symbol("=" | "(" | ",")),
    }
}

fn text(lexemes: &[Lexeme]) -> String {
    let mut text = String::new();
    for (at, lexeme) in lexemes.iter().enumerate() {
        if at > 0 && has_space(lexemes, at) {
            text.push(' ');
        }
        text += &lexeme.token.to_string();
    }
    text
}
