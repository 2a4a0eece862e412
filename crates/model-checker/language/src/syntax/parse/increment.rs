//! Builds the errors for `x += 1`, `x++` and similar statements, which the modelling language does not have. Each error suggests
//! the statement that suits the variable's declared type, such as `raise x` for a counter.

use std::mem::discriminant;

use fencepost_document::help::Help;

use super::reserved::is_statement;
use super::token::{Lexeme, Token};
use crate::syntax::ast::{Code, Item, TypeExpr};
use crate::syntax::diagnostic::Diagnostic;
use crate::syntax::format::spacing::has_space;

/// A statement that tries to change a variable in place.
pub(super) struct Increment {
    error: Diagnostic,
    variable: Vec<Lexeme>,
    sign: &'static str,
    amount: String,
}

pub(super) fn find(line: &[Lexeme]) -> Option<Increment> {
    if let [name, plus, amount] = line
        && let (Token::Word(word), Token::Symbol("+"), Token::Number(_)) =
            (&name.token, &plus.token, &amount.token)
        && !is_statement(word)
    {
        let span = name.span.start..amount.span.end;
        return Some(Increment {
            error: Diagnostic::new(span, "this does nothing", "expected a statement"),
            variable: vec![name.clone()],
            sign: "+",
            amount: amount.token.to_string(),
        });
    }
    let operator = line
        .array_windows()
        .enumerate()
        .find_map(|(at, [one, next])| {
            match (&one.token, &next.token) {
                (Token::Symbol(sign @ ("+" | "-" | "*" | "/")), Token::Symbol(second @ "="))
                | (Token::Symbol(sign @ "+"), Token::Symbol(second @ "+")) => {
                    Some((at, sign, second))
                }
                // `--` only counts at the start or the end of a line. Elsewhere it subtracts a negative number.
                (Token::Symbol(sign @ "-"), Token::Symbol(second @ "-"))
                    if at == 0 || at + 2 == line.len() =>
                {
                    Some((at, sign, second))
                }
                _ => None,
            }
        });
    let (at, &sign, &second) = operator?;
    let (before, after) = (&line[..at], &line[at + 2..]);
    let variable = match before.rsplit(ends_prefix).next() {
        Some([]) | None => after,
        Some(variable) => variable,
    };
    let amount = match after {
        [_] if second == "=" => text(after),
        [_, ..] if second == "=" => format!("({})", text(after)),
        _ => "1".to_string(),
    };
    let span = line[at].span.start..line[at + 1].span.end;
    Some(Increment {
        error: Diagnostic::new(
            span,
            format!("the language does not have the operator `{sign}{second}`"),
            "",
        ),
        variable: variable.to_vec(),
        sign,
        amount,
    })
}

impl Increment {
    pub(super) fn error(self, code: &Code) -> Diagnostic {
        let (variable, sign, amount) = (text(&self.variable), self.sign, &self.amount);
        let raise = format!("raise {variable}");
        let assign = format!("{variable} = {variable} {sign} {amount}");
        let if_number = Help::replace("for a number, write `{}`", &[&assign]);
        let decrease = "a counter cannot be decreased".into();
        let help = match (sign, self.declared_type(code)) {
            _ if variable.is_empty() => Vec::new(),
            ("*" | "/", _) => vec![
                format!(
                    "write an assignment, such as `x = x {sign} 2`; only one side of `{sign}` \
                     can be a variable"
                )
                .into(),
            ],
            ("+", Some(TypeExpr::Counter)) => vec![Help::write(&raise)],
            (_, Some(TypeExpr::Counter)) => vec![decrease],
            (_, Some(TypeExpr::Range(..) | TypeExpr::Instant)) => vec![Help::write(&assign)],
            ("+", Some(TypeExpr::Queue(..) | TypeExpr::Set(..))) => {
                vec![Help::write(&format!("push {amount} to {variable}"))]
            }
            (_, Some(TypeExpr::Queue(..) | TypeExpr::Set(..))) => {
                vec![Help::write(&format!("remove {amount} from {variable}"))]
            }
            (_, Some(TypeExpr::Timer)) => {
                vec![format!("start the timer again: `start {variable} for …`").into()]
            }
            (_, Some(_)) => vec![format!("`{variable}` is neither a number nor a counter").into()],
            ("+", None) => vec![
                Help::replace("for a counter, write `{}`", &[&raise]),
                if_number,
            ],
            (_, None) => vec![if_number, decrease],
        };
        self.error.help(help)
    }

    /// Returns the variable's declared type. The result is `None` for a local variable, for a variable of other code, and for a
    /// name that is declared with different types.
    fn declared_type<'a>(&self, code: &'a Code) -> Option<&'a TypeExpr> {
        // The last name outside an index.
        let mut depth = 0;
        let name = self.variable.iter().rev().find_map(|it| {
            match &it.token {
                Token::Symbol("]") => depth += 1,
                Token::Symbol("[") => depth -= 1,
                Token::Word(word) if depth == 0 => return Some(word),
                _ => {}
            }
            None
        })?;
        let mut declared = Vec::new();
        for item in &code.items {
            match &item.node {
                Item::State { fields, .. } | Item::Record { fields, .. } => {
                    declared.extend(fields.iter().map(|it| (&it.name, &it.ty)));
                }
                Item::Operation { params, .. } | Item::Procedure { params, .. } => {
                    declared.extend(params.iter().map(|it| (&it.name, &it.ty)));
                }
                _ => {}
            }
        }
        declared.retain(|it| it.0.node == *name);
        let ty = &declared.first()?.1.node;
        let is_alike = |other| discriminant(other) == discriminant(ty);
        declared.iter().all(|it| is_alike(&it.1.node)).then_some(ty)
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
