//! The annotations among the statements of a block.
//!
//! [`Stmt`] is released and cannot gain variants, so an annotation is stored as a [`Stmt::Do`] of a [`Formula`]. Only this
//! module knows that. Other code matches on [`StmtKind`].

use super::ast::{Expr, Formula, Spanned, SpannedExpr, Stmt, at};

/// The meaning of a [`Stmt`].
#[derive(PartialEq)]
pub(crate) enum StmtKind<'a> {
    /// `indefinitely`, with the locks that follow the word. It precedes the statement that it marks.
    Indefinitely(&'a [SpannedExpr]),
    /// `background`, which begins the body of its thread.
    Background,
    Executable,
}

impl StmtKind<'_> {
    pub(crate) fn of(statement: &Stmt) -> StmtKind<'_> {
        if let Stmt::Do(operand) = statement
            && let Expr::Formula(formula) = &operand.node
        {
            match &**formula {
                Formula::Indefinitely(locks) => return StmtKind::Indefinitely(locks),
                Formula::Background => return StmtKind::Background,
                _ => {}
            }
        }
        StmtKind::Executable
    }
}

/// The statement that stores an annotation.
pub(crate) fn annotation(Spanned { node, span }: Spanned<Formula>) -> Spanned<Stmt> {
    let node = Stmt::Do(at(Expr::Formula(node.into()), span.clone()));
    Spanned { node, span }
}
